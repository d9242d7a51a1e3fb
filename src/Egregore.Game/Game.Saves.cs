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
    /// The largest room that fits into a slot, 16,384 to 16,777,216 bytes. The server can limit all slots
    /// together with <c>Shared:SavesMiBMax</c>. Default 262,144.
    /// </summary>
    public virtual int SaveBytesMax => 256 << 10;

    /// <summary>
    /// Whether players may download their slots as files, and start rooms from such files. A file is encrypted and
    /// authenticated with the server's key, so players can pass it on, but not read or change it. Default false.
    /// </summary>
    public virtual bool AllowsSaveFiles => false;

    /// <summary>The player whose device hosts this world, and has the only slots; null on a server.</summary>
    internal PeerId? HostingPlayer { get; set; }

    internal bool HandlesOutage => _handlesOutage ??= Hooks.HandlesOutage;
}
