using System.ComponentModel;
using Egregore.Modules;
using Egregore.World;

namespace Egregore;

/// <summary>
/// A part of a game's rules, with its own <see cref="TableAttribute">tables</see>,
/// <see cref="ReducerAttribute">reducers</see> and hooks. Derive a partial class from it, in the game's project or in a
/// class library, and list it in <see cref="Game.Systems"/>. A game and a module are systems too.
/// </summary>
/// <example>
/// <code>
/// public sealed partial class Scoring : GameSystem
/// {
///     [Table]
///     public partial record Score([Key] PeerId Player, int Points);
///
///     protected override void OnJoin(ReducerContext ctx) => Scores.Put(new Score(ctx.Sender, 0));
/// }
/// </code>
/// </example>
[Stateless]
public abstract partial class GameSystem
{
    /// <summary>Whether a peer is a spectator here. For reducers, queries and visibility methods.</summary>
    public static bool IsSpectator(PeerId peer) => Presence.Spectators(ReducerContext.Current.Db).Contains(peer);

    /// <summary>
    /// A player's display name, from <see cref="OnJoin"/> on; otherwise the start of its id. A former player keeps it
    /// while a row that others can see has its id, for up to 1,000 players. Players choose it, so it is untrusted text.
    /// If a shared table has a <see cref="PeerId"/>, reducers also get the names of players who are elsewhere.
    /// </summary>
    public static string NameOf(PeerId player) => StoredNames.NameOf(ReducerContext.Current.Db, player);

    /// <summary>
    /// Runs as a reducer once in the lifetime of a room or of the main world, before its first <see cref="OnJoin"/>,
    /// call or loop. <c>ctx.Sender</c> is the player who creates it, or no player if the server does. A rejection
    /// reaches the creator. After a restart, it <see cref="ReducerContext.IsRebuild">rebuilds</see> its non-durable
    /// rows.
    /// </summary>
    /// <remarks>
    /// To take options, a game declares a nested partial record, and <c>void OnCreate(ReducerContext ctx, Rules
    /// rules)</c> without <c>override</c>.
    /// </remarks>
    protected virtual void OnCreate(ReducerContext ctx) { }

    /// <summary>
    /// Runs as a reducer when a player joins; <c>ctx.Sender</c> is the player. A rejection refuses the player. After a
    /// page reload or a reconnect, <see cref="OnReturn"/> runs instead. After a restart, it
    /// <see cref="ReducerContext.IsRebuild">rebuilds</see> the non-durable rows of each player who still has a seat.
    /// </summary>
    /// <example><code>
    /// protected override void OnJoin(ReducerContext ctx) => ctx.Teleport(ctx.Sender, Position.At(20, 20));
    /// </code></example>
    protected virtual void OnJoin(ReducerContext ctx) { }

    /// <summary>
    /// Runs as a reducer when a player gives up its seat: at once if it leaves or is kicked, and otherwise when the
    /// grace period after <see cref="OnDrop"/> is over.
    /// </summary>
    protected virtual void OnLeave(ReducerContext ctx) { }

    /// <summary>
    /// Runs as a reducer once in each tick of the <see cref="Game.Motion"/>, after every player has taken its
    /// step. <c>ctx.PositionOf</c>, <c>ctx.State</c> and <c>ctx.Input</c> show all players at that tick, so a hit box
    /// that lasts two ticks is tested exactly twice. It has no sender. With <see cref="Netcode.Rollback"/>, clients
    /// run it too.
    /// </summary>
    protected virtual void OnTick(ReducerContext ctx) { }

    /// <summary>
    /// Runs as a reducer on the server when a player has entered one of the <see cref="Game.Areas"/>, or has joined
    /// inside it. <c>ctx.Sender</c> is the player. Crossings run in the order in which they happened; see
    /// <see cref="ReducerContext.CrossedAtMs"/> for their exact times.
    /// </summary>
    protected virtual void OnEnter(ReducerContext ctx, Area area) { }

    /// <summary>
    /// Runs as a reducer on the server when a player has moved out of one of the <see cref="Game.Areas"/>. It does not
    /// run for a player who leaves the game.
    /// </summary>
    protected virtual void OnExit(ReducerContext ctx, Area area) { }

    /// <summary>
    /// Runs as a reducer within two seconds after the anti-cheat has sanctioned a player, and when a sanctioned player
    /// joins. <c>ctx.Sender</c> is the player. Use <c>ctx.Kick</c> or <c>ctx.Ban</c> to go further than the engine.
    /// </summary>
    protected virtual void OnSanction(ReducerContext ctx, Sanction sanction) { }

    /// <summary>
    /// Runs as a reducer when a player's connection is lost: by a page reload, a closed tab, a network failure or a
    /// server restart. Either <see cref="OnReturn"/> follows, or <see cref="OnLeave"/> after the
    /// <see cref="Game.GraceSeconds">grace period</see>.
    /// </summary>
    protected virtual void OnDrop(ReducerContext ctx) { }

    /// <summary>Runs as a reducer when a dropped player has reconnected within the grace period.</summary>
    protected virtual void OnReturn(ReducerContext ctx) { }

    /// <summary>
    /// Runs as a reducer in place of <see cref="OnJoin"/> for a spectator. A rejection refuses the spectator.
    /// </summary>
    protected virtual void OnSpectatorJoin(ReducerContext ctx) { }

    /// <summary>Runs as a reducer when a spectator leaves or loses its connection. There is no grace period.</summary>
    protected virtual void OnSpectatorLeave(ReducerContext ctx) { }

    /// <summary>
    /// Runs as a reducer for each chat message; <c>ctx.Sender</c> is its author. Returns the text that everybody
    /// receives, at most 1,024 bytes, or null to drop the message silently. A rejection drops it and tells the author.
    /// </summary>
    /// <remarks>A game that overrides it has no chat while the server is down.</remarks>
    protected virtual string? OnChat(ReducerContext ctx, string text) => text;

    /// <summary>
    /// Runs as a reducer in a match when a player has not taken its reserved seat within the server's
    /// 20 seconds. The seat is free again, except in a rated match, which that player forfeits.
    /// </summary>
    protected virtual void OnNoShow(ReducerContext ctx, PeerId player) { }

    /// <summary>
    /// Runs as a reducer, exactly once, after a <see cref="RatedMatches">rated match</see> has ended. Store the ratings
    /// here. The room stays open until its players leave.
    /// </summary>
    protected virtual void OnMatchEnd(ReducerContext ctx, MatchOutcome outcome) { }

    /// <summary>
    /// Runs as a reducer, exactly once, before a room is deleted: after its players have left, and its pending calls
    /// and effects have run. Return or pay the stakes that are still in its rows here. It has no sender. If it fails,
    /// the room stays, the console shows it, and the server tries again. The main world never ends.
    /// </summary>
    /// <example><code>
    /// protected override void OnRoomEnd(ReducerContext ctx, RoomEnd end)
    /// {
    ///     foreach (var call in end.Calls)
    ///         call.Run(ctx);
    /// }
    /// </code></example>
    protected virtual void OnRoomEnd(ReducerContext ctx, RoomEnd end) { }

    /// <summary>
    /// Runs as a reducer when a room starts from a save, before anybody joins. The saved rows are already loaded,
    /// <c>OnCreate</c> has only <see cref="ReducerContext.IsRebuild">rebuilt</see> the others, and timers keep
    /// their remaining time. <c>ctx.Sender</c> is the player who loads it, or no player for an operator. A rejection
    /// refuses the load. The room can change shared rows only after <see cref="Saves.AllowSharedChanges"/>.
    /// </summary>
    protected virtual void OnLoad(ReducerContext ctx, SavedRoom save) { }

    /// <summary>
    /// Runs as a reducer when a world that had players opens again after a restart, a failover or a deploy. Timers
    /// that were due within ten minutes of the outage's start have been postponed by its length, and later ones enough
    /// to stay behind them, except in a game with zones. Use it to postpone the deadlines in your rows as well.
    /// </summary>
    /// <param name="ctx">The reducer's context. It has no sender.</param>
    /// <param name="durationMs">The outage's length in milliseconds. After a crash, it is up to 20 s too long.</param>
    protected virtual void OnOutage(ReducerContext ctx, long durationMs) { }

    /// <summary>Registers tables and reducers. The source generator writes it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected virtual void Register(WorldBuilder world) { }

    /// <summary>Registers its declarations under its name, which errors show.</summary>
    internal virtual void Declare(WorldBuilder world)
    {
        world.Owner = $"the system {GetType().Name}";
        Register(world);
    }
}
