using System.IO.Compression;

namespace Egregore.Sandbox.Tests.Suite;

/// <summary>
/// The official WebAssembly 2.0 test suite as converted by wast2json. It is an archive next to the repository, with one
/// folder for each suite file.
/// </summary>
internal static class SuiteArchive
{
    private const string Name = "wasm-spec-2.0.zip";

    /// <summary>The archive's path, or null if it is missing.</summary>
    public static string? Path { get; } = Find();

    /// <summary>The names of the suite's files.</summary>
    public static IEnumerable<string> Files()
    {
        using var archive = ZipFile.OpenRead(Path!);
        return
        [
            .. archive
                .Entries.Where(entry => entry.Name.EndsWith(".json", StringComparison.Ordinal))
                .Select(entry => entry.Name[..^5])
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Reads the archive entries of one suite file, keyed by name.</summary>
    public static Dictionary<string, byte[]> Read(string file)
    {
        using var archive = ZipFile.OpenRead(Path!);
        var contents = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (
            var entry in archive.Entries.Where(entry => entry.FullName.StartsWith(file + "/", StringComparison.Ordinal))
        )
        {
            using var stream = entry.Open();
            using var memory = new MemoryStream();
            stream.CopyTo(memory);
            contents[entry.Name] = memory.ToArray();
        }

        return contents;
    }

    private static string? Find()
    {
        for (DirectoryInfo? folder = new(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (!File.Exists(System.IO.Path.Combine(folder.FullName, "egregore.slnx")))
                continue;
            var path = System.IO.Path.Combine(folder.FullName, "..", "shared", Name);
            return File.Exists(path) ? path : null;
        }

        return null;
    }
}
