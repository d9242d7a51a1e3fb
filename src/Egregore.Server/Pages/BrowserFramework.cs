using System.Runtime.InteropServices;
using Mono.Cecil;

namespace Egregore.Server.Pages;

/// <summary>
/// Resolves types among a game's browser assemblies and the .NET that runs this process. Most of .NET's libraries are
/// the same on every platform, so the server sends its own copies where the generic browser program lacks one.
/// </summary>
/// <param name="files">The game's assemblies.</param>
internal sealed class BrowserFramework(List<BrowserAssembly> files) : IAssemblyResolver
{
    private const string CoreLibrary = "System.Private.CoreLib";

    /// <summary>The generic program's copies of these are never replaced. See <c>Egregore.Browser.csproj</c>.</summary>
    private static readonly string[] BuiltIn =
    [
        "System.Collections",
        "System.Collections.Immutable",
        "System.Console",
        "System.Linq",
        "System.Memory",
        "System.Numerics.Vectors",
        "System.Runtime",
        "System.Runtime.Extensions",
        "System.Runtime.InteropServices",
        "System.Runtime.InteropServices.JavaScript",
        "System.Security.Cryptography",
        "System.Threading",
    ];

    private readonly Dictionary<string, AssemblyDefinition?> _read = [];

    /// <summary>The file of one of .NET's own assemblies; null for any other name.</summary>
    public static string? PathOf(string name)
    {
        // In a self-contained program, the game is in the same folder.
        var path = Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), name + ".dll");
        var parts = name.Split('.');
        var isSystem = parts is ["System" or "netstandard" or "mscorlib", ..];
        var isMicrosoft = parts is ["Microsoft", "CSharp"] or ["Microsoft", "Extensions", not "AI", ..];
        return (isSystem || isMicrosoft) && File.Exists(path) ? path : null;
    }

    /// <summary>The files of .NET that the game's assemblies need beside the generic browser program.</summary>
    public static IEnumerable<string> FindMissing(List<BrowserAssembly> files)
    {
        using var framework = new BrowserFramework(files);
        List<string> needed = [];
        var pending = new Queue<string>(files.Where(file => !file.IsEngine).Select(file => file.AssemblyName));
        while (pending.TryDequeue(out var user))
        {
            foreach (var type in framework.Find(user)!.GetTypeReferences().Where(type => !type.IsNested))
            {
                foreach (var name in framework.FollowForwarders(type).Except(BuiltIn).Except(needed))
                {
                    needed.Add(name);
                    pending.Enqueue(name);
                }
            }
        }

        return needed.Order(StringComparer.Ordinal).Select(name => PathOf(name)!);
    }

    /// <summary>Null for the engine's assemblies, and for unknown ones.</summary>
    public ModuleDefinition? Find(string name)
    {
        if (!_read.TryGetValue(name, out var assembly))
        {
            var parameters = new ReaderParameters { AssemblyResolver = this };
            if (files.Find(file => file.AssemblyName == name) is { IsEngine: false } own)
                assembly = AssemblyDefinition.ReadAssembly(new MemoryStream(own.Bytes), parameters);
            else if (PathOf(name) is { } path)
                assembly = AssemblyDefinition.ReadAssembly(path, parameters);
            _read[name] = assembly;
        }

        return assembly?.MainModule;
    }

    public AssemblyDefinition? Resolve(AssemblyNameReference name) => Find(name.Name)?.Assembly;

    public AssemblyDefinition? Resolve(AssemblyNameReference name, ReaderParameters parameters) => Resolve(name);

    public void Dispose()
    {
        foreach (var assembly in _read.Values)
            assembly?.Dispose();
    }

    /// <summary>The assemblies of .NET that the runtime opens to find a type, except for the core library.</summary>
    private IEnumerable<string> FollowForwarders(TypeReference type)
    {
        var name = type.Scope.Name;
        while (name is not (null or CoreLibrary) && PathOf(name) is not null)
        {
            yield return name;
            var forwarders = Find(name)!.ExportedTypes;
            name = forwarders
                .FirstOrDefault(one => one.Name == type.Name && one.Namespace == type.Namespace)
                ?.Scope.Name;
        }
    }
}
