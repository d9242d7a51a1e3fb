using Egregore.Content.Contests;
using Egregore.Content.Sharing;
using Egregore.Modules;
using Egregore.Wire;

namespace Egregore.Content.Store;

/// <summary>
/// The server's part in one world: it certifies and serves assets, signs the roster, and keeps contests.
/// </summary>
internal sealed class ContentWorld(IWorldHost world, ContentCatalog catalog) : WorldModule
{
    // In tokens. A request that costs more than its sender has is dropped, and clients repeat what matters.
    private const int ReadCost = 1;
    private const int WriteCost = 5;
    private const int PlayerTokensPerSecond = 10;
    private const int NewcomersTokensPerSecond = 200;
    private const int BurstSeconds = 10;

    private const int PlayersMax = 4_096;
    private const int QueuedBytesMax = 64 * 1024;
    private const int NewcomersRatingsMax = 10;
    private const int SupersededMax = 256;

    private readonly IServerKey _key = (IServerKey)world;
    private readonly AssetStore _store = new(world, catalog.Options);
    private readonly ContestBook _contests = new(catalog);
    private readonly Latest<PeerId, TokenBucket> _allowances = new(PlayersMax);
    private TokenBucket _newcomers = new(NewcomersTokensPerSecond, BurstSeconds * NewcomersTokensPerSecond, 0);
    private HashSet<ulong> _storedRecords = [];
    private int _submitted;
    private int _rejected;

    private Voters Voters => _contests.Voters;

    public override object Report(long nowMs) => _store.Count(_submitted, _rejected);

    public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
    {
        if (Letter.TryRead(message, out var letter) != VerifyError.None)
            return;
        RefreshRoster();
        switch (letter!.Word.Value)
        {
            // Newcomers must not be able to keep takedowns from each other.
            case RosterQuery query when query.Time != Voters.Time && TryChargeAlone(player, WriteCost, nowMs):
                Send(player, Word.Roster(Voters.Roster));
                break;
            case StoreQuery query when TryCharge(player, ReadCost, nowMs):
                Send(player, Word.StoreQuery(new StoreQuery { Keys = _store.Search(query, Voters) }));
                break;
            case Want want:
                foreach (
                    var key in want
                        .Creations.Take(ServerLink.FetchMax)
                        .TakeWhile(_ => TryCharge(player, ReadCost, nowMs))
                )
                {
                    SendAsset(player, key);
                }
                break;
            case Proposal proposal when TryCharge(player, WriteCost, nowMs):
                Certify(player, proposal);
                break;
            case Review review when TryCharge(player, WriteCost, nowMs):
                Rate(player, review, nowMs);
                break;
            case Complaint complaint when TryChargeAlone(player, WriteCost, nowMs):
                if (AddReport(player, complaint, nowMs) is { } problem)
                    Send(player, Word.Receipt(new Receipt { Problem = $"Your report was not filed. {problem}" }));
                break;
            case ContestSync sync when TryCharge(player, ReadCost, nowMs):
                Synchronize(player, sync, nowMs);
                break;
        }
    }

    /// <summary>Returns why the report is not in the operator's queue, or null.</summary>
    private string? AddReport(PeerId player, Complaint complaint, long nowMs)
    {
        const string Busy = "The server is busy. Try again later.";
        if (
            complaint
            is not { Creation.Length: ContentId.SizeBytes, Reason.Length: > 0 and <= ContentTexts.LineLengthMax }
        )
        {
            return "It is malformed.";
        }
        var key = ContentId.Read(complaint.Creation.Span).A;
        if (_store.CheckReport(key, player, Voters) is { } problem)
            return problem;
        if (!Voters.Has(player) && !_newcomers.TryTake(WriteCost, nowMs))
            return Busy;
        var outcome = world.Call(ContentModule.Calls.AddAssetReport(key, player, complaint.Reason));
        return outcome.Code == RefusalCode.None ? null : Busy;
    }

    private void RefreshRoster()
    {
        if (_store.Revision == Voters.Time)
            return;
        var roster = _store.ReadRoster() with { PublicKey = _key.PublicKey };
        _contests.Voters = new Voters(roster with { Signature = _key.Sign(Signed.Bytes(roster)) });
    }

    private void Certify(PeerId player, Proposal sent)
    {
        var id = ContentId.Of(sent.Creation.Span);
        var problem = IsSignedBy(player, sent.PublicKey, sent.Signature, Signed.Asset(id))
            ? null
            : "Its signature is not yours.";
        var stored = _store.Find(id.A);
        if (problem is null && stored is null && (problem = _store.CheckRoom(player, Voters)) is null)
        {
            var proposal = new Proposal
            {
                Creation = sent.Creation,
                Author = (Member)player,
                PublicKey = sent.PublicKey,
                Signature = sent.Signature,
            };
            var outcome = world.Call(ContentModule.Calls.AddSignedAsset(proposal.ToArray()));
            // Without a receipt, the client sends it again.
            if (outcome.Code == RefusalCode.StorageUnavailable)
                return;
            problem = outcome.Code == RefusalCode.None ? null : outcome.Text;
        }

        // A client sends an asset both before and after its peers have voted.
        _submitted += stored is null || problem is not null ? 1 : 0;
        if (problem is null)
            SendAsset(player, id.A);
        else
            _rejected++;
        if (stored is not null && stored.Author != player)
            problem ??= "Somebody else has shared the same asset first.";
        Send(player, Word.Receipt(new Receipt { Creation = id.ToArray(), Problem = problem ?? "" }));
    }

    /// <summary>Sends a certificate whose only elector is the server, and the asset's ratings.</summary>
    private void SendAsset(PeerId player, ulong key)
    {
        if (_store.Find(key) is not { } asset)
            return;
        var server = (Member)PeerId.FromPublicKey(_key.PublicKey.Span);
        var proposal = ContentRules.Read<Proposal>(asset.Proposal) with
        {
            Time = asset.AtMs,
            Electors = [new(server, 1)],
        };
        if (asset.Author == default)
        {
            proposal = proposal with
            {
                Author = server,
                PublicKey = _key.PublicKey,
                Signature = _key.Sign(Signed.Asset(ContentId.Of(proposal.Creation.Span))),
            };
        }
        var (bytes, signed) = (proposal.ToArray(), new byte[Round.SigningBytes]);
        var id = ContentId.Of(bytes).ToArray();
        Round.WriteSigningBytes(id, yes: true, signed);
        var ballot = new Ballot
        {
            Proposal = id,
            Yes = true,
            PublicKey = _key.PublicKey,
            Signature = _key.Sign(signed),
        };
        Send(player, Word.Certificate(new Certificate { Proposal = bytes, Ballots = [ballot] }));
        if (_store.RatingsOf(key) is [_, ..] ratings)
        {
            Send(
                player,
                Word.Reviews(new Reviews { All = [.. ratings.Select(one => ContentRules.Read<Review>(one.Review))] })
            );
        }
    }

    private void Rate(PeerId player, Review review, long nowMs)
    {
        var key = ContentId.Read(review.Creation.Span).A;
        var others = _store.RatingsOf(key).Count(one => one.Id != $"{key}:{player}");
        if (
            review.Stars is >= 1 and <= 5
            && review.Time <= nowMs + Signed.AheadMsMax
            && _store.Find(key) is not null
            && others < (Voters.Has(player) ? Entry.ReviewsMax : NewcomersRatingsMax)
            && IsSignedBy(player, review.PublicKey, review.Signature, ContentClient.SignedBytes(review))
        )
        {
            world.Call(ContentModule.Calls.AddAssetRating(key, player, review.ToArray()));
        }
    }

    private void Synchronize(PeerId player, ContestSync sync, long nowMs)
    {
        // Other worlds store records too.
        var rows = _store.ContestRecords;
        foreach (var row in rows.Where(row => !_storedRecords.Contains(row.Key)).OrderBy(row => !row.IsAnnouncement))
            _contests.Add(ContentRules.Read<ContestRecord>(row.Record));
        _storedRecords = [.. rows.Select(row => row.Key)];

        var wanted = sync.Records.Take(ContestBook.RecordsAtOnce).Where(record => _contests.Wants(record, nowMs));
        foreach (var record in wanted.TakeWhile(_ => TryCharge(player, WriteCost, nowMs)))
        {
            if (
                !_key.Verify(record.PublicKey.Span, record.Signature.Span, Signed.Bytes(record))
                || _contests.Add(record) is not { } filed
            )
            {
                continue;
            }
            var superseded = _storedRecords.Except(_contests.All.Select(one => one.Key)).Order().Take(SupersededMax);
            world.Call(
                ContentModule.Calls.AddContestRecord(filed.Key, record.Contest == 0, record.ToArray(), [.. superseded])
            );
        }
        if (_contests.Reply(sync) is { } reply)
            Send(player, Word.ContestSync(reply));
    }

    private bool IsSignedBy(PeerId player, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> signature, byte[] bytes) =>
        Signed.Signer(key, signature) == player && _key.Verify(key.Span, signature.Span, bytes);

    // Keys are free, so newcomers also share one allowance.
    private bool TryCharge(PeerId player, int cost, long nowMs) =>
        TryChargeAlone(player, cost, nowMs) && (Voters.Has(player) || _newcomers.TryTake(cost, nowMs));

    private bool TryChargeAlone(PeerId player, int cost, long nowMs)
    {
        if (!_allowances.TryGetValue(player, out var bucket))
            bucket = new TokenBucket(PlayerTokensPerSecond, BurstSeconds * PlayerTokensPerSecond, nowMs);
        var isPaid = world.BytesQueued(player) < QueuedBytesMax && bucket.TryTake(cost, nowMs);
        _allowances.Set(player, bucket);
        return isPaid;
    }

    private void Send(PeerId player, Word word) => world.Send(player, word.Pack());
}
