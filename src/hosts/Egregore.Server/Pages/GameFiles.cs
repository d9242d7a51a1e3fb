using System.Reflection;
using System.Runtime.Loader;
using System.Security.Cryptography;
using System.Text.Json;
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

    // What games may refer to of the engine and not every tab has. The first two are for those only who take part.
    private const string Content = "Egregore.Content";
    private const string Judges = "Egregore.Judges";
    private const string Physics = "Egregore.Physics";
    private const string Voxels = "Egregore.Voxels";

    private readonly Dictionary<string, FileInfo> _assemblies = new(StringComparer.Ordinal);

    /// <param name="game">The game.</param>
    /// <param name="world">What it registered.</param>
    /// <param name="options">The server's: where the game's pages are.</param>
    /// <exception cref="EgregoreEnvironmentException">They were published with another build of the game.</exception>
    public GameFiles(Game game, WorldDefinition world, ServerOptions options)
    {
        var assembly = game.GetType().Assembly;
        Collect(assembly, assembly);
        var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach ((_, var file) in _assemblies.OrderBy(pair => pair.Key, StringComparer.Ordinal))
            hash.AppendData(File.ReadAllBytes(file.FullName));
        var published = Path.Combine(options.GamePagesFolder, "_egregore");
        var isInTab = IsIn(published, assembly, options.BrowserFolder);
        if (isInTab)
            TabFolder = published;
        var names = _assemblies
            .Keys.Order(StringComparer.Ordinal)
            .ToLookup(name => Path.GetFileNameWithoutExtension(name) is Content or Judges);
        DescriptionJson = JsonSerializer.SerializeToUtf8Bytes(
            GameDescription.Of(
                world,
                assembly.GetName().Name!,
                isInTab ? [] : [.. names[false]],
                [.. names[true]],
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

    /// <summary>The game's assembly, and those it refers to that lie beside it and are not the engine's.</summary>
    private void Collect(Assembly assembly, Assembly game)
    {
        var path = assembly.Location;
        if (path.Length == 0 || !_assemblies.TryAdd(Path.GetFileName(path), new FileInfo(path)))
            return;
        foreach (var name in assembly.GetReferencedAssemblies())
        {
            var beside = Path.Combine(Path.GetDirectoryName(game.Location)!, name.Name + ".dll");
            var isOwn =
                name.Name is Content or Judges or Physics or Voxels or "Egregore.Photos"
                || !name.Name!.StartsWith("Egregore", StringComparison.Ordinal);
            if (isOwn && File.Exists(beside))
                Collect(AssemblyLoadContext.GetLoadContext(game)!.LoadFromAssemblyName(name), game);
        }
    }
}
