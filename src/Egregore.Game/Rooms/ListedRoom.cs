using Egregore.Protocol;

namespace Egregore;

/// <summary>A public room that has players.</summary>
/// <param name="Room">The name by which players join it.</param>
/// <param name="Players">The number of occupied seats, including those of dropped players.</param>
/// <param name="PlayersMax">The number of seats.</param>
/// <param name="Spectators">The number of spectators.</param>
/// <param name="SpectatorsMax">The maximum number of spectators.</param>
/// <param name="IsLocked">Whether it refuses new players.</param>
public record ListedRoom(string Room, int Players, int PlayersMax, int Spectators, int SpectatorsMax, bool IsLocked)
{
    /// <summary>Adds the game's own fields.</summary>
    /// <exception cref="InvalidOperationException">The bytes are not such a record.</exception>
    internal ListedRoom<TListing> With<TListing>(byte[]? listing)
        where TListing : class, IFlatTable<TListing> =>
        TListing.TryRead(listing, out var value) == VerifyError.None
            ? new ListedRoom<TListing>(this, value!)
            : throw new InvalidOperationException(
                $"The room {Room} has no {typeof(TListing).Name}: return it from a [RoomListing] method."
            );
}

/// <summary>A public room with the game's own fields.</summary>
/// <typeparam name="TListing">
/// What the game's <see cref="RoomListingAttribute">listing method</see> returns.
/// </typeparam>
public sealed record ListedRoom<TListing> : ListedRoom
{
    internal ListedRoom(ListedRoom room, TListing listing)
        : base(room) => Listing = listing;

    /// <summary>The game's description of the room. Its strings may have been written by players.</summary>
    public TListing Listing { get; }
}
