namespace Egregore.Server.Rooms;

/// <summary>
/// The retention class of a sleeping room, which decides how long it is stored. The numbers are stored.
/// </summary>
public enum Retention : short
{
    /// <summary>Players have only joined it, and only when it was new.</summary>
    Unplayed = 0,

    /// <summary>Players have used it.</summary>
    Played = 1,

    /// <summary>The game has marked it, or the server's own code has created it.</summary>
    Kept = 2,
}
