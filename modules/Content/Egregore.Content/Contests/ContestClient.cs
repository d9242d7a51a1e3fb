using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Contests;

/// <summary>
/// The client side of contests. It publishes the player's records by gossip. While a page shows contests, it also
/// compares its book with those of linked peers and of the server.
/// </summary>
internal sealed class ContestClient(IClientModuleContext host, ContentCatalog catalog)
{
    private const int SyncMs = 1_000;
    private const int WatchedMs = 30_000;
    private const int MessagesPerSecond = 4;

    private readonly PeerLimiter _peers = new(MessagesPerSecond, 2 * MessagesPerSecond);

    // Signing takes a moment, in which the player may vote again.
    private ContestRecord? _lastOwnRecord;
    private long _watchedUntilMs;
    private long _syncDueMs;

    public event Action? Changed;

    public ContestBook Book { get; } = new(catalog);

    public void Tick()
    {
        var nowMs = host.NowMs;
        if (nowMs < _syncDueMs || nowMs > _watchedUntilMs)
            return;
        _syncDueMs = nowMs + SyncMs;
        var digest = MessageBody.ContestSync(new ContestSync { Step = SyncStep.Digest, Digest = Book.Digest }).Pack();
        host.SendToServer(digest);
        if (host.Linked is { Count: > 0 } linked)
            host.Send(linked[host.Random(linked.Count)], digest);
    }

    /// <summary>Returns whether to forward a published message.</summary>
    public bool Receive(PeerId from, ContestSync sync, bool isDirect)
    {
        if (!(isDirect || (Book.Voters.Has(from) && sync.Records.Length == 1)) || !_peers.TryTake(from, 1, host.NowMs))
            return false;
        Verify(sync.Records);
        if (isDirect && Book.Reply(sync) is { } reply)
            host.Send(from, MessageBody.ContestSync(reply).Pack());
        return true;
    }

    public void ReceiveFromServer(ContestSync sync)
    {
        foreach (var record in sync.Records)
            Add(record);
        if (Book.Reply(sync) is { } reply)
            host.SendToServer(MessageBody.ContestSync(reply).Pack());
    }

    public string? Start(StartContest start)
    {
        if (!Book.HasCapacity(host.Self, host.NowMs))
            return "Too many contests are running. Wait until one has ended.";
        var entriesUntil = host.NowMs + (1_000L * start.EntrySeconds);
        var rules = new Announcement
        {
            Theme = start.Theme,
            Kind = start.Kind,
            EntriesUntil = entriesUntil,
            VotesUntil = entriesUntil + (1_000L * start.VoteSeconds),
        };
        return Publish(0, ContestPart.Announcement(rules));
    }

    public string? Enter(EnterContest enter) =>
        Publish(enter.Contest, ContestPart.Submission(new Submission { Asset = enter.Asset }));

    public string? Vote(VoteInContest vote)
    {
        var votes = OwnVotes(vote.Contest).Add(new(vote.Winner, vote.Loser));
        return Publish(vote.Contest, ContestPart.VoteSheet(new() { Votes = votes }));
    }

    public ImmutableArray<ContestInfo> List()
    {
        _watchedUntilMs = host.NowMs + WatchedMs;
        return [.. Book.Contests.Select(Describe)];
    }

    private ContestInfo Describe(Contest contest)
    {
        var (rules, phase) = (contest.Rules, contest.PhaseAt(host.NowMs));
        var leftMs = (phase == ContestPhase.Entering ? rules.EntriesUntil : rules.VotesUntil) - host.NowMs;
        var shown = phase switch
        {
            ContestPhase.Entering => contest.Entries.Where(entry => entry.Author == host.Self).Select(Entry),
            ContestPhase.Voting => NextPair(contest).Select(Entry),
            _ => contest
                .Rank(Book.Voters)
                .Select(one => Entry(one.Entry) with { Wins = (uint)one.Wins, Losses = (uint)one.Losses }),
        };
        return new ContestInfo
        {
            Key = contest.Announced.Key,
            Theme = rules.Theme,
            Kind = rules.Kind,
            Phase = phase,
            SecondsLeft = (uint)Math.Max(0, (leftMs + 999) / 1_000),
            EntryCount = (uint)contest.Entries.Count,
            VoteCount = (uint)contest.Sheets.Sum(sheet => ((VoteSheet)sheet.Record.Part.Value).Votes.Length),
            Entries = [.. shown],
        };

        ContestEntry Entry(SignedRecord entry)
        {
            var asset = catalog.Describe(TrustedBytes.Read<Asset>(entry.Asset));
            return new()
            {
                Key = entry.Key,
                Asset = asset with { Author = phase == ContestPhase.Ended ? (Member)entry.Author : null },
            };
        }
    }

    private SignedRecord[] NextPair(Contest contest)
    {
        var votes = OwnVotes(contest.Announced.Key);
        return contest
            .PairsFor(host.Self)
            .FirstOrDefault(pair => !HasWon(pair[0], pair[1]) && !HasWon(pair[1], pair[0]), []);

        bool HasWon(SignedRecord winner, SignedRecord loser) => votes.Contains(new(winner.Key, loser.Key));
    }

    private ImmutableArray<Preference> OwnVotes(ulong contest)
    {
        var sheet =
            _lastOwnRecord is { Part.Value: VoteSheet } && _lastOwnRecord.Contest == contest
                ? _lastOwnRecord
                : Book.Find(contest)?.Sheets.Find(one => one.Author == host.Self)?.Record;
        return (sheet?.Part.Value as VoteSheet)?.Votes ?? [];
    }

    private string? Publish(ulong contest, ContestPart part)
    {
        if (!Book.Voters.Has(host.Self))
            return "Only established players can take part in contests. Play the game, or ask its operator.";
        var record = new ContestRecord
        {
            Contest = contest,
            Time = Math.Max(host.NowMs, _lastOwnRecord?.Time + 1 ?? 0),
            Part = part,
            PublicKey = host.PublicKey,
        };
        if (Book.Check(record) is { } problem)
            return problem;
        (_lastOwnRecord, _watchedUntilMs) = (record, host.NowMs + WatchedMs);
        host.Sign(Signed.Bytes(record), signature =>
        {
            var signed = record with { Signature = signature };
            Add(signed);
            host.Publish(MessageBody.ContestSync(new ContestSync { Records = [signed] }).Pack());
        });
        return null;
    }

    private void Verify(ImmutableArray<ContestRecord> records)
    {
        foreach (
            var record in records.Take(ContestBook.BatchRecordsMax).Where(record => Book.Wants(record, host.NowMs))
        )
        {
            host.Verify(record.PublicKey.Span, record.Signature.Span, Signed.Bytes(record), isValid =>
            {
                if (isValid)
                    Add(record);
            });
        }
    }

    private void Add(ContestRecord record)
    {
        if (Book.Add(record) is not null)
            Changed?.Invoke();
    }
}
