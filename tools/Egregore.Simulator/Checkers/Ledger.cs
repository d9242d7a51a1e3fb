using Egregore.Protocol;

namespace Egregore.Simulator.Checkers;

/// <summary>Checks <see cref="Property.Durability"/>: it compares what clients were told with what is stored.</summary>
internal sealed class Ledger(RunLog log)
{
    private const int RecentCalls = 4;

    private readonly Dictionary<long, Entry> _entries = [];
    private readonly List<(Entry Entry, Func<bool> IsAwaited)> _probes = [];
    private long _lastToken;

    public enum Outcome
    {
        /// <summary>It may have run, but only once.</summary>
        Unknown,

        /// <summary>Its caller was told that it has run, or another player has seen its effect.</summary>
        Acknowledged,

        /// <summary>Its caller was told that it has not run.</summary>
        Refused,
    }

    /// <summary>The tokens of the calls that have to be in a backup that is made now.</summary>
    public long[] Acknowledged =>
        [.. _entries.Values.Where(entry => entry.Outcome == Outcome.Acknowledged).Select(entry => entry.Token)];

    /// <summary>
    /// After a restore, each other call may have run or not, whatever its caller hears. But only once.
    /// </summary>
    public void ForgetAllBut(long[] tokens)
    {
        foreach (var entry in _entries.Values.ExceptBy(tokens, entry => entry.Token))
        {
            entry.Outcome = Outcome.Unknown;
            entry.IsForgotten = true;
        }
    }

    public bool IsForgotten(long token) => _entries.GetValueOrDefault(token)?.IsForgotten == true;

    public long NewToken() => ++_lastToken;

    public Entry Add(long token, string reducer, string room, string text) =>
        _entries[token] = new Entry(token, reducer, room, text);

    /// <summary>Adds a call that has to succeed, unless its client is refused for good.</summary>
    public Entry AddProbe(long token, string room, string text, Func<bool> isAwaited)
    {
        var entry = Add(token, reducer: "", room, text);
        _probes.Add((entry, isAwaited));
        return entry;
    }

    /// <summary>The token of one of the last calls of a reducer; 0 if there was none.</summary>
    public long RecentToken(string reducer, DeterministicRandom random) =>
        _entries.Values.Where(entry => entry.Reducer == reducer).TakeLast(RecentCalls).ToArray() is [_, ..] recent
            ? random.Pick(recent).Token
            : 0;

    public void Settle(Entry entry, RefusalCode code, string text)
    {
        log.Count($"calls answered with {code}");
        entry.Answer = $"{code} {text}";
        if (code is RefusalCode.None or RefusalCode.ValueLost)
            Record(entry, Outcome.Acknowledged);
        else if (code is not (RefusalCode.Unauthenticated or RefusalCode.Replayed))
            Record(entry, Outcome.Refused);
    }

    /// <summary>A player has seen the effect of another one's call.</summary>
    public void Observe(long token)
    {
        if (_entries.TryGetValue(token, out var entry))
            Record(entry, Outcome.Acknowledged);
    }

    public Failure? FindUnansweredProbe() =>
        _probes
            .Where(probe => probe.Entry.Outcome != Outcome.Acknowledged && probe.IsAwaited())
            .Select(probe => new Failure(Property.Liveness, "a player cannot play", $"{probe.Entry}"))
            .FirstOrDefault();

    public Failure? Check(ServerRows server) =>
        CheckHomes(server, (Economy.Purse purse) => purse.Player)
        ?? CheckHomes(server, (Economy.Receipt receipt) => receipt.Token)
        ?? CheckHomes(server, (Economy.Pile pile) => pile.Token)
        ?? CheckHomes(server, (Foragers.Berry berry) => berry.Id)
        ?? CheckHomes(server, (KeptBot bot) => bot.Player)
        ?? CheckHomes(server, (KeptSpectator spectator) => spectator.Player)
        ?? CheckReceipts(server)
        ?? CheckCoins(server);

    private static Failure? CheckHomes<TRow, TKey>(ServerRows server, Func<TRow, TKey> keyOf)
        where TRow : class, IFlatTable<TRow> =>
        server
            .Owned<TRow>()
            .GroupBy(one => (ServerRows.RoomOf(one.World), keyOf(one.Row)))
            .Where(homes => homes.Count() > 1)
            .Select(homes => new Failure(Property.Durability, "a row has two homes", string.Join('\n', homes)))
            .FirstOrDefault();

    private static Failure? CheckCoins(ServerRows server)
    {
        int[] sums =
        [
            server.Owned<Economy.Purse>().Sum(one => one.Row.Coins),
            server.Owned<Economy.Pile>().Sum(one => one.Row.Coins),
            server.Owned<Timers.Deposit>().Sum(one => one.Row.Coins),
            server.Owned<Mischief.Keepsake>().Count,
            server.Owned<Lottery.Lot>().Count,
            server.Owned<Foragers.Berry>().Count,
            server.Living<Seasons.Wager>().Sum(one => one.Row.Coins),
            server.Shared<Bank.Wallet>().Sum(wallet => wallet.Coins),
            server.Shared<Bank.Jackpot>().Sum(jackpot => jackpot.Coins),
            -server.Owned<Referee.Opening>().Sum(one => one.Row.Coins),
        ];
        var detail =
            "purses, piles, deposits, keepsakes, lots, berries, wagers, wallets, jackpot and loaded rooms: "
            + string.Join(", ", sums);
        return sums.Sum() == 0 ? null : new(Property.Durability, "coins are not conserved", detail);
    }

    private Failure? CheckReceipts(ServerRows server)
    {
        var receipts = server.Owned<Economy.Receipt>().ToLookup(one => (ServerRows.NameOf(one.World), one.Row.Token));
        foreach (var entry in _entries.Values)
        {
            var problem = (entry.Outcome, receipts[(entry.Room, entry.Token)].Sum(one => one.Row.Runs)) switch
            {
                (_, > 1) => "a call has run twice",
                (Outcome.Acknowledged, 0) => "an acknowledged call is lost",
                (Outcome.Refused, 1) => "a refused call has run",
                _ => null,
            };
            if (problem is not null)
                return new(Property.Durability, problem, $"{entry}");
        }

        return null;
    }

    private void Record(Entry entry, Outcome outcome)
    {
        if (entry.IsForgotten)
            return;
        if (entry.Outcome != Outcome.Unknown && entry.Outcome != outcome)
            log.Fail(new(Property.Durability, "a player has seen the effect of a refused call", $"{entry}"));
        entry.Outcome = outcome;
    }

    /// <summary>One call.</summary>
    public sealed class Entry(long token, string reducer, string room, string text)
    {
        public long Token => token;

        public string Reducer => reducer;

        public string Room => room;

        public Outcome Outcome { get; set; }

        public bool IsForgotten { get; set; }

        public string Answer { get; set; } = "none";

        public override string ToString() => $"{text} in '{room}'; its answer: {Answer}";
    }
}
