using Egregore.Modules;

namespace Egregore.Content.Sharing;

/// <summary>
/// A client's requests to the server's store. Own assets wait in an outbox until the server has them.
/// </summary>
internal sealed class ServerLink(IClientHost host)
{
    /// <summary>The assets in one request.</summary>
    public const int FetchMax = 16;

    private const int OutboxMax = 100;
    private const int RosterMs = 5_000;
    private const int RetryMs = 3_000;
    private const int SearchMs = 300;
    private const int SearchesMax = 4;

    private readonly List<(ContentId Id, Proposal Proposal)> _outbox = [];
    private readonly List<(string Text, string Kind)> _searches = [];
    private long _rosterDueMs;
    private long _uploadDueMs;
    private long _searchDueMs;

    public IEnumerable<Proposal> Outbox => _outbox.Select(one => one.Proposal);

    public bool IsFull => _outbox.Count >= OutboxMax;

    public bool IsPending(ContentId id) => _outbox.Exists(one => one.Id == id);

    public void Upload(Proposal signed)
    {
        var id = ContentId.Of(signed.Creation.Span);
        if (!IsPending(id))
            _outbox.Add((id, signed));
    }

    /// <summary>Takes an asset out of the outbox, and returns it if it was there.</summary>
    public Proposal? Settle(ContentId id)
    {
        var settled = _outbox.Find(one => one.Id == id);
        _outbox.Remove(settled);
        _uploadDueMs = 0;
        return settled.Proposal;
    }

    public void Search(string text, string kind)
    {
        if (!_searches.Contains((text, kind)))
            _searches.Add((text, kind));
        if (_searches.Count > SearchesMax)
            _searches.RemoveAt(0);
    }

    public void Fetch(IEnumerable<ulong> keys)
    {
        if (new Want { Creations = [.. keys.Take(FetchMax)] } is { Creations.IsEmpty: false } want)
            Send(Word.Want(want));
    }

    public bool Send(Word word) => host.SendToServer(word.Pack());

    /// <param name="rosterTime">Of the roster that the client has.</param>
    /// <param name="isVotedOn">Whether peers are still voting on an asset.</param>
    public void Tick(long rosterTime, Func<ContentId, bool> isVotedOn)
    {
        var nowMs = host.NowMs;
        if (nowMs >= _rosterDueMs)
        {
            _rosterDueMs =
                nowMs + (Send(Word.RosterQuery(new RosterQuery { Time = rosterTime })) ? RosterMs : SearchMs);
        }
        if (nowMs >= _uploadDueMs && _outbox is [var (id, proposal), ..] && !isVotedOn(id))
        {
            _uploadDueMs = nowMs + RetryMs;
            Send(Word.Proposal(proposal));
        }
        if (nowMs >= _searchDueMs && _searches is [var (text, kind), ..])
        {
            _searchDueMs = nowMs + SearchMs;
            if (Send(Word.StoreQuery(new StoreQuery { Text = text, Kind = kind })))
                _searches.RemoveAt(0);
        }
    }
}
