namespace Egregore.Tools.Bench;

/// <summary><c>egregore serve</c> in a separate process, with a temporary world.</summary>
internal sealed class ServedGame : IAsyncDisposable
{
    /// <summary>The clients of a benchmark all have one address, and join at once.</summary>
    public static readonly string[] OneAddress = ["--set", "RequestUnitsPerSecond=1000000"];

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    private readonly DirectoryInfo _data;

    private ServedGame(DirectoryInfo data, ChildProcess process) => (_data, Process) = (data, process);

    public ChildProcess Process { get; }

    /// <summary>The server's address.</summary>
    public string Url { get; private set; } = "";

    /// <summary>The operator's API key.</summary>
    public string Key => File.ReadAllText(Path.Combine(_data.FullName, "operator.key"));

    /// <summary>Starts the server, and waits until it accepts players.</summary>
    /// <param name="cancellation">Cancels the start.</param>
    /// <param name="arguments">Extra command-line arguments.</param>
    public static Task<ServedGame> StartAsync(CancellationToken cancellation, params string[] arguments) =>
        StartAsync(ChildProcess.StartCli, arguments, cancellation);

    /// <summary>The same for another server, which <paramref name="start"/> runs with the given arguments.</summary>
    public static async Task<ServedGame> StartAsync(
        Func<string[], ChildProcess> start,
        string[] arguments,
        CancellationToken cancellation
    )
    {
        var data = Directory.CreateTempSubdirectory("egregore-bench-");
        string[] all =
        [
            "serve",
            "--url",
            "http://127.0.0.1:0",
            "--data",
            data.FullName,
            "--quiet",
            .. arguments,
            .. OneAddress,
        ];
        var served = new ServedGame(data, start(all));
        try
        {
            served.Url = await served.Process.ReadAsync("http", WaitTimeout, cancellation).ConfigureAwait(false);
            return served;
        }
        catch
        {
            await served.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync().ConfigureAwait(false);
        _data.Delete(recursive: true);
    }
}
