using System.Diagnostics;

namespace Egregore.EndToEnd.Tests;

/// <summary>The host of samples/Tour, as <c>./run</c> starts it.</summary>
public sealed class TourProcess : IAsyncLifetime
{
    private readonly DirectoryInfo _temporary = Directory.CreateTempSubdirectory("egregore-e2e-");
    private Process _process = null!;

    /// <summary>The printed link, whose fragment has the key.</summary>
    public Uri Link { get; private set; } = null!;

    public string Address => Link.GetLeftPart(UriPartial.Authority);

    public async Task InitializeAsync()
    {
        var folder = Path.GetDirectoryName(ServerProcess.Game("host", "samples/Tour"))!;
        var start = new ProcessStartInfo("dotnet", [Path.Combine(folder, "Tour.Host.dll")])
        {
            RedirectStandardOutput = true,
            Environment = { ["TMPDIR"] = _temporary.FullName },
        };
        _process = Process.Start(start)!;
        Link = new Uri((await _process.StandardOutput.ReadLineAsync().WaitAsync(Patience.Time))!);
        _ = _process.StandardOutput.ReadToEndAsync();
        // The first request for it costs the server seconds of CPU time, and a page waits only for ten.
        using var http = new HttpClient { Timeout = Patience.Time };
        using var description = await http.GetAsync(Address + "/_egregore/game.json");
    }

    public async Task DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _temporary.Delete(recursive: true);
    }
}
