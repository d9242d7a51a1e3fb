namespace Egregore.Modules;

/// <summary>The part of a <see cref="Module"/> that runs with one world on the server.</summary>
/// <remarks>
/// All members are called on the world's thread, between transactions, and must not block: other worlds share that
/// thread. Times are the server's clock, in milliseconds since the Unix epoch. An exception from any member is logged,
/// and the world and the module keep running. One from <see cref="Receive"/> also disconnects the sender. Nothing is
/// rolled back: the module's fields and its completed reducer calls stay as they are.
/// </remarks>
public abstract class WorldModule
{
    /// <summary>
    /// Whether <see cref="Tick"/> has nothing to do. A world whose modules are all idle may skip ticks. Default true.
    /// </summary>
    public virtual bool IsIdle => true;

    /// <summary>
    /// Handles results from other threads. Called before each tick, and after <see cref="IWorldModuleContext.Wake"/>.
    /// </summary>
    public virtual void Poll(long nowMs) { }

    /// <summary>Called once for each tick of the world, after its scheduled reducers.</summary>
    public virtual void Tick(long nowMs) { }

    /// <summary>
    /// Called before transactions are written to the journal. Calls that it makes are written with them, so a crash
    /// cannot separate a change of rows from the module's reaction to it.
    /// </summary>
    public virtual void BeforeCommit(long nowMs) { }

    /// <summary>Handles a message from a player. Messages share the player's rate limit with reducer calls.</summary>
    /// <param name="player">The authenticated sender.</param>
    /// <param name="message">Untrusted bytes, valid until the method returns.</param>
    /// <param name="nowMs">The current time.</param>
    public virtual void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs) { }

    /// <summary>
    /// Handles a message of <see cref="IWorldModuleContext.SendToZones"/>. Its zone may run another version.
    /// </summary>
    /// <param name="message">Valid until the method returns.</param>
    /// <param name="nowMs">The current time.</param>
    public virtual void ReceiveFromZone(ReadOnlySpan<byte> message, long nowMs) { }

    /// <summary>A player has connected: it has joined, resumed its session, or come from another zone.</summary>
    public virtual void PlayerJoined(PeerId player) { }

    /// <summary>A player's connection has ended. The player may still resume its session.</summary>
    public virtual void PlayerLeft(PeerId player) { }

    /// <summary>
    /// Returns metrics for the console, as an object that serializes to JSON, or null. Called at most once a second,
    /// and only while the console shows it. Every API key with the role auditor can read it. The object is serialized
    /// at once, on the world's thread. If that or this method throws, the report is left out.
    /// </summary>
    public virtual object? Report(long nowMs) => null;

    /// <summary>The world has stopped, or its room has gone to sleep. This is the last call.</summary>
    public virtual void Stop() { }
}
