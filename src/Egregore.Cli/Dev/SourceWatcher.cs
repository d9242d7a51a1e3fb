using System.Diagnostics;
using System.IO.Enumeration;

namespace Egregore.Cli.Dev;

/// <summary>
/// Finds changed files by polling. Unlike the operating system's notifications, that also works in containers and on
/// shared folders, and costs nothing for <c>node_modules</c>.
/// </summary>
internal sealed class SourceWatcher
{
    private const int PauseMsMin = 40;
    private const int FilesMax = 100_000;

    private static readonly string[] IgnoredNames = ["bin", "obj", "node_modules"];
    private static readonly string[] IgnoredEndings =
    [
        ".md",
        ".log",
        ".d.ts",
        ".swp",
        ".tmp",
        "~",
        "package-lock.json",
    ];

    private readonly GameProject _project;
    private Dictionary<string, (DateTimeOffset, long)> _reported;
    private Dictionary<string, (DateTimeOffset, long)> _seen;

    public SourceWatcher(GameProject project)
    {
        _project = project;
        _reported = _seen = Scan();
    }

    /// <summary>The server's data folder.</summary>
    public string IgnoredFolder { get; set; } = "";

    /// <summary>The pause before the next poll. It keeps polling below a tenth of a core.</summary>
    public int PauseMs { get; private set; } = PauseMsMin;

    /// <summary>The files that were added, changed or removed, once an editor has finished writing.</summary>
    public List<string> Poll()
    {
        (var before, _seen) = (_seen, Scan());
        if (Differences(before, _seen).Any())
        {
            PauseMs = PauseMsMin / 2;
            return [];
        }

        (before, _reported) = (_reported, _seen);
        var data = IgnoredFolder + Path.DirectorySeparatorChar;
        return [.. Differences(before, _seen).Where(path => !path.StartsWith(data, StringComparison.Ordinal))];
    }

    private static IEnumerable<string> Differences(
        Dictionary<string, (DateTimeOffset, long)> before,
        Dictionary<string, (DateTimeOffset, long)> now
    ) =>
        now.Where(file => before.GetValueOrDefault(file.Key) != file.Value)
            .Select(file => file.Key)
            .Concat(before.Keys.Where(path => !now.ContainsKey(path)));

    private Dictionary<string, (DateTimeOffset, long)> Scan()
    {
        var started = Stopwatch.GetTimestamp();
        Dictionary<string, (DateTimeOffset, long)> files = [];
        foreach (var folder in _project.SourceFolders.Where(Directory.Exists))
        {
            var found = new FileSystemEnumerable<(string, DateTimeOffset, long)>(
                folder,
                static (ref entry) => (entry.ToFullPath(), entry.LastWriteTimeUtc, entry.Length),
                new EnumerationOptions { RecurseSubdirectories = true }
            )
            {
                ShouldIncludePredicate = static (ref entry) =>
                    !entry.IsDirectory && IsSource(entry.FileName.ToString()),
                ShouldRecursePredicate = (ref entry) => IsSourceFolder(entry.ToFullPath()),
            };
            foreach (var (path, time, length) in found.Take(FilesMax))
                files[path] = (time, length);
        }

        PauseMs = Math.Max(PauseMsMin, (int)(10 * Stopwatch.GetElapsedTime(started).TotalMilliseconds));
        return files;
    }

    private static bool IsSource(string name) =>
        name[0] is not ('.' or '#')
        && !Array.Exists(IgnoredEndings, ending => name.EndsWith(ending, StringComparison.OrdinalIgnoreCase));

    private bool IsSourceFolder(string path) =>
        Path.GetFileName(path) is [not '.', ..] name
        && !IgnoredNames.Contains(name)
        && path != IgnoredFolder
        && !_project.IgnoredFolders.Contains(path);
}
