using System.Text.Json;
using Egregore.Server.Access;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tour.Host;

/// <summary>The part of a scene that runs outside the browser.</summary>
internal interface IScene
{
    /// <summary>Runs until it is cancelled, and then cleans up. It sends its state to the page as it goes.</summary>
    Task RunAsync(Func<object, Task> report, CancellationToken cancel);

    /// <summary>Called on any thread. Returns false for an unknown button or value.</summary>
    bool Press(string button, int value) => false;
}

/// <summary>Runs one scene at a time, for as long as a page keeps its request open.</summary>
internal sealed class Stage(Relay relay, ApiKey key) : IDisposable
{
    private readonly SemaphoreSlim _vacancy = new(1);
    private CancellationTokenSource? _newest;

    public EgregoreServer Server { get; set; } = null!;

    public IScene? Scene { get; private set; }

    /// <summary>Replaces the running scene, and responds with one line of JSON for each report.</summary>
    public async Task ShowAsync(string name, HttpContext http)
    {
        if (Create(name) is not { } scene)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        var replaced = new CancellationTokenSource();
        Interlocked.Exchange(ref _newest, replaced)?.Cancel();
        var stopping = Server.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(replaced.Token, http.RequestAborted, stopping);
        await _vacancy.WaitAsync();
        try
        {
            Scene = scene;
            http.Response.ContentType = "application/x-ndjson";
            await scene.RunAsync(ReportAsync, end.Token);
        }
        catch (Exception e)
            when (stopping.IsCancellationRequested || (e is OperationCanceledException && end.IsCancellationRequested))
        {
            // Every scene ends by cancellation, and cannot clean up in a server that is stopping.
        }
        finally
        {
            Scene = null;
            relay.RoundTripMs = 0;
            relay.IsCut = false;
            _vacancy.Release();
        }

        Task ReportAsync(object state) =>
            http.Response.WriteAsync(JsonSerializer.Serialize(state, JsonSerializerOptions.Web) + "\n", end.Token);
    }

    public void Dispose() => _vacancy.Dispose();

    private IScene? Create(string name)
    {
        var room = $"{name}-{Random.Shared.Next()}";
        return name switch
        {
            "latency" => new LatencyScene(relay),
            "cheater" => new CheaterScene(relay, room),
            "physics" => new PhysicsScene(Server.Address, key),
            "npcs" => new NpcsScene(Server.Services.GetRequiredService<EgregoreWorlds>(), room),
            "content" => new ContentScene(relay, room),
            _ => null,
        };
    }
}
