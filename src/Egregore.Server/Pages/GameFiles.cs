using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Egregore.World;
using Microsoft.Extensions.Hosting;

namespace Egregore.Server.Pages;

/// <summary>
/// The files that a page needs for a <see cref="Game"/>: its description (<see cref="GameDescription"/>) and its
/// assemblies, without the code that only the server runs.
/// </summary>
internal sealed class GameFiles
{
    /// <summary>The path at which the description is served.</summary>
    public const string Description = "/_egregore/game.json";
    public const string MapsPrefix = "/_egregore/maps/";
    private const string AssembliesPrefix = "/_egregore/game/";
    private const int HashedPagesMax = 100_000;
    private const int HashedBytesMax = 16 << 20;

    internal static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull,
    };

    // A process may start many servers of one game.
    private static readonly ConditionalWeakTable<Assembly, string> Hashes = [];

    private readonly Lazy<List<BrowserAssembly>> _files;
    private readonly Lazy<List<BrowserAssembly>> _framework;
    private readonly Lazy<List<BrowserAssembly>> _served;
    private readonly Lazy<byte[]> _description;

    /// <param name="game">The game.</param>
    /// <param name="world">The game's definition.</param>
    /// <param name="options">The server's options, which locate the game's pages.</param>
    /// <param name="environment">The host's environment; null counts as production.</param>
    /// <exception cref="EgregoreEnvironmentException">
    /// The pages were published with a different build of the game.
    /// </exception>
    public GameFiles(Game game, WorldDefinition world, ServerOptions options, IHostEnvironment? environment = null)
    {
        Name = world.Name;
        Kernels = [.. world.ClientKernels.Keys];
        var modules = game.ActiveModules;
        var assembly = game.GetType().Assembly;
        Maps = new EmbeddedPages(assembly, "server");
        FileInfo[] originals =
        [
            .. BrowserAssembly.CollectOriginals(assembly).Select(one => new FileInfo(one.Location)),
        ];
        var published = Path.Combine(options.GamePagesFolder, "_egregore");
        var own = Array.FindAll(originals, file => !IsOfAspNetCore(file));
        if (IsIn(published, assembly, own, options.BrowserFolder))
            RuntimeFolder = published;
        Build = HashOf(Hashes.GetValue(assembly, _ => HashOf(originals)), options.GamePagesFolder);
        var description = GameDescription.Of(
            game,
            world,
            $"{game.GetType().FullName}, {assembly.GetName().Name}",
            [],
            [],
            [.. modules.Select(module => module.Name)],
            Build
        );
        // Stripping waits for the first page, so that it does not delay the start or a failover.
        _files = new(() => BrowserAssembly.Collect(assembly, static _ => true));
        _framework = new(() => RuntimeFolder is null ? BrowserAssembly.CollectFramework(_files.Value) : []);
        var isDevelopment = environment?.IsDevelopment() == true;
        _served = new(() =>
            [.. _files.Value.Select(file => isDevelopment ? file : file.Optimized), .. _framework.Value]
        );
        _description = new(() =>
        {
            var all = _files.Value;
            var atStart =
                modules.All(RuntimeNeed.CanWait) && world.ClientKernels.Count == 0
                    ? BrowserAssembly.Collect(assembly, other => !RuntimeNeed.IsOnDemand(other))
                    : all;
            return JsonSerializer.SerializeToUtf8Bytes(
                description with
                {
                    Files = RuntimeFolder is null
                        ? [.. atStart.Concat(_framework.Value).Select(file => file.Name)]
                        : [],
                    OnDemand = [.. all.Except(atStart).Select(file => file.Name)],
                    IsDevelopment = isDevelopment,
                    Contract = ContractOf(description, world),
                    Region = options.Regions.Here,
                },
                Json
            );
        });
    }

    /// <summary>
    /// The folder of the .NET runtime that was trimmed for this game; null if browsers get the general one.
    /// </summary>
    public string? RuntimeFolder { get; }

    /// <summary>Has the game's Tiled maps under <see cref="MapsPrefix"/>. Its other files are secret.</summary>
    public EmbeddedPages Maps { get; }

    /// <summary>The paths of the kernels that pages load.</summary>
    public string[] Kernels { get; }

    /// <summary>The game's name.</summary>
    public string Name { get; }

    /// <summary>Identifies this version: a hash of the game's assemblies, of its pages, and of the engine.</summary>
    public string Build { get; }

    /// <summary>The description.</summary>
    public byte[] DescriptionJson => _description.Value;

    /// <summary>The paths of the description, and of the maps, kernels and assemblies that pages load.</summary>
    public IEnumerable<string> ListPaths() =>
        [
            Description,
            .. Kernels,
            .. Maps.Paths.Where(path => path.StartsWith(MapsPrefix, StringComparison.Ordinal)),
            .. RuntimeFolder is null ? _served.Value.Select(file => AssembliesPrefix + file.Name) : [],
        ];

    /// <summary>The assembly behind a request's path, or null.</summary>
    public BrowserAssembly? Find(string path) =>
        path.StartsWith(AssembliesPrefix, StringComparison.Ordinal)
            ? _served.Value.Find(file => file.Name == path[AssembliesPrefix.Length..])
            : null;

    private static string ContractOf(GameDescription description, WorldDefinition world)
    {
        var api = JsonSerializer.Serialize(description with { Hash = "", Seed = "" }, Json);
        var text = $"{Protocol.ProtocolLimits.Version} {world.PredictedCodeHash} {world.Fingerprint} {api}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);
    }

    /// <summary>Pictures, sounds and models count only by their names and sizes, since they can be large.</summary>
    private static string HashOf(string assemblies, string pages)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes($"{assemblies} {typeof(GameFiles).Module.ModuleVersionId}"));
        var files = Directory.Exists(pages)
            ? new DirectoryInfo(pages).EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true })
            : [];
        foreach (var file in files.Take(HashedPagesMax).OrderBy(file => file.FullName, StringComparer.Ordinal))
        {
            hash.AppendData(Encoding.UTF8.GetBytes($"{Path.GetRelativePath(pages, file.FullName)} {file.Length}\n"));
            if (file is { Extension: ".html" or ".js" or ".mjs" or ".css" or ".json", Length: < HashedBytesMax })
                hash.AppendData(File.ReadAllBytes(file.FullName));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset().AsSpan(0, 8));
    }

    private static string HashOf(FileInfo[] files)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in files.OrderBy(file => file.Name, StringComparer.Ordinal))
            hash.AppendData(File.ReadAllBytes(file.FullName));
        return Convert.ToHexStringLower(hash.GetHashAndReset().AsSpan(0, 8));
    }

    /// <summary>The server runs the installed copy of such a file, even if the game brings a later patch.</summary>
    private static bool IsOfAspNetCore(FileInfo file) =>
        file.Name.StartsWith("Microsoft.", StringComparison.Ordinal)
        && file.DirectoryName == Path.GetDirectoryName(typeof(HttpContext).Assembly.Location);

    /// <summary>
    /// Whether the published browser runtime contains these builds of the game and its libraries. Their hashes are in
    /// <c>game.sha256</c>, in the format of <c>sha256sum</c>.
    /// </summary>
    private static bool IsIn(string folder, Assembly assembly, FileInfo[] files, string otherwise)
    {
        var published = Path.Combine(folder, "game.sha256");
        if (!File.Exists(published))
            return false;
        var hashes = File.ReadLines(published).Select(line => line.Split("  ", 2)).ToLookup(line => line[^1]);
        var other = hashes.Contains(Path.GetFileName(assembly.Location))
            ? files.FirstOrDefault(file => hashes[file.Name].Any(line => !IsHashOf(file, line[0])))?.Name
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
}
