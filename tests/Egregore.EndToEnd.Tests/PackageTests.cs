using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Reflection.Metadata;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Egregore.EndToEnd.Tests;

/// <summary>The contents of the packages that ./pack has made.</summary>
[Trait("Suite", "Full")]
public sealed class PackageTests
{
    /// <summary>The packages that a project can reference.</summary>
    internal static readonly string[] Libraries =
    [
        .. from file in Directory
            .GetFiles(
                Path.Combine(ServerProcess.Root(), "modules"),
                "package.props",
                new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 }
            )
            .Append(Path.Combine(ServerProcess.Root(), "packages", "pack.proj"))
        from package in XDocument.Load(file).Descendants("Package")
        where package.Attribute("Type") is null
        select package.Attribute("Include")!.Value,
    ];

    [Fact]
    public void The_main_package_has_at_most_18_MB_and_its_server_has_no_module_and_no_tool()
    {
        Assert.InRange(new FileInfo(PathOf("Egregore")).Length, 1, 18_000_000);
        var modules = ProjectsIn("modules").Except(["Egregore.Judges", "Egregore.SharedState"]);
        var others = $"{string.Join('|', modules)}|CodeAnalysis|Wasmtime|Orleans|Stripe|Bench|Simulation";
        Assert.Contains("tools/net11.0/any/egregore.dll", FilesOf("Egregore"));
        Assert.All(FilesOf("Egregore"), file => Assert.DoesNotMatch(others, file));
    }

    [Fact]
    public void Each_library_is_in_exactly_one_package()
    {
        var programs = "Browser Cli Generator GlobalTool Physics.Compiler Weaver"
            .Split(' ')
            .Select(name => $"Egregore.{name}");
        var projects = ProjectsIn("src").Concat(ProjectsIn("modules"));
        var packed = Libraries
            .SelectMany(package => FilesOf(package))
            .Where(file => Regex.IsMatch(file, @"^lib/net11\.0/.*\.dll$"))
            .Select(Path.GetFileNameWithoutExtension);
        Assert.Equal(projects.Except(programs).Order(), packed.Order());
    }

    [Fact]
    public void The_main_package_has_all_its_libraries_for_net8_too()
    {
        Assert.Equal(LibrariesFor("net11.0"), LibrariesFor("net8.0"));

        static IEnumerable<string?> LibrariesFor(string target) =>
            FilesOf("Egregore")
                .Where(file => Regex.IsMatch(file, $@"^lib/{target}/.*\.dll$"))
                .Select(Path.GetFileName)
                .Order();
    }

    [Fact]
    public void Each_package_has_a_readme_notices_and_symbols()
    {
        foreach (var package in Libraries.Append("Egregore.Templates"))
        {
            Assert.Contains("README.md", FilesOf(package));
            Assert.Contains("THIRD-PARTY-NOTICES.md", FilesOf(package));
            foreach (var library in FilesOf(package).Where(file => Regex.IsMatch(file, @"^lib/.*\.dll$")))
                Assert.Contains(Path.ChangeExtension(library, "pdb"), FilesOf(package, "snupkg"));
        }
    }

    [Fact]
    public void Each_package_has_the_metadata_that_a_gallery_shows()
    {
        var origin = Evaluate("repository", "findRepository().url");
        foreach (var package in Libraries.Append("Egregore.Templates"))
        {
            using var archive = ZipFile.OpenRead(PathOf(package));
            var metadata = XElement.Load(archive.GetEntry($"{package}.nuspec")!.Open()).Elements().First();
            var fields = metadata.Elements().ToDictionary(field => field.Name.LocalName);
            foreach (var name in (string[])["description", "authors", "copyright", "releaseNotes"])
                Assert.NotEmpty(fields[name].Value);
            Assert.Equal("MIT", fields["license"].Value);
            Assert.Matches(@"^egregore gamedev multiplayer \w", fields["tags"].Value);
            foreach (var file in (string[])[fields["icon"].Value, fields["readme"].Value, "CHANGELOG.md"])
                Assert.NotNull(archive.GetEntry(file));
            Assert.Equal(origin, fields.GetValueOrDefault("projectUrl")?.Value ?? "");
            Assert.Equal(origin, fields.GetValueOrDefault("repository")?.Attribute("url")!.Value ?? "");
        }
    }

    [Fact]
    public void The_npm_package_has_a_readme_and_the_licence()
    {
        var file = File.OpenRead(Path.Combine(Maker.Feed, "egregore-0.1.0.tgz"));
        using var archive = new TarReader(new GZipStream(file, CompressionMode.Decompress));
        List<string> missing = ["package/README.md", "package/LICENSE"];
        while (archive.GetNextEntry() is { } entry)
            missing.Remove(entry.Name);
        Assert.Empty(missing);
    }

    [Fact]
    public void No_assembly_or_symbol_file_names_the_folder_in_which_it_was_built()
    {
        var ownFolder = new Regex(Regex.Escape(Path.TrimEndingDirectorySeparator(ServerProcess.Root())) + @"[/\\]");
        foreach (var path in Libraries.SelectMany(package => new[] { PathOf(package), PathOf(package, "snupkg") }))
        {
            using var archive = ZipFile.OpenRead(path);
            var own = archive.Entries.Where(entry => Regex.IsMatch(entry.Name, @"^[Ee]gregore.*\.(dll|pdb)$"));
            Assert.Empty(own.Where(entry => ownFolder.IsMatch(TextOf(entry))).Select(entry => entry.FullName));
        }

        static string TextOf(ZipArchiveEntry entry)
        {
            var bytes = new byte[entry.Length];
            entry.Open().ReadExactly(bytes);
            if (Path.GetExtension(entry.Name) == ".dll")
                return Encoding.UTF8.GetString(bytes);
            using var symbols = MetadataReaderProvider.FromPortablePdbImage([.. bytes]);
            var reader = symbols.GetMetadataReader();
            return string.Join(
                '\n',
                reader.Documents.Select(source => reader.GetString(reader.GetDocument(source).Name))
            );
        }
    }

    [Theory]
    [InlineData("git@code.example:ada/egregore.git", "https://code.example/ada/egregore")]
    [InlineData("https://ada:secret@code.example/ada/egregore", "https://code.example/ada/egregore")]
    [InlineData("git@alias:ada/egregore.git", "")]
    [InlineData("/home/ada/egregore.git", "")]
    [InlineData("file:///home/ada/egregore.git", "")]
    public void A_package_names_its_origin_without_credentials_and_never_a_folder(string remote, string address) =>
        Assert.Equal(address, Evaluate("repository", $"webAddress('{remote}')"));

    [Theory]
    [InlineData("1.1.0", "# Egregore 1.1.0|New [a](base/a.md) [b](https://b.example)|- c d|- e||")]
    [InlineData("1.0.0-beta.1", "# Egregore 1.0.0-beta.1|Old|")]
    [InlineData("1.2.0", "undefined")]
    public void The_release_notes_are_one_section_of_the_changelog(string version, string notes)
    {
        const string Log = @"# Log\n## 1.1.0\nNew [a](a.md)\n[b](https://b.example)\n- c\n  d\n- e\n\n## 1.0.0\nOld\n";
        Assert.Equal(notes, Evaluate("release", $@"notesOf('{Log}', '{version}', 'base')?.replaceAll('\n', '|')"));
    }

    [Fact]
    public void Each_game_template_has_notes_for_assistants_and_the_pages_that_they_name_are_packed()
    {
        string[] templates = ["amoeba", "coinrush", "doodle", "eights", "football", "scramble", "skirmish"];
        foreach (var template in templates)
            Assert.Contains($"content/{template}/AGENTS.md", FilesOf("Egregore.Templates"));
        var notes = File.ReadAllText(Path.Combine(ServerProcess.Root(), "packages/Egregore.Templates/AGENTS.md"));
        var pages = Regex.Matches(notes, @"`([\w/-]+\.md)`").Select(match => $"docs/{match.Groups[1]}").ToArray();
        Assert.NotEmpty(pages);
        Assert.Empty(pages.Except(FilesOf("Egregore")));
    }

    [Theory]
    [InlineData("egregore-football", "Kick", "KickGame")] // A nested type.
    [InlineData("egregore", "Game", "GameGame")] // The base class.
    [InlineData("egregore", "2-coins", "_2_coins")]
    public async Task A_template_compiles_under_an_awkward_name(string template, string name, string className)
    {
        using var maker = new Maker { Name = name };
        await maker.NewFromTemplateAsync(template);
        Assert.Contains($"class {className} : Game", await File.ReadAllTextAsync($"{maker.Game}/{className}.cs"));
        await maker.RunAsync("build", $"{name}/tests", "-warnaserror");
    }

    [Fact]
    public void The_notices_name_every_packed_third_party_library()
    {
        var notices = File.ReadAllText(Path.Combine(ServerProcess.Root(), "THIRD-PARTY-NOTICES.md"));
        var named = Regex.Matches(notices, "`([^`\n]+)`").Select(match => Regex.Escape(match.Groups[1].Value));
        var pattern =
            $"^(egregore|Egregore\\..*|{string.Join('|', named).Replace(@"\*", ".*", StringComparison.Ordinal)})$";
        // Only the full test run packs the tool.
        var files = Libraries
            .Append("Egregore.Cli")
            .Where(package => File.Exists(PathOf(package)))
            .SelectMany(package => FilesOf(package));
        Assert.All(files.Where(file => Path.GetExtension(file) is ".dll" or ".so" or ".dylib"), file =>
            Assert.Matches(pattern, Path.GetFileNameWithoutExtension(file))
        );
    }

    private static string? Evaluate(string file, string call)
    {
        var script = $"import('./build/{file}.mjs').then((module) => console.log(module.{call}))";
        using var node = Process.Start(
            new ProcessStartInfo("node", ["-e", script])
            {
                WorkingDirectory = ServerProcess.Root(),
                RedirectStandardOutput = true,
            }
        )!;
        return node.StandardOutput.ReadLine();
    }

    private static string PathOf(string package, string kind = "nupkg") =>
        Path.Combine(Maker.Feed, $"{package}.0.1.0.{kind}");

    private static string[] FilesOf(string package, string kind = "nupkg")
    {
        using var archive = ZipFile.OpenRead(PathOf(package, kind));
        return [.. archive.Entries.Select(entry => entry.FullName)];
    }

    private static IEnumerable<string> ProjectsIn(string folder) =>
        Directory
            .EnumerateFiles(Path.Combine(ServerProcess.Root(), folder), "*.csproj", SearchOption.AllDirectories)
            .Select(path => Path.GetFileNameWithoutExtension(path));
}
