namespace Egregore.Content.Sharing;

// Only so many votes are open at one time. Authors share these places by their weight.
public sealed partial class ContentClient
{
    private const int AppealsEachMax = 8;

    /// <summary>Whether a vote on a proposal can begin.</summary>
    /// <param name="proposal">The proposal.</param>
    /// <param name="displaced">The vote that has to end for it; null: none.</param>
    private bool HasRoom(Proposal proposal, out Round? displaced)
    {
        displaced = null;
        var isAppeal = proposal.Appeal > 0;
        var open = _rounds.Values.Where(round => round.IsAppeal == isAppeal).ToArray();
        var own = open.Where(round => round.Proposal.Author == proposal.Author).ToArray();
        if (isAppeal)
        {
            var id = ContentId.Of(proposal.Creation.Span);
            if (own.Length >= AppealsEachMax || own.Any(round => round.CreationId == id))
                return false;
        }

        if (open.Length < _options.RoundsMax)
            return true;
        var load = (own.Length + 1.0) / ShareOf(proposal.Author);
        // Among equals, the oldest vote of machines gives way, since it is stuck. People need their time.
        displaced = open.Where(round => isAppeal ? LoadOf(round) > load : LoadOf(round) >= load)
            .MinBy(round => (-LoadOf(round), round.BeginsMs, round.Id.A));
        return displaced is not null;

        double LoadOf(Round round) =>
            (double)open.Count(other => other.Proposal.Author == round.Proposal.Author)
            / ShareOf(round.Proposal.Author);

        // Any vote of an established author outranks those of newcomers.
        int ShareOf(PeerId author) => 1 + (_trust.WeightOf(author) * _options.RoundsMax);
    }

    /// <summary>Ends a vote without a decision, so its question may be asked again.</summary>
    private void Drop(Round round)
    {
        _rounds.Remove(round.Id);
        round.IsClosed = true;
        Tell(round);
    }
}
