using Egregore.Content.Contests;
using Egregore.Modules;

namespace Egregore.Content.Sharing.Node;

/// <summary>Creates a client's parts of the sharing protocol, and routes their messages.</summary>
internal sealed class SharingNode
{
    private readonly Presence _presence;
    private readonly LibrarySync _sync;

    public SharingNode(IClientModuleContext host, ContentCatalog catalog)
    {
        var options = catalog.Options;
        var networks = new SubNetworks(catalog);
        Rules = new(host, catalog);
        Roster = new(host);
        Contests = new(host, catalog);
        var beacon = new Beacon
        {
            Kinds = networks.Joined,
            Breadth = (byte)options.Breadth,
            Abstains = !Rules.CanValidate,
        };
        _presence = new(host, Roster, beacon);
        Archive = new(host.Self, options.Breadth, Roster, _presence, networks);
        Library = new(host.Self, options.LibraryMax, Roster, networks, Archive);
        var electorate = new Electorate(host, Roster, _presence, networks, Library, Rules.CanValidate);
        Voting = new(host, Roster, networks, Rules, Library, electorate);
        Appeals = new(host, Library, electorate, Voting);
        PendingShares = new(host, Roster, Rules, Library, electorate, Voting);
        Certificates = new(host, Roster, _presence, Rules, Library, electorate);
        Ratings = new(host, Roster, Library);
        HashTable = new(host, Roster, _presence, beacon, Library, Archive, Certificates);
        _sync = new(host, Roster, _presence, networks.Joined, Library);
        Library.Changed += _ => _sync.OnLibraryChanged();
        Roster.Changed += _ => Contests.Book.Voters = Roster.Voters;
    }

    public ClientRules Rules { get; }
    public RosterSync Roster { get; }
    public Archive Archive { get; }
    public Library Library { get; }
    public Voting Voting { get; }
    public Appeals Appeals { get; }
    public PendingShares PendingShares { get; }
    public CertificateQueue Certificates { get; }
    public RatingSync Ratings { get; }
    public HashTable HashTable { get; }
    public ContestClient Contests { get; }

    public void Tick()
    {
        Roster.Tick();
        Contests.Tick();
        _presence.Tick();
        _sync.Tick();
        Certificates.Tick();
        Ratings.Tick();
        HashTable.Tick();
        Voting.Tick();
        PendingShares.Tick();
    }

    /// <summary>Returns whether to forward a gossiped message.</summary>
    public bool Receive(PeerId from, object message, bool isDirect)
    {
        _presence.Touch(from);
        return (message, isDirect) switch
        {
            (Proposal proposal, false) => Voting.Receive(from, proposal),
            (Ballot ballot, false) => Voting.Receive(from, ballot),
            (AssetRating rating, false) => Ratings.Receive(from, rating),
            (Summary summary, true) => _sync.Receive(from, summary),
            (Fetch fetch, true) => _sync.Receive(from, fetch),
            (Certificate certificate, true) => Certificates.TryEnqueue(from.High, certificate),
            (Ratings ratings, true) => Ratings.Receive(ratings),
            (Roster roster, true) => Roster.Receive(from, roster),
            (Beacon beacon, _) => _presence.Receive(from, beacon, isDirect),
            (ContestSync sync, _) => Contests.Receive(from, sync, isDirect),
            _ => false,
        };
    }
}
