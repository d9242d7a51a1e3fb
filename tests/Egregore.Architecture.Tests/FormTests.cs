namespace Egregore.Architecture.Tests;

/// <summary>Checks what no formatter enforces: strings, comments and documents also end at 120 columns.</summary>
public sealed class FormTests
{
    private const int ColumnsMax = 120;
    private static readonly string[] Endings = [".cs", ".ts", ".mjs", ".fbs", ".gd", ".md"];
    private static readonly string[] NotOurs = ["obj", "bin", "node_modules", "artifacts", "dist", "data", "addons"];

    [Fact]
    public void Lines_end_at_120_columns()
    {
        var tooLong = new List<string>();
        foreach (var path in Files(Repository.Root))
        {
            var isDocument = path.EndsWith(".md", StringComparison.Ordinal);
            var isSample = false;
            var number = 0;
            foreach (var line in File.ReadLines(path))
            {
                number++;
                if (isDocument && line.StartsWith("```", StringComparison.Ordinal))
                    isSample = !isSample;
                // Tables, samples of other programs' files and addresses cannot be broken.
                if (isDocument && (isSample || line.StartsWith('|') || !line.Trim().Contains(' ')))
                    continue;
                if (line.Length > ColumnsMax && line.EnumerateRunes().Count() > ColumnsMax)
                    tooLong.Add($"{Path.GetRelativePath(Repository.Root, path)}:{number}");
            }
        }

        Assert.True(tooLong.Count == 0, $"longer than {ColumnsMax} columns:\n{string.Join('\n', tooLong)}");
    }

    /// <summary>A subfolder may only group files, and what games use is in <c>Egregore</c> anywhere.</summary>
    [Theory]
    [InlineData("src")]
    [InlineData("modules")]
    [InlineData("tools/Egregore.Tools")]
    public void A_namespace_is_its_folder_or_one_around_it(string root)
    {
        var misplaced =
            from path in Files(Path.Combine(Repository.Root, root))
            where path.EndsWith(".cs", StringComparison.Ordinal)
            let folders = Path.GetRelativePath(Repository.Root, path).Split(Path.DirectorySeparatorChar)[..^1]
            let folder = string.Join('.', folders.SkipWhile(name => name.Split('.')[0] != "Egregore"))
            // The class Game has the name that the namespace of its project would have.
            let expected = folder.Replace("Egregore.Game", "Egregore", StringComparison.Ordinal)
            from line in File.ReadLines(path)
            where folder != "" && line.StartsWith("namespace Egregore", StringComparison.Ordinal)
            where !$"namespace {expected}.".StartsWith(line.Replace(';', '.'), StringComparison.Ordinal)
            select path;

        Assert.Empty(misplaced);
    }

    private static IEnumerable<string> Files(string folder) =>
        Directory
            .EnumerateFiles(folder)
            .Where(path =>
                Endings.Contains(Path.GetExtension(path)) && !path.EndsWith("_generated.ts", StringComparison.Ordinal)
            )
            .Concat(
                Directory
                    .EnumerateDirectories(folder)
                    .Where(child => !NotOurs.Contains(Path.GetFileName(child)) && Path.GetFileName(child)[0] != '.')
                    .SelectMany(Files)
            );
}
