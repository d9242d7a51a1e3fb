using Egregore.Server.Nodes;
using Egregore.World;
using Microsoft.Extensions.Logging;
using Orleans.GrainDirectory;
using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// Runs a world on its node for as long as it is active. The world itself is not a grain: it has its own thread, and
/// its players' sockets lead to it directly.
/// </summary>
[GrainDirectory(WorldDirectory.Name)]
[PlacedAsWorld]
[Immovable]
internal sealed partial class WorldGrain(
    HostedWorlds worlds,
    IClusterMembershipService membership,
    ILocalSiloDetails here,
    WorldDirectory directory,
    NodeRoster roster,
    ClusterOptions options,
    ILogger<WorldGrain> log
) : Grain, IWorldGrain, IGrainMigrationParticipant
{
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(5);

    // A newer version of the game has written the world, so a node of that version has to run it.
    private bool _isRefused;

    // The nodes that have handed the world off since it last ran. A stopping node still seems active, and would hold
    // the world for 30 s.
    private SiloAddress[] _passedBy = [];

    private string World => this.GetPrimaryKeyString();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await BlockAsync(() => worlds.Start(World), cancellationToken);
            _passedBy = [];
        }
        catch (SchemaRefusedException e)
        {
            _isRefused = true;
            LogRefused(log, World, e.Message);
        }

        this.RegisterGrainTimer(CheckAsync, new GrainTimerCreationOptions(CheckEvery, CheckEvery) { KeepAlive = true });
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        BlockAsync(() => worlds.Stop(World), cancellationToken);

    public void OnDehydrate(IDehydrationContext dehydrationContext) =>
        dehydrationContext.TryAddValue<SiloAddress[]>(nameof(_passedBy), [.. _passedBy, here.SiloAddress]);

    public void OnRehydrate(IRehydrationContext rehydrationContext) =>
        _passedBy = rehydrationContext.TryGetValue(nameof(_passedBy), out SiloAddress[]? nodes) ? nodes! : [];

    public async Task<string> WhereAsync()
    {
        if (worlds.IsRunning(World))
            return options.NodeUrl;
        await LeaveAsync();
        throw new InvalidOperationException("the world no longer runs here");
    }

    public async Task<byte[]> TellAsync(byte[] message)
    {
        // A zone that has just fallen asleep wakes up for the sender's next attempt.
        if (!worlds.IsRunning(World))
            await LeaveAsync();
        return await worlds.TellAsync(World, message);
    }

    public Task<byte[]> CallAsync(string reducer, byte[] arguments) =>
        worlds.CallAsync(World, new ReducerCall(reducer, arguments));

    /// <summary>
    /// Opening a journal blocks. Opening twenty at once would occupy all threads of the pool, which also has to
    /// answer probes and players.
    /// </summary>
    private static Task BlockAsync(Action work, CancellationToken cancel) =>
        Task.Factory.StartNew(work, cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Deactivates the grain of a room that has fallen asleep. It may wake on another node.</summary>
    private Task CheckAsync() => worlds.IsRunning(World) ? Task.CompletedTask : LeaveAsync();

    /// <summary>
    /// The world is asleep, or belongs to another node now: the next request finds its new node. Restarting it here
    /// would take it from a node that may have it already. A stopping node names the successor, because the other nodes
    /// do not know yet that it would refuse the world.
    /// </summary>
    private async Task LeaveAsync()
    {
        if (!(worlds.IsStopping || _isRefused) || await NextNodeAsync() is not { } next)
        {
            DeactivateOnIdle();
            return;
        }

        RequestContext.Set(IPlacementDirector.PlacementHintKey, next);
        MigrateOnIdle();
    }

    /// <summary>Chooses among the other nodes, so that this node's worlds spread over them.</summary>
    private async Task<SiloAddress?> NextNodeAsync()
    {
        var active = membership
            .CurrentSnapshot.Members.Values.Where(member =>
                member.Status == SiloStatus.Active && !member.SiloAddress.Equals(here.SiloAddress)
            )
            .Select(member => member.SiloAddress)
            .Except(_passedBy);
        var others = await roster.ServingAsync(active);
        return others.Length == 0
            ? null
            : WorldPlacement.Choose(this.GetGrainId(), others, await directory.CountAsync());
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "world {World} is handed off to another node: {Why}")]
    private static partial void LogRefused(ILogger log, string world, string why);
}
