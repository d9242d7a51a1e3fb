using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Modules;

/// <summary>A world on the server, as one <see cref="WorldModule"/> sees it.</summary>
/// <remarks>Use it on the world's thread only, except for <see cref="Wake"/>.</remarks>
public interface IWorldModuleContext
{
    /// <summary>The name of the world, the room or the zone. The name of a private room is its secret code.</summary>
    string Name { get; }

    /// <summary>The world's tables and transactions.</summary>
    Transactor Transactor { get; }

    /// <summary>The host's services, including those that the module's server part has registered.</summary>
    IServiceProvider Services { get; }

    /// <summary>Signs for the server, and verifies players' signatures.</summary>
    IServerKey ServerKey { get; }

    /// <summary>The players who are connected now.</summary>
    IEnumerable<PeerId> Players { get; }

    /// <summary>Whether the world is about to stop, so that this is the last chance to store something.</summary>
    bool IsStopping { get; }

    /// <summary>Whether the world sheds load. A module should refuse optional work meanwhile.</summary>
    bool IsOverloaded { get; }

    /// <summary>
    /// Whether the world runs on a player's device. It then has only the services that a
    /// <see cref="DeviceServiceAttribute"/> names, and usually stops without warning.
    /// </summary>
    bool IsHostedByPlayer { get; }

    /// <summary>
    /// Runs a reducer as the server, so <c>ctx.Sender</c> is no player. It runs at once, unless it has to wait for
    /// shared rows. A module's calls keep their order.
    /// </summary>
    /// <param name="call">The reducer and its arguments.</param>
    /// <param name="done">
    /// Gets the return value, or why the call was refused. Its rows are visible by then, and durable soon.
    /// </param>
    void Call(ReducerCall call, Action<CallOutcome>? done = null);

    /// <summary>
    /// Runs a function of the game that reads this world's tables by their names, as <c>Game.Visibility</c> does. It
    /// has the step budget of a reducer, and cannot write. Its exceptions reach the caller.
    /// </summary>
    T Read<T>(Func<T> read);

    /// <summary>Runs a short function on game-scoped tables, between transactions.</summary>
    /// <param name="read">Must write nothing. It may return rows, but not tables or lazy queries.</param>
    /// <exception cref="InvalidOperationException">
    /// It reads a table whose rows load on demand: one that is account-scoped, owned or ranked. Use a reducer.
    /// </exception>
    T ReadShared<T>(Func<Database, T> read);

    /// <summary>Sends a message to this module on a player's client, reliably and in order.</summary>
    /// <param name="player">The receiver.</param>
    /// <param name="message">At most 60,000 bytes.</param>
    /// <returns>False if the player is not connected, or was disconnected because its send queue is full.</returns>
    /// <exception cref="ArgumentException">The message is too long.</exception>
    bool Send(PeerId player, ReadOnlySpan<byte> message);

    /// <summary>
    /// Sends a message to <see cref="WorldModule.ReceiveFromZone"/> of this module in the other zones that have players
    /// near a player of this one. It may be lost, and may reach further zones. Without zones, it does nothing.
    /// </summary>
    /// <param name="player">A player of this zone.</param>
    /// <param name="distance">In units. It counts only as far as players see across a border.</param>
    /// <param name="message">At most 60,000 bytes.</param>
    /// <exception cref="ArgumentException">The message is too long.</exception>
    void SendToZones(PeerId player, double distance, ReadOnlySpan<byte> message);

    /// <summary>The message for a player that the game or an operator has muted; null if it is not muted.</summary>
    string? FindMute(PeerId player);

    /// <summary>
    /// Whether the game has fog of war, and the viewer's client is not sent the target now. A module must not reveal
    /// such a player. The target may be in a neighbouring zone.
    /// </summary>
    bool IsHidden(PeerId viewer, PeerId target);

    /// <summary>
    /// The STUN and TURN servers for WebRTC connections that a module opens on a player's client, with a login that
    /// lasts an hour. <c>RelayOnly</c> is set while others must not learn the player's address: in a rated match,
    /// among strangers without its consent, or because the game or the operator says so.
    /// </summary>
    IceServers IceServersOf(PeerId player);

    /// <summary>The id of the key that a player has logged in with. Without accounts, it is the player's id.</summary>
    PeerId DeviceOf(PeerId player);

    /// <summary>The bytes in a player's send queue, for backpressure; 0 if the player is not connected.</summary>
    int BytesQueued(PeerId player);

    /// <summary>
    /// Takes one of the 100 shared rows a day that a player's address may add, in all worlds of this server together.
    /// Keys are free, so ask before you store something for a player without a history. False if none is left, if the
    /// player is not here, or if the game has no shared tables.
    /// </summary>
    bool TryChargeAddress(PeerId player);

    /// <summary>A player's last validated motion state; empty if there is none.</summary>
    ReadOnlySpan<byte> MotionState(PeerId player);

    /// <summary>
    /// Puts a bot into the world: in a motion state, or if that is empty at a position, or else where the motion spawns
    /// players. It is neither stored nor announced to the game; see <see cref="BotRules"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The world has <see cref="Module.BotsMax"/> bots.</exception>
    IBot AddBot(PeerId id, string name, Position? at, ReadOnlySpan<byte> state);

    /// <summary>
    /// A random number that no client can predict. In a <c>TestWorld</c>, it is derived from the seed.
    /// </summary>
    ulong NextRandom();

    /// <summary>Logs an exception that the module has caught in an activity, at a limited rate.</summary>
    void LogFailure(string activity, Exception exception);

    /// <summary>Asks for a call of <see cref="WorldModule.Poll"/> soon. It may be called from any thread.</summary>
    void Wake();
}
