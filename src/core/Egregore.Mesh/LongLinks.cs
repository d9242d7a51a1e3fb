namespace Egregore.Mesh;

/// <summary>
/// Long links lead away from the neighbours in the world, so gossip crosses the mesh on them: the quicker they are, the
/// sooner everybody has heard. Nobody knows a round trip before a link is open. Therefore a node tries one peer after
/// the other, more and more seldom, and wants the quickest. A link stays as long as one end wants it.
/// </summary>
internal sealed class LongLinks(MeshContext context)
{
    private const int TrialMsMax = 60_000;

    private long _dueMs;
    private int _trials;

    /// <summary>Whether a peer should be tried now, if there is room: one at a time.</summary>
    public bool IsDue(long nowMs) => TooFew || (Count == context.Options.LongLinksWanted && nowMs >= _dueMs);

    /// <summary>The mesh may be in parts: what was lost has to be found again at once.</summary>
    public bool TooFew => Count < context.Options.LongLinksWanted;

    private int Count
    {
        get
        {
            var wanted = 0;
            foreach (var link in context.Links.All)
                wanted += link.LongMine ? 1 : 0;
            return wanted;
        }
    }

    public void Tried(long nowMs) =>
        _dueMs = nowMs + Math.Min(TrialMsMax, (long)context.Options.LongTrialMs * ++_trials);

    /// <summary>Whether nothing speaks against trying that peer: it is not known to be slow.</summary>
    public bool IsWorthTrying(Member member) => member.AnswerMs < 0 || member.AnswerMs < SlowestMs();

    /// <summary>
    /// The next link that this node wants no more, or wants now; null: none. The caller tells the other end, or closes
    /// the link if that does not want it either.
    /// </summary>
    public Link? Change(long nowMs)
    {
        Link? slowest = null;
        Link? quickest = null;
        var wanted = 0;
        var isNew = false;
        foreach (var link in context.Links.All)
        {
            if (link.LongMine)
            {
                wanted++;
                // Its round trip has to be measured, and the other end to see whether it wants the link.
                isNew |= nowMs - link.OpenedMs < context.Options.MaintenanceMs * 3 / 2;
                if (slowest is null || link.CostMs > slowest.CostMs)
                    slowest = link;
            }
            else if (link.LongTheirs && link.Clock.HasSample && (quickest is null || link.CostMs < quickest.CostMs))
            {
                quickest = link;
            }
        }

        if (isNew)
            return null;

        if (wanted > context.Options.LongLinksWanted)
        {
            slowest!.LongMine = false;
            return slowest;
        }

        // Who is only a little quicker today may be slower tomorrow.
        if (
            quickest is null
            || (wanted == context.Options.LongLinksWanted && quickest.CostMs * 5 / 4 >= slowest!.CostMs)
        )
        {
            return null;
        }

        quickest.LongMine = true;
        return quickest;
    }

    /// <summary>A link that only the other end wants, the slowest: it makes room where nobody could be tried.</summary>
    public Link? Spare()
    {
        Link? slowest = null;
        foreach (var link in context.Links.All)
        {
            if (link.LongTheirs && !link.LongMine && (slowest is null || link.CostMs > slowest.CostMs))
                slowest = link;
        }

        return slowest;
    }

    /// <summary>What a peer has to be quicker than: anybody will do while there are too few.</summary>
    private int SlowestMs()
    {
        var slowest = 0;
        var wanted = 0;
        foreach (var link in context.Links.All)
        {
            if (!link.LongMine)
                continue;
            wanted++;
            slowest = Math.Max(slowest, link.CostMs);
        }

        return wanted < context.Options.LongLinksWanted ? int.MaxValue : slowest;
    }
}
