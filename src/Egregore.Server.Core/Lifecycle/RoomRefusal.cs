namespace Egregore.Server.Core.Lifecycle;

/// <summary>Why a request for a room was refused.</summary>
internal enum RoomRefusal : byte
{
    None,

    /// <summary>The game has no rooms.</summary>
    NotOffered,

    /// <summary>The name is not a valid room name.</summary>
    BadName,

    /// <summary>The name is one that only the server can create, and no such room exists.</summary>
    Unknown,

    /// <summary>It has no free seat.</summary>
    Full,

    /// <summary>The server has reached its limit of rooms, or the address its rate of new ones.</summary>
    TooMany,

    /// <summary>Another node runs it, or none does.</summary>
    Elsewhere,

    /// <summary>The address has tried too many wrong codes.</summary>
    RateLimited,

    /// <summary>Its journal cannot be opened.</summary>
    Unavailable,

    /// <summary>The name belongs to another region.</summary>
    OtherRegion,
}

internal static class RoomRefusals
{
    /// <summary>The reason, for a player or an operator. It is a clause, without a final period.</summary>
    public static string Describe(RoomRefusal refusal) =>
        refusal switch
        {
            RoomRefusal.BadName =>
                $"a room's name has 1 to {RoomNames.LengthMax} letters (a to z), digits and hyphens, and is not "
                    + "a reserved word such as con, nul or com1",
            RoomRefusal.NotOffered => "this game has no rooms",
            RoomRefusal.Unknown => "there is no such room (any more)",
            RoomRefusal.OtherRegion => "the room is in another region",
            RoomRefusal.Full => "the room has no free seat",
            RoomRefusal.RateLimited => "too many wrong room codes from this address; try again in a minute",
            RoomRefusal.Unavailable => "the room cannot be opened; the server's log says why",
            RoomRefusal.Elsewhere => "this world is restarting, or runs on another node; see /where",
            _ => "the server has reached its limit of rooms (RoomsMax), or this address has created too many "
                + "(RoomsPerAddressMax)",
        };
}
