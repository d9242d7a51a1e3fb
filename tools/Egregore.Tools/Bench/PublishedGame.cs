using System.IO.Compression;

namespace Egregore.Tools.Bench;

/// <summary>
/// CoinRush, built from the packages and published to a standalone folder, as a developer would do it.
/// </summary>
internal sealed class PublishedGame : IDisposable
{
    private static readonly TimeSpan PublishTimeout = TimeSpan.FromMinutes(5);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-bench-");

    private PublishedGame() { }

    private string Published => Path.Combine(_folder.FullName, "published");

    /// <summary>The package with the templates, beside the other packages.</summary>
    /// <exception cref="BenchException">There are no packages.</exception>
    public static string FindTemplates(BenchContext context)
    {
        var packages = Path.GetFullPath(Path.Combine(context.PeersDirectory, "../../../artifacts/packages"));
        return Directory.Exists(packages) && Directory.GetFiles(packages, "Egregore.Templates.*.nupkg") is [var found]
            ? found
            : throw new BenchException("there are no packages: run ./pack first.");
    }

    /// <summary>Builds and publishes the game.</summary>
    /// <exception cref="BenchException">There are no packages, or it cannot be published.</exception>
    public static async Task<PublishedGame> CreateAsync(BenchContext context, CancellationToken cancellation)
    {
        var game = FindTemplates(context);
        var packages = Path.GetDirectoryName(game);
        context.Log("Publishing CoinRush ...");
        var published = new PublishedGame();
        try
        {
            await ZipFile.ExtractToDirectoryAsync(game, published._folder.FullName, cancellation).ConfigureAwait(false);
            await using var publish = ChildProcess.Start(
                "dotnet",
                ["publish", "-o", published.Published, "-p:RestoreAdditionalProjectSources=" + packages],
                Path.Combine(published._folder.FullName, "content", "coinrush"),
                // Another build of the packages may be in the common folder under the same version.
                ("NUGET_PACKAGES", Path.Combine(published._folder.FullName, "packages")),
                // Leave no build process running, since it would keep the output pipe open.
                ("MSBUILDDISABLENODEREUSE", "1")
            );
            await publish.ReadLineWithAsync(published.Published, PublishTimeout, cancellation).ConfigureAwait(false);
            await publish.EndsAsync(cancellation).ConfigureAwait(false);
            return published;
        }
        catch
        {
            published.Dispose();
            throw;
        }
    }

    /// <summary>Starts the published server; its first line is its address.</summary>
    public ChildProcess Serve() =>
        Start("serve", "CoinRush.dll", "--url", "http://127.0.0.1:0", "--data", "data", "--quiet");

    /// <summary>Starts bots as the other players.</summary>
    public ChildProcess StartBots(string url, int count) =>
        Start("bots", url, "--game", "CoinRush.dll", "--count", $"{count}", "--json");

    /// <inheritdoc/>
    public void Dispose() => _folder.Delete(recursive: true);

    private ChildProcess Start(params string[] arguments) =>
        ChildProcess.Start("dotnet", ["egregore.dll", .. arguments], Published);
}
