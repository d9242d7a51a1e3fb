using Egregore.Content.Sharing;
using Egregore.Content.Sharing.Node;
using Egregore.Content.Studio;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content;

/// <summary>
/// The client part of the content module. It connects the sharing protocol to the studio's page and to the client's
/// storage. See docs/concepts/sharing.md.
/// </summary>
public sealed class ContentClient : ClientModule
{
    private const int SaveMs = 5_000;

    // Twice the size limit of the library, and of each share of the hash table.
    private const int SavedBytesMax = 16 << 20;
    private const int SavedBytesPerShare = 8 << 20;

    private readonly ContentCatalog _catalog;
    private DraftGenerator _drafts = null!;
    private StudioApi _studio = null!;
    private bool _isChanged;
    private long _saveDueMs;

    /// <summary>Creates a client for the standard kinds.</summary>
    /// <param name="options">Null for the defaults.</param>
    public ContentClient(ContentOptions? options = null)
        : this(new ContentCatalog(StandardContent.All, (options ?? new()).Validated())) { }

    internal ContentClient(ContentCatalog catalog) => _catalog = catalog;

    /// <summary>Raised when an asset enters the library.</summary>
    public event Action<Asset>? Accepted;

    /// <summary>The number of assets in the library.</summary>
    public int Count => Node.Library.Entries.Count(entry => !entry.IsRemoved);

    internal SharingNode Node { get; private set; } = null!;

    /// <summary>Whether an asset is in the library.</summary>
    public bool Has(ContentId id) => Node.Library.Find(id) is { IsRemoved: false };

    /// <summary>Proposes an asset. Returns null, or a sentence that says why it cannot be shared.</summary>
    public string? Share(ReadOnlyMemory<byte> asset) => Node.PendingShares.Share(asset);

    /// <summary>Searches the peers for an asset, which then enters the library.</summary>
    public void Search(ContentId id) => Node.HashTable.Find(id);

    /// <summary>Searches the peers for the assets that have all these words in their names or tags.</summary>
    public void Search(string words) => Node.HashTable.Find(words);

    /// <inheritdoc/>
    public override void Start(IClientModuleContext context)
    {
        base.Start(context);
        Node = new(context, _catalog);
        _drafts = new(context, Node);
        _studio = new(context, Node, _drafts);
        Node.Library.Added += entry => Accepted?.Invoke(entry.Asset);
        Node.Library.Changed += _ => _isChanged = true;
        Node.Roster.Changed += previous => _isChanged |= previous.Time != Node.Roster.Voters.Time;
        Node.Contests.Changed += () => _isChanged = true;
        // The player's own changes are saved at once, since the page may close next.
        Node.PendingShares.Added += _ => Save();
        Node.Ratings.Published += Save;
        _drafts.ProfileChanged += Save;
    }

    /// <inheritdoc/>
    public override void Tick()
    {
        Node.Tick();
        _studio.Tick();
        if (_isChanged && Context.NowMs >= _saveDueMs)
            Save();
    }

    /// <inheritdoc/>
    public override byte[] HandleRequest(ReadOnlySpan<byte> request) => _studio.Handle(request).ToArray();

    /// <inheritdoc/>
    public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect) =>
        Signed.Unpack(message) is { } body && Node.Receive(from, body, isDirect);

    /// <inheritdoc/>
    public override void ReceiveRouted(PeerId from, ReadOnlySpan<byte> message)
    {
        var body = Signed.Unpack(message);
        if (body is Lookup lookup)
            Node.HashTable.Receive(from, lookup);
        else if (body is LookupResult result)
            Node.HashTable.Receive(result);
    }

    /// <inheritdoc/>
    public override void ReceiveFromServer(ReadOnlySpan<byte> message)
    {
        switch (Signed.Unpack(message))
        {
            case Roster roster:
                Node.Roster.ReceiveFromServer(roster);
                break;
            // While peers are voting on the player's asset, wait for their certificate.
            case Certificate certificate
                when !Node.PendingShares.IsInVote(TrustedBytes.Read<Proposal>(certificate.Proposal).AssetId()):
                Node.Certificates.ApplyTrusted(certificate);
                break;
            case Ratings ratings:
                Node.Ratings.Receive(ratings);
                break;
            case StoreQuery found:
                _studio.Fetch(found.Keys.Where(key => !Node.Library.WasEvicted(key)));
                break;
            case Receipt { AssetId.IsEmpty: true } refusal:
                _studio.Notify(refusal.Problem);
                break;
            case Receipt receipt when Node.PendingShares.Remove(ContentId.Read(receipt.AssetId.Span)) is { } proposal:
                Save();
                _studio.OnReceipt(proposal, receipt.Problem);
                break;
            case ContestSync sync:
                Node.Contests.ReceiveFromServer(sync);
                break;
        }
    }

    /// <summary>Loads the saved state. It checks everything again, except for signatures.</summary>
    public override void Restore(ReadOnlySpan<byte> state)
    {
        if (
            state.Length > SavedBytesMax + (SavedBytesPerShare * _catalog.Options.Breadth)
            || SavedState.TryRead(state, VerifyLimits.OfSize(state.Length), out var saved) != VerifyError.None
        )
        {
            _studio.Notify("The library that this browser stored is damaged. Other players will send it again.");
            return;
        }

        Node.Roster.Restore(saved!.Roster);
        foreach (var record in saved.Contests)
            Node.Contests.Book.Add(record);
        foreach (var proposal in saved.Outbox)
            Node.PendingShares.Restore(proposal);
        Node.Library.Load(() => Array.ForEach([.. saved.Assets], Restore));
        _drafts.Restore(saved);
        // A roster that arrived first was saved with an empty library.
        _isChanged = Node.Roster.IsFromServer;
    }

    private void Restore(SavedAsset saved)
    {
        if (
            Certificate.TryRead(saved.Certificate.Span, out var certificate) == VerifyError.None
            && Node.Certificates.ApplyTrusted(certificate!) is { } entry
        )
        {
            foreach (var rating in saved.Ratings)
                Node.Ratings.Add(entry, rating);
        }
    }

    private void Save()
    {
        _isChanged = false;
        _saveDueMs = Context.NowMs + SaveMs;
        var assets =
            from entry in Node.Library.Held
            from round in entry.Decisions
            let own = entry.OwnRating is { Signature.IsEmpty: false } rating ? new[] { rating } : []
            select new SavedAsset
            {
                Certificate = round.Certificate.ToArray(),
                Ratings = round.IsAppeal ? [] : [.. entry.Ratings, .. own.Where(one => !entry.Ratings.Contains(one))],
            };
        var state = new SavedState
        {
            Assets = [.. assets],
            Memories = _drafts.Memories.Export(),
            Profile = _drafts.Preferences.Export(Context.Self),
            Roster = Node.Roster.Voters.Roster,
            Contests = [.. Node.Contests.Book.Records],
            Outbox = [.. Node.PendingShares.Proposals],
        };
        Context.Save(state.ToArray());
    }
}
