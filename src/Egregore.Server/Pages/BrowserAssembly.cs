using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Security.Cryptography;

namespace Egregore.Server.Pages;

/// <summary>One of a game's assemblies as browsers get it: without the code that only the server runs.</summary>
internal sealed class BrowserAssembly
{
    // The engine's assemblies that every browser has, and those that only run on the server.
    public static readonly string[] NotSent =
    [
        typeof(Game).Assembly.GetName().Name!,
        "Egregore.Client.Core",
        "Egregore.Protocol",
        "Egregore.World",
        "Egregore.Server.Core",
        "Egregore.Effects",
        "Egregore.Server",
    ];

    // A process may start many servers, and stripping takes a few tenths of a second.
    private static readonly ConditionalWeakTable<Assembly, Dictionary<Assembly, BrowserAssembly>> Games = [];
    private static readonly ConditionalWeakTable<Assembly, BrowserAssembly> Libraries = [];
    private static readonly ConcurrentDictionary<string, BrowserAssembly> Framework = [];

    private readonly AssemblyName[] _references = [];

    // The assembly that it was made of, if its code may run in each tick.
    private readonly Assembly? _simulated;

    public BrowserAssembly(string path) => (Name, Bytes) = (Path.GetFileName(path), File.ReadAllBytes(path));

    private BrowserAssembly(Assembly assembly, byte[] bytes, bool isEngine, HashSet<string>? used = null)
    {
        Name = Path.GetFileName(assembly.Location);
        Bytes = bytes;
        _references = [.. assembly.GetReferencedAssemblies().Where(one => used?.Contains(one.Name!) ?? true)];
        IsEngine = isEngine;
        if (AssemblyName is "Egregore.Physics" or "Egregore.Voxels" || (!isEngine && used is not null))
            _simulated = assembly;
    }

    /// <summary>The file's name.</summary>
    public string Name { get; }

    public string AssemblyName => Path.GetFileNameWithoutExtension(Name);

    /// <summary>Whether it is one of the engine's modules.</summary>
    public bool IsEngine { get; }

    public byte[] Bytes { get; }

    /// <summary>The hash of <see cref="Bytes"/>.</summary>
    public string Hash => field ??= Convert.ToHexStringLower(SHA256.HashData(Bytes).AsSpan(0, 8));

    /// <summary>The copy for players, with <see cref="InliningHints"/>. Its stack traces lack small methods.</summary>
    public BrowserAssembly Optimized =>
        _simulated is { Location: var path }
            ? field ??= new(
                _simulated,
                ServerCodeStripper.Rewrite(Bytes, Path.GetDirectoryName(path)!, InliningHints.Add),
                IsEngine
            )
            : this;

    /// <summary>A copy of <see cref="HostAssemblies"/>. Even a module may need further parts of .NET there.</summary>
    public static BrowserAssembly ForHost(Assembly assembly, byte[] image, bool isGame) =>
        new(assembly, image, isEngine: false, used: isGame ? [] : null);

    /// <summary>The parts of .NET that a game's assemblies need, and that the generic browser program lacks.</summary>
    public static List<BrowserAssembly> CollectFramework(List<BrowserAssembly> files) =>
        [.. BrowserFramework.FindMissing(files).Select(path => Framework.GetOrAdd(path, static file => new(file)))];

    /// <summary>The game's assembly, and the libraries that its remaining code uses.</summary>
    public static List<BrowserAssembly> Collect(Assembly game, Func<Assembly, bool> follows)
    {
        return [.. Collect(game, follows, assembly => Of(assembly)._references).Select(Of)];

        BrowserAssembly Of(Assembly assembly) =>
            Games.GetValue(game, static one => StripRules(one, Secrecy.OfClient)).GetValueOrDefault(assembly)
            ?? Libraries.GetValue(assembly, OfLibrary);
    }

    /// <summary>The game's assembly and its libraries of rules, with what a C# client's own assemblies use.</summary>
    public static Dictionary<Assembly, BrowserAssembly> StripRules(
        Assembly game,
        Secrecy secrecy,
        params string[] clients
    ) => Strip(CollectRules(game), isGame: true, secrecy, clients);

    /// <summary>The game's assembly, and each library that uses the engine, directly or through another.</summary>
    public static List<Assembly> CollectRules(Assembly game)
    {
        var libraries = CollectOriginals(game).FindAll(one => !IsOfEngine(one.GetName()));
        List<Assembly> rules = [game];
        while (libraries.Except(rules).FirstOrDefault(HasRules) is { } next)
            rules.Add(next);
        return rules;

        bool HasRules(Assembly library) =>
            UsesEngine(library)
            || library.GetReferencedAssemblies().Any(name => rules.Exists(one => one.GetName().Name == name.Name));
    }

    /// <summary>What the weaver adds to a trusted library does not count.</summary>
    private static bool UsesEngine(Assembly library)
    {
        using var module = Mono.Cecil.ModuleDefinition.ReadModule(library.Location);
        return module
            .GetTypeReferences()
            .Any(type =>
                IsOfEngine(new(type.Scope.Name))
                && type.Namespace != "Egregore.Internal.Substitutes"
                && type.Name is not (nameof(World.StepCounter) or nameof(DeterministicMath))
            );
    }

    /// <summary>The engine's modules keep their server parts in assemblies of their own, except for effects.</summary>
    private static BrowserAssembly OfLibrary(Assembly library) =>
        library.GetReferencedAssemblies().Any(one => one.Name == "Egregore.Effects")
            ? Strip([library], isGame: false, Secrecy.OfClient)[library]
            : new(library, File.ReadAllBytes(library.Location), IsOfEngine(library.GetName()));

    private static Dictionary<Assembly, BrowserAssembly> Strip(
        List<Assembly> assemblies,
        bool isGame,
        Secrecy secrecy,
        params string[] clients
    ) =>
        ServerCodeStripper
            .Strip([.. assemblies.Select(one => one.Location)], isGame, secrecy, clients)
            .Zip(assemblies, (copy, assembly) =>
                (assembly, new BrowserAssembly(assembly, copy.Image, !isGame, copy.References))
            )
            .ToDictionary();

    public static bool IsOfEngine(AssemblyName name) => name.Name!.StartsWith("Egregore.", StringComparison.Ordinal);

    /// <summary>
    /// The unstripped assemblies that the server runs, including libraries that only server code uses.
    /// </summary>
    public static List<Assembly> CollectOriginals(Assembly game) =>
        Collect(game, static _ => true, static assembly => assembly.GetReferencedAssemblies());

    /// <summary>
    /// The game's assembly and its transitive references, as far as they lie in its folder. That leaves out .NET and
    /// ASP.NET Core, and the server parts of modules, which nothing references.
    /// </summary>
    private static List<Assembly> Collect(
        Assembly game,
        Func<Assembly, bool> follows,
        Func<Assembly, AssemblyName[]> referencesOf
    )
    {
        List<Assembly> found = game.Location.Length > 0 ? [game] : [];
        for (var i = 0; i < found.Count; i++)
        {
            foreach (var name in referencesOf(found[i]))
            {
                var beside = Path.Combine(Path.GetDirectoryName(game.Location)!, name.Name + ".dll");
                var isFramework = BrowserFramework.PathOf(name.Name!) is not null;
                if (isFramework || NotSent.Contains(name.Name) || !File.Exists(beside))
                    continue;
                var assembly = AssemblyLoadContext.GetLoadContext(game)!.LoadFromAssemblyName(name);
                if (!found.Contains(assembly) && follows(assembly))
                    found.Add(assembly);
            }
        }

        return found;
    }
}
