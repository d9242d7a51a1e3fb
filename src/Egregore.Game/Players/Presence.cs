using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Stores who is a spectator, and who has dropped. Both are rows, so they survive restarts, and replays see them.
/// </summary>
internal static class Presence
{
    public const string DropName = "$drop";
    public const string ReturnName = "$return";

    public const string SpectatorsName = "kept_spectators";

    private const string SpectateName = "$spectate";
    private const string MarkName = "$mark_drop";

    public static void Register(WorldBuilder world, bool hasSpectators, Action<ReducerContext> onSpectatorJoin)
    {
        world.Table<KeptDrop, PeerId>("kept_drops", drop => IdOf(drop.Player)).Hidden();
        var spectators = world.Table<KeptSpectator, PeerId>(SpectatorsName, spectator => IdOf(spectator.Id));
        _ = hasSpectators ? spectators.WasPrivate() : spectators.Hidden();
        world.Lifecycle<KeptSpectator>(SpectateName, (ctx, spectator) =>
        {
            ctx.Db.Table(spectators).Put(spectator);
            onSpectatorJoin(ctx);
            return null;
        });
        world.Lifecycle(MarkName, ctx => Drops(ctx.Db).Put(new KeptDrop { Player = RefOf(ctx.Sender) }));
        world.Lifecycle(EngineNames.Forget, Forget);
    }

    public static Table<KeptSpectator, PeerId> Spectators(Database world) => world.Table<KeptSpectator, PeerId>();

    public static Table<KeptDrop, PeerId> Drops(Database world) => world.Table<KeptDrop, PeerId>();

    /// <summary>The call that opens a spectator's session.</summary>
    public static ReducerCall Spectate(PeerId peer, string name) =>
        new(
            SpectateName,
            new KeptSpectator
            {
                Player = peer.ToString(),
                Id = RefOf(peer),
                Name = name,
            }.ToArray()
        );

    public static void MarkDropped(Transactor transactor, PeerId player, bool isDropped, long nowMs) =>
        transactor.Run(new ReducerCall(isDropped ? MarkName : EngineNames.Forget, default), player, nowMs);

    /// <summary>Deletes the sender's rows.</summary>
    public static void Forget(ReducerContext ctx)
    {
        Spectators(ctx.Db).Delete(ctx.Sender);
        Drops(ctx.Db).Delete(ctx.Sender);
    }

    public static PeerId IdOf(PlayerRef player) => new(player.High, player.Low);

    public static PlayerRef RefOf(PeerId player) => new(player.High, player.Low);
}
