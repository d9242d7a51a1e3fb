using Egregore.Cli.Portals;

namespace Egregore.EndToEnd.Tests;

/// <summary>How <c>egregore static</c> adjusts pages.</summary>
public sealed class StaticSiteTests : IDisposable
{
    private const string Script = "<script></script>";

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-static-").FullName;

    [Theory]
    [InlineData("index.html", "<script src='/main.js?v=2'></script>", "src='./main.js?v=2'")]
    [InlineData("help/a.html", "<script src='/main.js'></script>", "src='./../main.js'")]
    [InlineData("help/a.html", Script, "\"./../egregore.js\":\"https://play.example/g/egregore.js\"")]
    [InlineData("index.html", "<link rel=modulepreload href='egregore.js'>", "'https://play.example/g/egregore.js'")]
    [InlineData("index.html", "<a href='/appeal'>", "'https://play.example/g/appeal'")]
    [InlineData("index.html", "<a href='#top'><img src='//cdn.example/a'>", "'#top'><img src='//cdn.example/a'")]
    [InlineData("index.html", Script, "\"./modules/own.js\":\"./modules/own.js\"")]
    [InlineData("index.html", $"<!-- {Script} -->{Script}", "--><script type=\"importmap\">")]
    [InlineData(
        "index.html",
        """<script type="importmap">{"imports":{"e":"/egregore.js"}}</script>""" + Script,
        """{"imports":{"e":"https://play.example/g/egregore.js","./egregore.js":"""
    )]
    public void The_games_files_stay_beside_a_page_and_the_rest_comes_from_the_server(
        string file,
        string html,
        string expected
    )
    {
        Create("", "index.html", "main.js", "modules/own.js");
        Create(html, file);
        Assert.Empty(Write("https://play.example/g/").Warnings);
        Assert.Contains(expected, File.ReadAllText(Path.Combine(_folder, "out", file)), StringComparison.Ordinal);
    }

    [Fact]
    public void It_leaves_out_hidden_files_and_the_runtime_and_warns_of_a_server_without_TLS()
    {
        Create("", "index.html", "index.html.br", "level.gz", ".env", "_egregore/dotnet.js");
        Assert.Contains("TLS", Assert.Single(Write("http://play.example/").Warnings), StringComparison.Ordinal);
        Assert.Equal(
            ["app.webmanifest", "egregore-check.js", "index.html", "level.gz"],
            Directory.GetFileSystemEntries(Path.Combine(_folder, "out")).Select(Path.GetFileName).Order()
        );
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void Create(string text, params string[] files)
    {
        foreach (var file in files.Select(name => new FileInfo(Path.Combine(_folder, "pages", name))))
        {
            file.Directory!.Create();
            File.WriteAllText(file.FullName, text);
        }
    }

    private StaticSite Write(string server)
    {
        var site = new StaticSite(Path.Combine(_folder, "pages"), new Uri(server));
        site.WriteTo(Path.Combine(_folder, "out"));
        return site;
    }
}
