using System.IO.Compression;
using System.Security.Cryptography;

namespace Egregore.Tiled;

/// <summary>
/// The build step (Egregore.Tiled.targets). Into its output folder, it writes <c>TiledMaps.g.cs</c>, the folder
/// <c>page</c> with each map's JSON and images, and <c>inputs.txt</c> with the paths of all files that it has read.
/// </summary>
/// <param name="project">The full path of the project's folder.</param>
/// <param name="output">The output folder.</param>
/// <param name="log">Gets errors and warnings, in the form that MSBuild and editors recognize.</param>
internal sealed class MapCompiler(string project, string output, TextWriter log)
{
    public const string CodeFile = "TiledMaps.g.cs";

    /// <summary>Enough for 1,000 by 1,000 tiles in eight layers of CSV.</summary>
    private const int BudgetMax = 50_000_000;

    private const int FileBytesMax = 64 << 20;
    private const int WarningsMax = 10;

    private readonly SortedSet<string> _inputs = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _images = new(StringComparer.Ordinal);

    // Some file systems ignore case.
    private readonly Dictionary<string, string> _names = new(StringComparer.OrdinalIgnoreCase);

    private string PageFolder => Path.Combine(output, "page");

    /// <summary>Arguments: the project's folder, the output folder, and a file that lists the maps.</summary>
    public static int Main(string[] args) =>
        new MapCompiler(Path.GetFullPath(args[0]), args[1], Console.Out).Compile(File.ReadAllLines(args[2])) ? 0 : 1;

    /// <summary>Returns false after errors, and then leaves no code, so that the next build tries again.</summary>
    public bool Compile(IEnumerable<string> maps)
    {
        if (Directory.Exists(PageFolder))
            Directory.Delete(PageFolder, recursive: true);
        Directory.CreateDirectory(PageFolder);
        File.Delete(Path.Combine(output, CodeFile));
        var (members, isValid) = (new List<string>(), true);
        foreach (
            var path in maps.Select(map => Path.GetFullPath(map, project)).Distinct().Order(StringComparer.Ordinal)
        )
        {
            try
            {
                members.Add(CompileMap(path));
            }
            catch (TiledException error)
            {
                var name = Path.GetRelativePath(project, path);
                Report(
                    "error EGGAME050",
                    error,
                    $""" If the game does not use this map, add <TiledMap Remove="{name}" /> to the project."""
                );
                isValid = false;
            }
        }
        File.WriteAllLines(Path.Combine(output, "inputs.txt"), _inputs);
        if (isValid)
            File.WriteAllText(Path.Combine(output, CodeFile), MapCode.Class(members));
        return isValid;
    }

    private string CompileMap(string path)
    {
        var name = MapCode.NameOf(path);
        if (!_names.TryAdd(name, path))
            throw new TiledException(path, 1, $"The name {name} is taken by {_names[name]}. Rename one of the maps.");
        var files = new MapFiles(Read, new Budget(BudgetMax))
        {
            Folders = [FolderOf(project), FolderOf(Path.GetDirectoryName(path)!)],
        };
        var map = MapReader.Read(path, files);
        var rows = Collision.RowsOf(map, files.Budget);
        if (rows.All(row => !row.AsSpan().ContainsAnyExcept(Properties.Wall, Collision.Door)))
            throw map.Source.Error("Every tile of the map is a wall or a door, so players cannot start anywhere.");
        if (
            !rows.Any(row => row.AsSpan().ContainsAny(Properties.Wall, '-'))
            && new Properties(files.Budget).Add(map.Source.Child("properties")).Collides != false
        )
        {
            map.Warnings.Add(
                map.Source.Error(
                    "The map has no walls. Name a layer Collision, or give tiles the bool property collides. If it "
                        + "needs none, give the map that property, and leave it unchecked."
                )
            );
        }

        var json = Drawing.Write(map, rows, FileOf, missing: []);
        File.WriteAllBytes(Path.Combine(PageFolder, name + ".json"), json);
        using (var file = File.Create(Path.Combine(PageFolder, name + ".json.br")))
        using (var brotli = new BrotliStream(file, CompressionLevel.Optimal))
            brotli.Write(json);
        foreach (var warning in map.Warnings.Take(WarningsMax))
            Report("warning EGGAME051", warning);
        return MapCode.Member(name, map, rows);

        // The rules need no image, so a stale path only leaves its tiles undrawn.
        string FileOf(Image image)
        {
            try
            {
                return CopyImage(image, files);
            }
            catch (TiledException problem)
            {
                map.Warnings.Add(problem);
                return "";
            }
        }

        static string FolderOf(string folder) =>
            Path.TrimEndingDirectorySeparator(folder) + Path.DirectorySeparatorChar;
    }

    /// <summary>Copies an image under the hash of its content, so that maps share it. Returns that name.</summary>
    private string CopyImage(Image image, MapFiles files)
    {
        if (image.Source is null)
            throw image.Place.Error("The image is embedded in the file. Save it as a PNG file, and refer to that.");
        var path = files.Resolve(image.Place, image.Source);
        if (_images.TryGetValue(path, out var name))
            return name;
        var bytes = Read(path) ?? throw MapFiles.NotFound(image.Place, path);
        // The server publishes it, so a map must not be able to name a key or a database.
        var extension = bytes switch
        {
            [0x89, (byte)'P', (byte)'N', (byte)'G', ..] => "png",
            [0xFF, 0xD8, 0xFF, ..] => "jpg",
            [(byte)'G', (byte)'I', (byte)'F', (byte)'8', ..] => "gif",
            [(byte)'B', (byte)'M', _, _, _, _, 0, 0, 0, 0, ..] => "bmp",
            [_, _, _, _, _, _, _, _, (byte)'W', (byte)'E', (byte)'B', (byte)'P', ..] => "webp",
            _ => throw image.Place.Error($"{path} is not a PNG, JPEG, GIF, BMP or WebP image. Convert it to PNG."),
        };
        name = $"{Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, 8))}.{extension}";
        File.WriteAllBytes(Path.Combine(PageFolder, name), bytes);
        return _images[path] = name;
    }

    private byte[]? Read(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            if (file.Length > FileBytesMax)
                throw new TiledException(path, 1, $"The file is larger than {FileBytesMax >> 20} MiB.");
            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            _inputs.Add(path);
            return bytes;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return null;
        }
    }

    private void Report(string kind, TiledException problem, string advice = "") =>
        log.WriteLine($"{problem.File}({problem.Line}): {kind}: {problem.Message}{advice}".ReplaceLineEndings(" "));
}
