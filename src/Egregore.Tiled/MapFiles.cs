namespace Egregore.Tiled;

/// <summary>Finds, reads and caches the files that one map refers to.</summary>
/// <param name="read">Returns the file at a full path, or null if it is missing or cannot be read.</param>
/// <param name="budget">The map's budget.</param>
internal sealed class MapFiles(Func<string, byte[]?> read, Budget budget)
{
    public const int PathLengthMax = 1_000;

    private readonly Dictionary<string, Element?> _parsed = new(StringComparer.Ordinal);

    public Budget Budget => budget;

    /// <summary>The folders in which all files must lie, each with a trailing separator; empty for any.</summary>
    public IReadOnlyList<string> Folders { get; init; } = [];

    /// <summary>If set, a missing tileset or template is added to it, and is no error.</summary>
    public HashSet<string>? Missing { get; init; }

    /// <summary>The full path of a file that an element names.</summary>
    public string Resolve(Element from, string relative)
    {
        if (relative.Length > PathLengthMax || relative.Any(char.IsControl))
            throw from.Error($"{Element.Quote(relative)} is not the path of a file.");
        var path = Path.GetFullPath(relative.Replace('\\', '/'), Path.GetDirectoryName(from.File) ?? from.File);
        budget.Spend(path.Length, from);
        return Folders.Count == 0 || Folders.Any(folder => path.StartsWith(folder, StringComparison.Ordinal))
            ? path
            : throw from.Error(
                $"{Element.Quote(relative)} is outside the project. Move it into the project's folder, and let Tiled "
                    + "locate it there."
            );
    }

    /// <summary>Parses a file. Returns null if it is missing, and that is allowed.</summary>
    /// <param name="from">The element that names the file.</param>
    /// <param name="path">Its full path.</param>
    public Element? Open(Element from, string path)
    {
        if (_parsed.TryGetValue(path, out var root))
            return root;
        if (read(path) is not { } bytes)
        {
            (Missing ?? throw NotFound(from, path)).Add(Path.GetFileName(path));
            return _parsed[path] = null;
        }
        budget.Spend(bytes.Length, from);
        return _parsed[path] = new ElementParser(path, budget).Parse(bytes);
    }

    public static TiledException NotFound(Element from, string path) =>
        from.Error($"{path} does not exist, or cannot be read. Open the map in Tiled, and locate the file.");
}
