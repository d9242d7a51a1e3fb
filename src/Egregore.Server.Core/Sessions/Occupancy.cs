using Egregore.Server.Core.Routing;

namespace Egregore.Server.Core.Sessions;

/// <summary>A snapshot of a room's seats.</summary>
/// <param name="Players">Players who have a seat, connected or not.</param>
/// <param name="Addresses">The address of each player; empty where it is not known.</param>
/// <param name="Members">The only players that a locked room admits; null: the room is open.</param>
internal sealed record Occupancy(PeerId[] Players, string[] Addresses, PeerId[]? Members)
{
    /// <summary>Seats that a room's first address can always take, so that a LAN party fills a small room.</summary>
    private const int SeatsAlwaysGranted = 16;

    public int Spectators { get; init; }

    /// <summary>The seats that a newcomer may take from absent players, as indexes, in that order.</summary>
    public int[] Spare { get; init; } = [];

    /// <summary>How many more seats are held for matched players who have not joined yet.</summary>
    public int Reserved { get; init; }

    /// <summary>Null unless it is a match that accepts waiting players now.</summary>
    public MatchVacancy? Vacancy { get; init; }

    public bool IsLocked => Members is not null;

    /// <summary>The game's fields for the room list: empty if it has none, null if the room is not listed.</summary>
    public byte[]? Listing { get; init; }

    public bool IsClosedTo(PeerId player) => Members?.Contains(player) == false;

    public bool Admits(PeerId player, string address, int playersMax) =>
        Players.Contains(player)
        || ((Players.Length < playersMax || Displaceable(address) is not null) && !IsClosedTo(player));

    public int SeatsOf(string address) => Addresses.Count(AddressPrefix.SiteOf(address).Contains);

    /// <summary>An absent player whose address would still have as many seats as the newcomer's; null: none.</summary>
    public PeerId? Displaceable(string address)
    {
        var own = SeatsOf(address);
        foreach (var seat in Spare)
        {
            if (SeatsOf(Addresses[seat]) > own + 1)
                return Players[seat];
        }

        return null;
    }

    /// <summary>Whether an address that has <paramref name="own"/> seats may take one of the free ones.</summary>
    public static bool IsWithinShare(int own, int free, bool isVisitor, AuthorityOptions options) =>
        own
        < (
            options.ConnectionsPerAddressMax > 0
                ? options.ConnectionsPerAddressMax
                : Math.Max(free, isVisitor ? AddressSlots.AlwaysGranted : SeatsAlwaysGranted)
        );
}
