using System.Collections.Immutable;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// A library has room for some thousand things. What falls out of it stays with the players whose ids are near its own,
// and is found there by its id or by words. They are seldom linked: other players pass the messages on, so nobody can
// be sure who sent them. Certificates prove themselves, and a wrong answer costs time only.
public sealed partial class ContentClient
{
    private const int SeeksMax = 64;
    private const int SeekMs = 1_000;
    private const int AskedAtOnce = 3;
    private const int SeekRounds = 6;
    private const int LeadsAtOnce = 32;
    private const int LeadsFollowed = 12;
    private const int FoundBytesMax = 24 * 1024;
    private const int SoughtMax = 64;
    private const int FewHits = 12;
    private const int TypedMs = 400;
    private const int AgainAfterMs = 60_000;
    private const int TendMs = 30_000;
    private const int TendSoonMs = 1_000;
    private const int AnswersPerSecond = 20;
    private const int SteadyMs = 600_000;

    private readonly Archive _archive;
    private readonly Dictionary<ulong, Search> _searches = [];
    private readonly Queue<ContentId> _sought = new();
    private TokenBucket _answers = new(AnswersPerSecond, 2 * AnswersPerSecond, 0);
    private (string Text, long AtMs, bool IsAsked) _typed = ("", 0, true);
    private ulong _tendNumber;
    private uint _tendAfter;
    private long _tendDueMs;

    /// <summary>The assets that this machine stores for the hash table.</summary>
    internal int KeptCount => _archive.Things.Count;

    /// <summary>The queries by id or by words that this machine has received.</summary>
    internal int QueryCount { get; private set; }

    /// <summary>One search and the peers that it has asked.</summary>
    private sealed class Search(ContentId creation, ImmutableArray<ulong> words, ulong key)
    {
        public ContentId Creation => creation;

        public ImmutableArray<ulong> Words => words;

        public ulong Key => key;

        public HashSet<PeerId> Asked { get; } = [];

        public int Rounds { get; set; }

        public long AskedMs { get; set; } = long.MinValue / 2;

        public bool IsAnswered { get; set; }

        public int Followed { get; set; }
    }

    /// <summary>Looks for a thing that is in no library near here. It is in this one soon, if anybody has it.</summary>
    public void Seek(ContentId creation)
    {
        if (_library.Find(creation) is not null || _searches.Values.Any(search => search.Creation == creation))
            return;
        if (_archive.Find(creation) is { } kept)
        {
            Want(creation);
            kept.IsSought = true;
            if (_library.TryAdd(kept) && !kept.IsOut)
            {
                Tell(kept);
                Accepted?.Invoke(kept.Round.Creation);
            }

            return;
        }

        Begin(creation, [], creation.A);
    }

    /// <summary>Looks for things that have all of these words in their tags or their names.</summary>
    public void Seek(string words)
    {
        var keys = Archive.KeysOf(words);
        if (keys.IsEmpty)
            return;
        Follow(null, _archive.Leads.Where(lead => keys.All(lead.Words.Contains)));
        // Any of the words will do: the peers that store it know each asset's other words.
        Begin(default, keys, keys[Host.Random(keys.Length)]);
    }

    /// <summary>A thing in the library, or one that is kept for others.</summary>
    private Entry? FindHeld(ContentId creation) => _library.Find(creation) ?? _archive.Find(creation);

    private void Begin(ContentId creation, ImmutableArray<ulong> words, ulong key)
    {
        if (_searches.Count < SeeksMax)
            _searches[NextNumber()] = new Search(creation, words, key);
    }

    /// <summary>The peers to ask next. They are chosen in each round, since a newcomer knows of nobody yet.</summary>
    private PeerId[] NextKeepers(Search search)
    {
        var (players, key) = (PlayersByKind(), search.Key);
        // Anybody can claim to be a super-peer, so the claim counts only in every third round.
        var usesSuperPeers = search.Rounds % 3 == 1;
        // A key does not tell its kind. Two of three rounds prefer peers that follow all of this player's kinds.
        var asksAnyKind = search.Rounds % 3 == 0;
        // Many keys near a thing may be one player's who hides it. They are new, as a rule. They also make the world
        // look larger than it is, and so the others too far away: the next nearest are asked as well.
        return _known
            .Where(one => !search.Asked.Contains(one.Key))
            .Select(one =>
                (
                    one.Key,
                    Breadth: usesSuperPeers ? one.Value.Breadth : 1,
                    HasOwnKinds: (one.Value.Kinds & _kinds) == _kinds,
                    IsNear: Archive.IsNear(
                        key,
                        one.Key,
                        Fewest(players, one.Value.Kinds),
                        usesSuperPeers ? one.Value.Breadth : 1
                    )
                )
            )
            .OrderByDescending(one => one.IsNear && _trust.Has(one.Key) && (one.HasOwnKinds || asksAnyKind))
            .ThenBy(one => _knownSinceMs.GetValueOrDefault(one.Key, long.MaxValue) / SteadyMs)
            .ThenByDescending(one => one.IsNear && (one.HasOwnKinds || asksAnyKind))
            .ThenByDescending(one => one.IsNear)
            .ThenByDescending(one => one.IsNear ? one.Breadth : 0)
            .ThenBy(one => one.IsNear ? (ulong)Host.Random(int.MaxValue) : key ^ one.Key.High)
            .Select(one => one.Key)
            .Take(AskedAtOnce)
            .ToArray();
    }

    private ulong NextNumber() => ((ulong)Host.Random(int.MaxValue) << 32) | (uint)Host.Random(int.MaxValue);

    /// <summary>Asks the next few where nobody has answered.</summary>
    private void GoOnSeeking()
    {
        var nowMs = Host.NowMs;
        if (!_typed.IsAsked && nowMs - _typed.AtMs >= TypedMs)
        {
            _typed.IsAsked = true;
            Seek(_typed.Text);
        }

        foreach (var (number, search) in _searches.Where(one => nowMs - one.Value.AskedMs >= SeekMs).ToArray())
        {
            if (search.Rounds++ == SeekRounds || _library.Find(search.Creation) is not null)
            {
                _searches.Remove(number);
                continue;
            }

            if (search is { Rounds: > 1, IsAnswered: false })
                GreetEarly();
            search.AskedMs = nowMs;
            var seek = new Seek
            {
                Number = number,
                Creation = search.Words.IsEmpty ? search.Creation.ToArray() : default,
                Words = search.Words,
            };
            foreach (var keeper in NextKeepers(search))
            {
                search.Asked.Add(keeper);
                Host.Route(keeper, Signed.Pack(Word.Seek(seek)));
            }
        }

        Tend();
    }

    /// <summary>Gets from players with near ids what this one should keep as well.</summary>
    private void Tend()
    {
        var nowMs = Host.NowMs;
        if (nowMs < _tendDueMs || _known.Count < Archive.Keepers)
            return;
        _tendDueMs = nowMs + TendMs;
        var players = PlayersByKind();
        var near = _known
            .Where(one =>
                (one.Value.Kinds & _kinds) != 0
                && Archive.IsNear(one.Key.High, Host.Self, _known.Count, _options.Breadth)
            )
            .Select(one => one.Key)
            .ToArray();
        if (near.Length == 0)
            return;
        // Without an answer there was nothing more.
        _tendAfter = _tendNumber == 0 ? _tendAfter : 0;
        _tendNumber = NextNumber();
        var seek = new Seek
        {
            Number = _tendNumber,
            Known =
            [
                .. _library
                    .Entries.Where(entry =>
                        Archive.IsNear(entry.Id.A, Host.Self, AboutPlayers(players, entry.Kinds), _options.Breadth)
                    )
                    .Concat(_archive.Things)
                    .Select(entry => entry.Id.A)
                    .Take(SummaryMax),
            ],
            After = _tendAfter,
        };
        Host.Route(near[Host.Random(near.Length)], Signed.Pack(Word.Seek(seek)));
    }

    /// <inheritdoc/>
    public override void ReceiveRouted(PeerId from, ReadOnlySpan<byte> message)
    {
        if (Letter.TryRead(message, out var letter) != VerifyError.None)
            return;
        if (letter!.Word.Value is Found found)
            Receive(found);
        else if (letter.Word.Value is Seek seek && _answers.TryTake(1, Host.NowMs))
            Answer(from, seek);
    }

    private void Answer(PeerId from, Seek seek)
    {
        var found = new Found { Number = seek.Number };
        QueryCount += seek.Words.IsEmpty && seek.Creation.IsEmpty ? 0 : 1;
        if (!seek.Words.IsEmpty)
        {
            var leads = _archive.Leads.Where(lead => seek.Words.All(lead.Words.Contains)).TakeLast(LeadsAtOnce);
            found = found with { Leads = [.. leads] };
        }
        else if (!seek.Creation.IsEmpty)
        {
            var id = ContentId.Read(seek.Creation.Span);
            if (FindHeld(id) is { } entry)
                found = found with { Certificates = Fit([entry]) };
        }
        else
        {
            var players = _known.Count + 1;
            var byKind = PlayersByKind();
            var kinds = KindsOf(from);
            var known = seek.Known.ToHashSet();
            var leads = _archive.Leads.Skip((int)Math.Min(seek.After, int.MaxValue)).Take(4 * LeadsAtOnce).ToArray();
            found = found with
            {
                Certificates = Fit(
                    _archive.Things.Where(entry =>
                        (entry.Kinds & kinds) != 0
                        && Archive.IsNear(entry.Id.A, from, Fewest(byKind, entry.Kinds), BreadthOf(from))
                        && !known.Contains(entry.Id.A)
                    )
                ),
                Leads = [.. leads.Where(lead => IsForPlayer(lead, from, players)).Take(LeadsAtOnce)],
                Next = leads.Length == 0 ? 0 : seek.After + (uint)leads.Length,
            };
        }

        if (!found.Certificates.IsEmpty || !found.Leads.IsEmpty || found.Next > 0)
            Host.Route(from, Signed.Pack(Word.Found(found)));
    }

    private bool IsForPlayer(Lead lead, PeerId player, int players) =>
        lead.Words.Any(word => Archive.IsNear(word, player, players, BreadthOf(player)));

    private static ImmutableArray<Certificate> Fit(IEnumerable<Entry> entries)
    {
        var bytes = 0;
        return
        [
            .. entries
                .SelectMany(entry => entry.Verdicts)
                .TakeWhile(verdict => (bytes += verdict.SizeBytes) <= FoundBytesMax)
                .Select(verdict => verdict.Certificate),
        ];
    }

    private void Receive(Found found)
    {
        _searches.GetValueOrDefault(found.Number)?.IsAnswered = true;
        if (found.Number == _tendNumber && _tendNumber != 0)
        {
            _tendNumber = 0;
            _tendAfter = found.Next;
            _tendDueMs = Host.NowMs + TendSoonMs;
            foreach (var lead in found.Leads.Take(LeadsAtOnce))
                _archive.Add(lead);
        }
        else if (!_searches.TryGetValue(found.Number, out var search))
        {
            return;
        }
        else if (!search.Words.IsEmpty)
        {
            Follow(search, found.Leads.Take(LeadsAtOnce));
            return;
        }
        else if (!found.Certificates.IsEmpty)
        {
            Want(search.Creation);
        }

        foreach (var certificate in found.Certificates)
            Enqueue(found.Number, certificate);
    }

    private void Follow(Search? search, IEnumerable<Lead> leads)
    {
        var followed = search?.Followed ?? 0;
        foreach (var lead in leads.Reverse().ToArray())
        {
            var id = ContentId.Read(lead.Creation.Span);
            if (followed >= LeadsFollowed || _library.Find(id) is not null)
                continue;
            followed++;
            Seek(id);
        }

        if (search is not null)
            search.Followed = followed;
    }

    /// <summary>What the player looked for stays in the library for a while, however few like it.</summary>
    private void Want(ContentId creation)
    {
        if (_sought.Contains(creation))
            return;
        _sought.Enqueue(creation);
        if (_sought.Count > SoughtMax && _library.Find(_sought.Dequeue()) is { } old)
            old.IsSought = false;
    }

    /// <summary>Others may know of fewer players, and send what is a little farther away: that is kept, too.</summary>
    private static int AboutPlayers(int[] players, byte kinds) => Fewest(players, kinds) * 3 / 4;

    /// <summary>How many players care for each kind.</summary>
    private int[] PlayersByKind()
    {
        var players = new int[Math.Min(_catalog.Kinds.Count, Kinds.Count)];
        Array.Fill(players, 1);
        foreach (var presence in _known.Values)
        {
            for (var i = 0; i < players.Length; i++)
                players[i] += (presence.Kinds >> i) & 1;
        }

        return players;
    }

    /// <summary>
    /// The fewer players want a kind, the more each of them stores. A player who wants several kinds is asked for each.
    /// </summary>
    private static int Fewest(int[] players, byte kinds)
    {
        var fewest = int.MaxValue;
        for (var i = 0; i < players.Length; i++)
        {
            if ((kinds & (1 << i)) != 0)
                fewest = Math.Min(fewest, players[i]);
        }

        return fewest;
    }

    /// <summary>The library has no room for a thing: perhaps it is this player's to keep.</summary>
    private void KeepForOthers(Entry entry)
    {
        var players = AboutPlayers(PlayersByKind(), entry.Kinds);
        if (Archive.IsNear(entry.Id.A, Host.Self, players, _options.Breadth))
            _archive.Add(entry, Host.Self);
        var lead = Archive.LeadTo(entry);
        if (lead.Words.Any(word => Archive.IsNear(word, Host.Self, players, _options.Breadth)))
            _archive.Add(lead);
    }

    /// <summary>Too few hits for what the player types: others are asked once the player stops typing.</summary>
    private void SeekWhatIsTyped(string text, int hits)
    {
        var nowMs = Host.NowMs;
        if (text != _typed.Text || nowMs - _typed.AtMs > AgainAfterMs)
            _typed = (text, nowMs, text.Length == 0 || hits >= FewHits);
    }
}
