using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Weaver;

/// <summary>Resolves assemblies among those that the compiler was given.</summary>
internal sealed class References(string[] paths) : IAssemblyResolver
{
    private readonly Dictionary<string, AssemblyDefinition?> _loaded = [];

    public AssemblyDefinition? Find(string name)
    {
        if (!_loaded.TryGetValue(name, out var assembly))
        {
            var path = Array.Find(paths, path => Path.GetFileNameWithoutExtension(path) == name);
            _loaded[name] = assembly = path is null
                ? null
                : AssemblyDefinition.ReadAssembly(path, new ReaderParameters { AssemblyResolver = this });
        }
        return assembly;
    }

    public AssemblyDefinition? Resolve(AssemblyNameReference name) => Find(name.Name);

    public AssemblyDefinition? Resolve(AssemblyNameReference name, ReaderParameters parameters) => Find(name.Name);

    public void Dispose()
    {
        foreach (var assembly in _loaded.Values)
        {
            assembly?.Dispose();
        }
    }
}

/// <summary>Emits calls to <c>StepCounter</c>, which documents each method.</summary>
internal sealed class Counter(ModuleDefinition module, TypeDefinition type)
{
    public const string TypeName = "Egregore.World.StepCounter";

    public Instruction Call(string name, TypeReference? typeArgument = null)
    {
        var method = module.ImportReference(type.Methods.Single(method => method.Name == name));
        if (typeArgument is not null)
        {
            method = new GenericInstanceMethod(method) { GenericArguments = { typeArgument } };
        }
        return Instruction.Create(OpCodes.Call, method);
    }
}
