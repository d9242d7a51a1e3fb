namespace Egregore;

/// <summary>Who shares the rows of a table.</summary>
public enum Scope
{
    /// <summary>Each room, and the main world, has its own rows.</summary>
    Room,

    /// <summary>
    /// All rooms share the rows, and each row belongs to a player: its <c>[Owner]</c>, its key, or its first indexed
    /// <see cref="PeerId"/>. Pages receive the rows of the players in their room. The rows are exported and deleted
    /// with the player's account.
    /// </summary>
    Account,

    /// <summary>
    /// All rooms share the rows. Pages receive all of them, unless the table is private, owned or ranked.
    /// </summary>
    Game,
}
