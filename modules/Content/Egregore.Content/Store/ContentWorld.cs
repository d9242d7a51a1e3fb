using Egregore.Content.Contests;
using Egregore.Content.Sharing;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Store;

/// <summary>
/// The server's part in one world: it certifies and serves assets, signs the roster, and stores contests.
/// </summary>
internal sealed class ContentWorld(IWorldModuleContext world, ContentCatalog catalog) : WorldModule
{
    // Costs are in tokens. A request that costs more than its sender has is dropped, and clients repeat what matters.
    private const int ReadCost = 1;
    private const int WriteCost = 5;
    private const int PlayerTokensPerSecond = 10;
    private const int NewcomersTokensPerSecond = 200;
    private const int BurstSeconds = 10;

    private const int PlayersMax = 4_096;
    private const int QueuedBytesMax = 64 * 1024;
    private const int NewcomersRatingsMax = 10;
    private const int SupersededMax = 256;

    private readonly IServerKey _key = world.ServerKey;
    private readonly AssetStore _store = new(world, catalog.Options);
    private readonly ContestBook _contests = new(catalog);
    private readonly PeerLimiter _allowances = new(
        PlayerTokensPerSecond,
        BurstSeconds * PlayerTokensPerSecond,
        PlayersMax
    );
    private TokenBucket _newcomers = new(NewcomersTokensPerSecond, BurstSeconds * NewcomersTokensPerSecond, 0);
    private HashSet<ulong> _storedRecords = [];
    private int _submitted;
    private int _rejected;

    private Voters Voters => _contests.Voters;

    public override object Report(long nowMs) => _store.Count(_submitted, _rejected);

    public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
    {
        RefreshRoster();
        switch (Signed.Unpack(message))
        {
            // Skip the shared allowance, so that newcomers cannot stop each other from receiving takedowns.
            case RosterQuery query when query.Time != Voters.Time && TryChargeAlone(player, WriteCost, nowMs):
                Send(player, MessageBody.Roster(Voters.Roster));
                break;
            case StoreQuery query when TryCharge(player, ReadCost, nowMs):
                Send(player, MessageBody.StoreQuery(new StoreQuery { Keys = _store.Search(query, Voters) }));
                break;
            case Fetch fetch:
                var keys = fetch.Certificates.Take(MessageRules.FetchMax);
                foreach (var key in keys.TakeWhile(_ => TryCharge(player, ReadCost, nowMs)))
                    SendAsset(player, key);
                break;
            case Proposal proposal when TryCharge(player, WriteCost, nowMs):
                Certify(player, proposal);
                break;
            case AssetRating rating when TryCharge(player, WriteCost, nowMs):
                Rate(player, rating, nowMs);
                break;
            case AssetReport report when TryChargeAlone(player, WriteCost, nowMs):
                AddReport(player, report, nowMs);
                break;
            case ContestSync sync when TryCharge(player, ReadCost, nowMs):
                Synchronize(player, sync, nowMs);
                break;
        }
    }

    private void AddReport(PeerId player, AssetReport report, long nowMs)
    {
        const string Busy = "The server is busy. Try again later.";
        if (
            report
            is not { AssetId.Length: ContentId.SizeBytes, Reason.Length: > 0 and <= MessageRules.ReasonLengthMax }
        )
        {
            Refuse("It is malformed.");
            return;
        }

        var key = ContentId.Read(report.AssetId.Span).A;
        if (_store.CheckReport(key, player, Voters) is { } problem)
            Refuse(problem);
        else if (!Voters.Has(player) && !_newcomers.TryTake(WriteCost, nowMs))
            Refuse(Busy);
        else
            world.Call(ContentModule.Calls.AddAssetReport(key, player, report.Reason), OnAdded);

        void OnAdded(CallOutcome outcome)
        {
            if (outcome.Code != RefusalCode.None)
                Refuse(Busy);
        }

        void Refuse(string reason) =>
            Send(player, MessageBody.Receipt(new() { Problem = $"Your report was not filed. {reason}" }));
    }

    private void RefreshRoster()
    {
        if (world.ReadShared(ContentModule.RevisionOf) == Voters.Time)
            return;
        var roster = world.ReadShared(ContentModule.ReadRoster) with { PublicKey = _key.PublicKey };
        _contests.Voters = new Voters(roster with { Signature = _key.Sign(Signed.Bytes(roster)) });
    }

    private void Certify(PeerId player, Proposal sent)
    {
        var id = sent.AssetId();
        var isAuthentic =
            Signed.Signer(sent.PublicKey, sent.Signature) == player
            && _key.Verify(sent.PublicKey.Span, sent.Signature.Span, Signed.Asset(id));
        var problem = isAuthentic ? null : "Its signature is not yours.";
        var stored = _store.Find(id.A);
        if (problem is null && stored is null && (problem = _store.CheckCapacity(player, Voters)) is null)
        {
            var proposal = new Proposal
            {
                Asset = sent.Asset,
                Author = (Member)player,
                PublicKey = sent.PublicKey,
                Signature = sent.Signature,
            };
            world.Call(ContentModule.Calls.AddSignedAsset(proposal.ToArray(), NameOf(player)), outcome =>
            {
                // Without a receipt, the client sends it again.
                if (outcome.Code is not (RefusalCode.StorageUnavailable or RefusalCode.Overloaded))
                    SendReceipt(player, id, stored, outcome.Code == RefusalCode.None ? null : outcome.Text);
            });
            return;
        }

        SendReceipt(player, id, stored, problem);
    }

    /// <summary>The server has filtered the name when the player joined. The game's own word lists apply too.</summary>
    private string NameOf(PeerId player)
    {
        var name = BotRules.NameOf(world.Transactor.Db, player);
        return catalog.Options.Language?.Check(name) is null ? name : "";
    }

    private void SendReceipt(PeerId player, ContentId id, ContentModule.ContentAsset? stored, string? problem)
    {
        // A client sends an asset both before and after its peers have voted.
        _submitted += stored is null || problem is not null ? 1 : 0;
        if (problem is null)
            SendAsset(player, id.A);
        else
            _rejected++;
        if (stored is not null && stored.Author != player)
            problem ??= "Another player has shared the same asset first.";
        Send(player, MessageBody.Receipt(new Receipt { AssetId = id.ToArray(), Problem = problem ?? "" }));
    }

    /// <summary>Sends a certificate whose only elector is the server, and the asset's ratings.</summary>
    private void SendAsset(PeerId player, ulong key)
    {
        if (_store.Find(key) is not { } asset)
            return;
        var server = (Member)PeerId.FromPublicKey(_key.PublicKey.Span);
        var proposal = TrustedBytes.Read<Proposal>(asset.Proposal) with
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
                Signature = _key.Sign(Signed.Asset(proposal.AssetId())),
            };
        }
        var bytes = proposal.ToArray();
        var ballot = new Ballot
        {
            Proposal = ContentId.Of(bytes).ToArray(),
            Yes = true,
            PublicKey = _key.PublicKey,
            Signature = default,
        };
        ballot = ballot with { Signature = _key.Sign(Signed.Bytes(ballot)) };
        Send(player, MessageBody.Certificate(new() { Proposal = bytes, Ballots = [ballot] }));
        var ratings = _store.RatingsOf(key).Select(one => TrustedBytes.Read<AssetRating>(one.Review)).ToArray();
        if (ratings.Length > 0)
            Send(player, MessageBody.Ratings(new() { All = [.. ratings] }));
    }

    private void Rate(PeerId player, AssetRating rating, long nowMs)
    {
        var key = ContentId.Read(rating.AssetId.Span).A;
        var others = _store.RatingsOf(key).Count(one => one.Id != $"{key}:{player}");
        if (
            MessageRules.RaterOf(rating, nowMs) == player
            && _store.Find(key) is not null
            && others < (Voters.Has(player) ? MessageRules.RatingsMax : NewcomersRatingsMax)
            && _key.Verify(rating.PublicKey.Span, rating.Signature.Span, Signed.Bytes(rating))
        )
        {
            world.Call(ContentModule.Calls.AddAssetRating(key, player, rating.ToArray()));
        }
    }

    private void Synchronize(PeerId player, ContestSync sync, long nowMs)
    {
        // Other worlds store records too.
        var rows = world.ReadShared(db => db.Table<ContentModule.ContentContest, ulong>().Rows.ToArray());
        _contests.Load(rows.Where(row => !_storedRecords.Contains(row.Key)));
        _storedRecords = [.. rows.Select(row => row.Key)];

        var wanted = sync.Records.Take(ContestBook.BatchRecordsMax).Where(record => _contests.Wants(record, nowMs));
        foreach (var record in wanted.TakeWhile(_ => TryCharge(player, WriteCost, nowMs)))
        {
            if (
                !_key.Verify(record.PublicKey.Span, record.Signature.Span, Signed.Bytes(record))
                || _contests.Add(record) is not { } signed
            )
            {
                continue;
            }
            var superseded = _storedRecords.Except(_contests.All.Select(one => one.Key)).Order().Take(SupersededMax);
            world.Call(
                ContentModule.Calls.AddContestRecord(signed.Key, record.Contest == 0, record.ToArray(), [.. superseded])
            );
        }
        if (_contests.Reply(sync) is { } reply)
            Send(player, MessageBody.ContestSync(reply));
    }

    // Keys are free, so newcomers also share one allowance.
    private bool TryCharge(PeerId player, int cost, long nowMs) =>
        TryChargeAlone(player, cost, nowMs) && (Voters.Has(player) || _newcomers.TryTake(cost, nowMs));

    private bool TryChargeAlone(PeerId player, int cost, long nowMs) =>
        world.BytesQueued(player) < QueuedBytesMax && _allowances.TryTake(player, cost, nowMs);

    private void Send(PeerId player, MessageBody body) => world.Send(player, body.Pack());
}
