using System.Reflection;
using System.Runtime.Loader;
using System.Security.Cryptography;
using System.Text.Json;
using Egregore.Modules;
using Egregore.World;

namespace Egregore.Server.Pages;

/// <summary>
/// What a page needs of a <see cref="Game"/>: its description (<see cref="GameDescription"/>) and its assemblies, which
/// run in the tab as they are.
/// </summary>
internal sealed class GameFiles
{
    /// <summary>Under which the description and the assemblies are served.</summary>
    public const string Description = "/_egregore/game.json";
    private const string AssembliesPrefix = "/_egregore/game/";

    internal static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull,
    };

    // The engine's assemblies that every browser has, and those that only run on the server.
    private static readonly string[] NotSent =
    [
        typeof(Game).Assembly.GetName().Name!,
        "Egregore.Crdt",
        "Egregore.Immunity",
        "Egregore.Mesh",
        "Egregore.Peer",
        "Egregore.Wire",
        "Egregore.World",
        "Egregore.Authority",
        "Egregore.Server",
    ];

    private readonly Dictionary<string, FileInfo> _assemblies = new(StringComparer.Ordinal);

    /// <param name="game">The game.</param>
    /// <param name="world">What it registered.</param>
    /// <param name="options">The server's: where the game's pages are.</param>
    /// <exception cref="EgregoreEnvironmentException">They were published with another build of the game.</exception>
    public GameFiles(Game game, WorldDefinition world, ServerOptions options)
    {
        var modules = game.ActiveModules;
        var assembly = game.GetType().Assembly;
        var all = Collect(assembly, static _ => true);
        var atStart = modules.All(CanWait) ? Collect(assembly, other => !IsOnDemand(other)) : all;
        _assemblies = all.ToDictionary(NameOf, each => new FileInfo(each.Location), StringComparer.Ordinal);
        var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach ((_, var file) in _assemblies.OrderBy(pair => pair.Key, StringComparer.Ordinal))
            hash.AppendData(File.ReadAllBytes(file.FullName));
        var published = Path.Combine(options.GamePagesFolder, "_egregore");
        var isInTab = IsIn(published, assembly, options.BrowserFolder);
        if (isInTab)
            TabFolder = published;
        DescriptionJson = JsonSerializer.SerializeToUtf8Bytes(
            GameDescription.Of(
                game,
                world,
                $"{game.GetType().FullName}, {assembly.GetName().Name}",
                isInTab ? [] : [.. atStart.Select(NameOf)],
                [.. all.Except(atStart).Select(NameOf)],
                [.. modules.Select(module => module.Name)],
                Convert.ToHexStringLower(hash.GetHashAndReset().AsSpan(0, 8))
            ),
            Json
        );
    }

    /// <summary>Where .NET for the tab lies that has the game in it; null: the game is loaded by any game's.</summary>
    public string? TabFolder { get; }

    /// <summary>The description.</summary>
    public byte[] DescriptionJson { get; }

    /// <summary>The assembly behind a request's path, or null.</summary>
    public FileInfo? Find(string path) =>
        path.StartsWith(AssembliesPrefix, StringComparison.Ordinal)
            ? _assemblies.GetValueOrDefault(path[AssembliesPrefix.Length..])
            : null;

    /// <summary>
    /// Whether the published browser runtime contains these builds of the game and its libraries. Their hashes are in
    /// <c>game.sha256</c>, in the format of <c>sha256sum</c>.
    /// </summary>
    private bool IsIn(string folder, Assembly assembly, string otherwise)
    {
        var published = Path.Combine(folder, "game.sha256");
        if (!File.Exists(published))
            return false;
        var hashes = File.ReadLines(published).Select(line => line.Split("  ", 2)).ToLookup(line => line[^1]);
        var other = hashes.Contains(Path.GetFileName(assembly.Location))
            ? _assemblies.Values.FirstOrDefault(file => hashes[file.Name].Any(line => !IsHashOf(file, line[0])))?.Name
            : Path.GetFileName(assembly.Location);
        if (other is null)
            return true;
        return Directory.Exists(otherwise)
            ? false
            : throw new EgregoreEnvironmentException(
                $"{Path.GetFullPath(folder)} was published with another build of {other[..^".dll".Length]}: "
                    + "publish the game again, and copy the whole folder"
            );

        static bool IsHashOf(FileInfo file, string hash) =>
            Convert
                .ToHexString(SHA256.HashData(File.ReadAllBytes(file.FullName)))
                .Equals(hash, StringComparison.OrdinalIgnoreCase);
    }

    private static string NameOf(Assembly assembly) => Path.GetFileName(assembly.Location);

    private static bool IsOnDemand(Assembly assembly) => assembly.IsDefined(typeof(LoadOnDemandAttribute));

    /// <summary>Whether a browser can join before it has created the module.</summary>
    private static bool CanWait(Module module)
    {
        var type = module.GetType();
        return !Overrides("Register", typeof(WorldBuilder))
            && (IsOnDemand(type.Assembly) || !Overrides(nameof(Module.CreateClient)));

        bool Overrides(string method, params Type[] parameters)
        {
            const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
            return type.GetMethod(method, Instance, parameters)!.DeclaringType != typeof(Module);
        }
    }

    /// <summary>
    /// The game's assembly and its transitive references, as far as they lie in its folder. That leaves out .NET and
    /// ASP.NET Core, and the server parts of modules, which nothing references.
    /// </summary>
    private static List<Assembly> Collect(Assembly game, Func<Assembly, bool> follows)
    {
        List<Assembly> found = game.Location.Length > 0 ? [game] : [];
        for (var i = 0; i < found.Count; i++)
        {
            foreach (var name in found[i].GetReferencedAssemblies())
            {
                var beside = Path.Combine(Path.GetDirectoryName(game.Location)!, name.Name + ".dll");
                if (NotSent.Contains(name.Name) || !File.Exists(beside))
                    continue;
                var assembly = AssemblyLoadContext.GetLoadContext(game)!.LoadFromAssemblyName(name);
                if (!found.Contains(assembly) && follows(assembly))
                    found.Add(assembly);
            }
        }

        return found;
    }
}
