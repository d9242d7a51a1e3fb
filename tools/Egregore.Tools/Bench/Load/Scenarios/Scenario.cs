using System.Runtime.Versioning;
using Egregore.Client.Internal;
using Egregore.Protocol;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench.Load;

/// <summary>A server and the light clients that load it.</summary>
[SupportedOSPlatform("linux")]
internal abstract class Scenario : IAsyncDisposable
{
    // On one core, .NET otherwise optimizes nothing until no new method has run for a second.
    private const string PromptTiering = "DOTNET_TC_CallCountingDelayMs=0";

    /// <summary>Its name in the log.</summary>
    public abstract string Title { get; }

    public abstract int TickRateHz { get; }

    /// <summary>A load that any machine holds.</summary>
    public abstract int FirstLoad { get; }

    /// <summary>The clients in one unit of the load, such as a room.</summary>
    public virtual int ClientsPerLoad => 1;

    /// <summary>Whether a step may end once too many of its ticks have been late.</summary>
    public virtual bool StopsWhenLate => true;

    /// <summary>The number of worlds whose ticks count.</summary>
    public virtual int WorldsAt(int load) => 1;

    /// <summary>The command line of the server, which keeps its data in a folder.</summary>
    public abstract string[] Command(string folder);

    public virtual Task OnStartedAsync(LoadedServer server, CancellationToken cancellation) => Task.CompletedTask;

    public abstract Task<LightClient> JoinAsync(LoadedServer server, int index, CancellationToken cancellation);

    public virtual Task BeginStepAsync(CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Returns what was wrong since <see cref="BeginStepAsync"/>; null if nothing was.</summary>
    public virtual Task<string?> CheckStepAsync(CancellationToken cancellation) => Task.FromResult<string?>(null);

    public virtual ValueTask DisposeAsync() => ValueTask.CompletedTask;

    protected static string[] OurServer(string game, string folder) =>
        ["env", Setup.EarlyTiering, PromptTiering, .. NetProgram.Command, "load", game, folder];

    protected static async Task<string> LogInAsync(LoadedServer server, CancellationToken cancellation)
    {
        using var key = EcdsaP256.Create();
        return await new ServerLogin(server.Http).TicketAsync(key, cancellation);
    }

    protected static Task<LightSocket> ConnectAsync(LoadedServer server, string path, int index) =>
        Task.Factory.StartNew(
            () => new LightSocket(server, path, index),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
}
