namespace Egregore;

// Saved rooms.
public abstract partial class Game
{
    private bool? _handlesOutage;

    /// <summary>
    /// How many slots each player has for <see cref="Saves.Save"/>, 0 to 100. A game with zones cannot have slots.
    /// Default 0.
    /// </summary>
    public virtual int SaveSlots => 0;

    /// <summary>
    /// The largest room that fits into a slot, 16,384 to 16,777,216 bytes. All slots together are limited by the
    /// server's option <c>Shared:SavesMiBMax</c>. Default 262,144.
    /// </summary>
    public virtual int SaveBytesMax => 256 << 10;

    /// <summary>
    /// Whether players may download their slots as files, and start rooms from such files. A file is encrypted and
    /// authenticated with the server's key, so players can pass it on, but not read or change it. Default false.
    /// </summary>
    public virtual bool AllowsSaveFiles => false;

    /// <summary>
    /// Runs as a reducer in place of <c>OnCreate</c> when a room starts from a save, before anybody joins. The saved
    /// rows are already loaded, and scheduled calls keep their remaining time. <c>ctx.Sender</c> is the player who
    /// loads it, or no player for an operator. A rejection refuses the load. The room can change shared rows only after
    /// <see cref="Saves.AllowSharedChanges"/>.
    /// </summary>
    protected virtual void OnLoad(ReducerContext ctx, SavedRoom save) { }

    /// <summary>
    /// Runs as a reducer when a world that had players opens again after a restart, a failover or a deploy. Scheduled
    /// calls that were due within ten minutes of the outage's start have been postponed by its length, except in a game
    /// with zones. Use it to postpone the deadlines in your rows as well.
    /// </summary>
    /// <param name="ctx">The reducer's context. It has no sender.</param>
    /// <param name="durationMs">The outage's length in milliseconds. After a crash, it is up to 20 s too long.</param>
    protected virtual void OnOutage(ReducerContext ctx, long durationMs) { }

    internal bool HandlesOutage => _handlesOutage ??= IsOverridden((Action<ReducerContext, long>)OnOutage);
}
