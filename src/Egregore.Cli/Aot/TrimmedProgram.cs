using Mono.Cecil;

namespace Egregore.Cli.Aot;

/// <summary>The assemblies that the trimmer has written to a folder, including those of .NET.</summary>
internal sealed class TrimmedProgram(string folder) : IAssemblyResolver
{
    private readonly Dictionary<string, AssemblyDefinition> _read = [];

    /// <summary>Those of the engine, the game and its libraries.</summary>
    public List<ModuleDefinition> ReadOwnModules() =>
        [
            .. Directory
                .GetFiles(folder, "*.dll")
                .Select(path => Path.GetFileNameWithoutExtension(path))
                .Where(name => name.Split('.')[0] != "System")
                .Select(name => Read(name).MainModule),
        ];

    public void Save(ModuleDefinition module) => module.Write(PathOf(module.Assembly.Name.Name));

    public AssemblyDefinition Resolve(AssemblyNameReference name) =>
        File.Exists(PathOf(name.Name)) ? Read(name.Name) : throw new AssemblyResolutionException(name);

    public AssemblyDefinition Resolve(AssemblyNameReference name, ReaderParameters parameters) => Resolve(name);

    public void Dispose()
    {
        foreach (var assembly in _read.Values)
            assembly.Dispose();
    }

    private AssemblyDefinition Read(string name) =>
        _read.TryGetValue(name, out var known)
            ? known
            : _read[name] = AssemblyDefinition.ReadAssembly(
                PathOf(name),
                new() { AssemblyResolver = this, InMemory = true }
            );

    private string PathOf(string name) => Path.Combine(folder, $"{name}.dll");
}
