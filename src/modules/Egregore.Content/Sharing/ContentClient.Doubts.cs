using System.Collections.Immutable;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// Everybody's machine judges by the same rules, so an elector who says the opposite lies. With a third of all players
// against the others, every second electorate has too many of them: they are not drawn again for a while, and the
// author asks others.
public sealed partial class ContentClient
{
    private const int LiedMs = 600_000;
    private const int AbsentMs = 60_000;
    private const int AnswerMs = 2_000;
    private const int PatienceMs = 500;
    private const int DrawsMax = 8;
    private const int AskedMax = 256;

    private readonly Dictionary<PeerId, long> _doubted = [];
    private readonly Dictionary<ContentId, Round> _asked = [];
    private readonly Dictionary<ContentId, Draft> _drafts = [];

    /// <summary>
    /// A thing of this player that is not in the library yet, with the last electorate that was asked.
    /// </summary>
    private readonly record struct Draft(Round Round, int Draws, long AskedMs);

    /// <summary>
    /// Doubted players are left out, unless that leaves less than half of an electorate: on a busy evening, every
    /// machine may be slow. Machines that cannot judge are never drawn.
    /// </summary>
    private ImmutableArray<Elector> Draw(ContentId creation, List<PeerId> players)
    {
        players = [.. players.Where(player => !Abstains(player) && _trust.Has(player))];
        var trusted = Electorate.Draw(creation, players, WeightOf);
        return trusted.Length >= _options.VotersMin && 2 * trusted.Length >= Math.Min(players.Count, Electorate.Max)
            ? trusted
            : Electorate.Draw(creation, players, TrustedWeightOf);
    }

    private int WeightOf(PeerId player) =>
        _doubted.GetValueOrDefault(player) > Host.NowMs ? 0 : TrustedWeightOf(player);

    private void Doubt(PeerId player, int ms)
    {
        if (_doubted.Count >= AuthorsMax && !_doubted.ContainsKey(player))
            _doubted.Remove(_doubted.MinBy(one => one.Value).Key);
        _doubted[player] = Math.Max(_doubted.GetValueOrDefault(player), Host.NowMs + ms);
    }

    /// <summary>Notes what an elector says, also when the vote is over.</summary>
    private void Hear(Round round, PeerId voter, bool yes)
    {
        round.Answered.Add(voter);
        // A no may come from a rule of the game that this machine cannot run.
        if (!round.IsAppeal && (yes || CanJudge) && yes != round.Wrong is null)
            Doubt(voter, LiedMs);
    }

    /// <summary>Electors that did not answer are probably away.</summary>
    private void DoubtAbsent(Round round)
    {
        foreach (var elector in round.Proposal.Electors)
        {
            if (elector.Member != Host.Self && !round.Answered.Contains(elector.Member))
                Doubt(elector.Member, AbsentMs);
        }
    }

    private void ForgetAsked()
    {
        foreach (var round in _asked.Values.Where(round => Host.NowMs - round.BeginsMs >= AnswerMs).ToArray())
        {
            _asked.Remove(round.Id);
            if (round.TellsAbsence)
                DoubtAbsent(round);
        }
    }

    /// <summary>Draws others for things of this player that too many electors keep out.</summary>
    private void AskAgain()
    {
        var nowMs = Host.NowMs;
        foreach (var (id, draft) in _drafts.ToArray())
        {
            var isIn = _library.Find(id) is not null;
            if (isIn || nowMs - draft.AskedMs > _options.VoteMs)
            {
                _drafts.Remove(id);
                if (!isIn && draft.Round.IsRefused)
                    Learn(id, VotedOutStars);
                continue;
            }

            var isOpen = _rounds.ContainsKey(draft.Round.Id);
            var mayWait = isOpen && nowMs - draft.AskedMs < PatienceMs * (draft.Draws + 1);
            if (draft.Draws >= DrawsMax || mayWait || !MayPropose(Host.Self))
                continue;
            if (isOpen)
                DoubtAbsent(draft.Round);
            _drafts[id] = draft with { Draws = draft.Draws + 1, AskedMs = nowMs };
            Propose(draft.Round.Proposal, id);
        }
    }
}
