using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Matchmaking;

/// <summary>Parties that go into one room.</summary>
/// <param name="Room">A running match; null for a new one.</param>
/// <param name="Parties">The parties, each with its team assigned.</param>
internal sealed record Proposal(string? Room, Candidate[] Parties);

/// <summary>
/// One round of matchmaking in one pool. Running matches are filled first. Then each party, longest waiting first,
/// gathers its nearest neighbours in skill. The range of skills in a match lies within every member's window.
/// </summary>
/// <remarks>
/// Fitting parties into teams is bin packing, so this is a heuristic. It takes O(n log n) plus, for each party, time
/// in proportion to the size of a match.
/// </remarks>
internal sealed class PoolRound
{
    /// <summary>How many neighbours with too narrow a window a party may skip. Their windows widen over time.</summary>
    private const int SkipsMax = 32;

    private readonly MatchTerms _terms;
    private readonly Candidate[] _byAge;
    private readonly Lane[] _lanes;
    private readonly Lineup _lineup;

    public PoolRound(MatchTerms terms, List<Candidate> candidates)
    {
        _terms = terms;
        _byAge = [.. candidates.OrderBy(party => party.SinceMs)];
        _lanes = [.. _byAge.GroupBy(party => party.Size).Select(same => new Lane([.. same.OrderBy(one => one.Skill)]))];
        _lineup = new Lineup(terms.Teams, terms.PlayersMax / terms.Teams);
    }

    /// <summary>
    /// Which party is taken next. If the nearest ones leave a gap that nobody fits, another order may not.
    /// </summary>
    private enum Preference
    {
        Nearest,
        Largest,
        Smallest,
    }

    public void Run(IEnumerable<MatchVacancy> vacancies, long nowMs, List<Proposal> proposals)
    {
        var widest = _byAge[0].Window;
        foreach (var vacancy in vacancies.OrderBy(vacancy => vacancy.Free.Sum()))
        {
            _lineup.Reset(vacancy.Free.AsSpan());
            Gather(vacancy.Skill, widest, anchor: null, vacancy, Preference.Nearest);
            if (_lineup.Parties.Count > 0)
                proposals.Add(Propose(vacancy.Room));
        }

        foreach (var anchor in _byAge)
        {
            var playersMin = nowMs - anchor.SinceMs >= _terms.FillMs ? _terms.PlayersMin : _terms.PlayersMax;
            if (!anchor.IsTaken && TryForm(anchor, playersMin))
                proposals.Add(Propose(room: null));
        }
    }

    private bool TryForm(Candidate anchor, int playersMin)
    {
        var last = _lanes.Length > 1 ? Preference.Smallest : Preference.Nearest;
        for (var preference = Preference.Nearest; preference <= last; preference++)
        {
            _lineup.Reset([]);
            _lineup.TryAdd(anchor);
            Gather(anchor.Skill, anchor.Window, anchor, room: null, preference);
            if (_terms.PlayersMax - _lineup.Free < playersMin)
                continue;
            _lineup.Balance();
            if (_terms.Backfill || _lineup.IsEven)
                return true;
        }

        return false;
    }

    private void Gather(double skill, double window, Candidate? anchor, MatchVacancy? room, Preference preference)
    {
        foreach (var lane in _lanes)
            lane.Seek(skill);
        var (low, high, skips) = (skill, skill, 0);
        while (_lineup.Free > 0 && skips < SkipsMax && Choose(preference) is { Nearest: { } party } lane)
        {
            var range = Math.Max(high, party.Skill) - Math.Min(low, party.Skill);
            if (range > window)
            {
                lane.CloseSide();
                continue;
            }

            lane.Advance();
            if (party == anchor)
                continue;
            if (range > party.Window || (room is not null && party.Party.Avoids(room)))
            {
                skips++;
            }
            else if (_lineup.TryAdd(party))
            {
                (low, high, window) = (
                    Math.Min(low, party.Skill),
                    Math.Max(high, party.Skill),
                    Math.Min(window, party.Window)
                );
            }
            else
            {
                lane.Close();
            }
        }
    }

    private Lane? Choose(Preference preference)
    {
        Lane? best = null;
        foreach (var lane in _lanes)
        {
            if (lane.Nearest is not { } party || party.Size > _lineup.Free)
                continue;
            var isBetter =
                best?.Nearest is not { } other
                || preference switch
                {
                    Preference.Largest => party.Size > other.Size,
                    Preference.Smallest => party.Size < other.Size,
                    _ => lane.Distance < best.Distance
                        || (lane.Distance == best.Distance && party.SinceMs < other.SinceMs),
                };
            if (isBetter)
                best = lane;
        }

        return best;
    }

    private Proposal Propose(string? room)
    {
        foreach (var party in _lineup.Parties)
        {
            foreach (var lane in _lanes)
                lane.Remove(party);
        }

        return new Proposal(room, [.. _lineup.Parties]);
    }

    /// <summary>The parties of one size, by skill, with a cursor that walks outward from a skill.</summary>
    private sealed class Lane(Candidate[] parties)
    {
        // Disjoint sets that skip over the assigned parties. Slot i + 1 is party i, with a sentinel at each end.
        private readonly int[] _up = Number(parties);
        private readonly int[] _down = [.. Enumerable.Range(0, parties.Length + 2)];
        private readonly double[] _skills =
        [
            double.NegativeInfinity,
            .. parties.Select(one => one.Skill),
            double.PositiveInfinity,
        ];
        private double _center;
        private int _below;
        private int _above;
        private bool _isAbove;

        /// <summary>Null at the end of both sides.</summary>
        public Candidate? Nearest { get; private set; }

        public double Distance { get; private set; }

        public void Seek(double skill)
        {
            var (low, high) = (1, parties.Length + 1);
            while (low < high)
            {
                var middle = (low + high) / 2;
                (low, high) = _skills[middle] < skill ? (middle + 1, high) : (low, middle);
            }

            _center = skill;
            Move(Follow(_down, low - 1), Follow(_up, low));
        }

        public void Advance() =>
            Move(_isAbove ? _below : Follow(_down, _below - 1), _isAbove ? Follow(_up, _above + 1) : _above);

        /// <summary>Stops searching the side on which <see cref="Nearest"/> lies.</summary>
        public void CloseSide() => Move(_isAbove ? _below : 0, _isAbove ? parties.Length + 1 : _above);

        public void Close() => Nearest = null;

        public void Remove(Candidate party)
        {
            if (party.Size != parties[0].Size)
                return;
            party.IsTaken = true;
            (_up[party.Index + 1], _down[party.Index + 1]) = (party.Index + 2, party.Index);
        }

        private static int[] Number(Candidate[] parties)
        {
            for (var i = 0; i < parties.Length; i++)
                parties[i].Index = i;
            return [.. Enumerable.Range(0, parties.Length + 2)];
        }

        private static int Follow(int[] links, int slot)
        {
            while (links[slot] != slot)
            {
                links[slot] = links[links[slot]];
                slot = links[slot];
            }

            return slot;
        }

        private void Move(int below, int above)
        {
            _below = below;
            _above = above;
            var (down, up) = (_center - _skills[below], _skills[above] - _center);
            _isAbove = up <= down;
            Distance = _isAbove ? up : down;
            Nearest = double.IsFinite(Distance) ? parties[(_isAbove ? above : below) - 1] : null;
        }
    }
}
