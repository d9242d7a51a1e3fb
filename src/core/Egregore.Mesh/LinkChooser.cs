using Egregore.Wire;

namespace Egregore.Mesh;

/// <summary>
/// Chooses the peers to link to: all while they fit, else the nearest, with hysteresis, and a few long links. Dials
/// start here. The peer with the lower id dials at once and the other waits a moment, so that both sides do not dial at
/// the same time.
/// </summary>
internal sealed class LinkChooser(MeshContext context)
{
    private readonly Member[] _nearest = new Member[context.Options.NearLinksWanted];
    private readonly List<Member> _dials = [];
    private readonly LongLinks _long = new(context);

    private int _nearestCount;
    private long _nearDueMs;

    public int DialCount => _dials.Count;

    public bool LacksLongLinks => _long.TooFew;

    /// <summary>Whether a member is one of the nearest, which get a link anyway.</summary>
    public bool IsNear(Member member) => Array.IndexOf(_nearest, member, 0, _nearestCount) >= 0;

    /// <inheritdoc cref="MeshNode.IsTrial"/>
    public bool IsTrial(Member member) => member.Dial != DialState.None && member.DialLong && !_long.TooFew;

    /// <summary>Once each <see cref="MeshOptions.MaintenanceMs"/>.</summary>
    public void Choose(long nowMs)
    {
        AdvanceDials(nowMs);
        var links = context.Links;
        if (context.Members.Count <= context.Options.LinksMax)
        {
            for (var i = 0; i < context.Members.Count; i++)
                TryDial(context.Members[i], false, nowMs);
            return;
        }

        _nearestCount = FindNearest(nowMs);
        var near = links.Count - links.LongCount + _dials.Count;
        // A newcomer finds its neighbours without a pause.
        var isSettled =
            links.DirectCount > context.Options.NearLinksMax
            && nowMs - links.All[0].OpenedMs >= context.Options.LinkAgeMinMs;
        for (var i = 0; i < _nearestCount; i++)
        {
            var member = _nearest[i];
            if (member.Link is { Direct: true } || member.Dial != DialState.None)
                continue;

            // A relayed link has its place already and is only to be upgraded.
            if (member.Link is null && near >= context.Options.NearLinksWanted && !Replaces(member, nowMs))
                continue;
            if (isSettled && member.Link is null && nowMs < _nearDueMs)
                continue;
            if (!TryDial(member, false, nowMs) || member.Link is not null)
                continue;
            near++;
            _nearDueMs = nowMs + context.Options.NearDialMs;
        }

        if (links.Count + _dials.Count < context.Options.LinksMax && LongDials() == 0 && _long.IsDue(nowMs))
            DialLong(nowMs);
    }

    /// <inheritdoc cref="LongLinks.Change"/>
    public Link? ChangeLong(long nowMs) =>
        context.Members.Count > context.Options.LinksMax ? _long.Change(nowMs) : null;

    /// <summary>
    /// Would a new link to that peer be kept? With no room left it must be nearer than the farthest near link by the
    /// hysteresis.
    /// </summary>
    public bool Accepts(PeerId peer, long nowMs)
    {
        var member = context.Members.Find(peer);
        if (member is not null && nowMs < member.BannedUntilMs)
            return false;
        if (!context.Links.Full)
            return true;
        return member is not null && (member.Link is not null || Replaces(member, nowMs));
    }

    /// <summary>The near link that makes room for a nearer peer; null when none is far or old enough.</summary>
    public Link? Replaceable(Member candidate, long nowMs)
    {
        var worst = FarthestNear(nowMs);
        if (worst is null)
            return null;
        var distance = worst.Member.DistanceTo(context.Position);
        return candidate.DistanceTo(context.Position) < distance / 100 * context.Options.ReplaceBelowPercent
            ? worst
            : null;
    }

    /// <summary>
    /// A near link too many, the farthest, or a long one in whose place others can be tried; else null.
    /// </summary>
    public Link? Surplus(long nowMs)
    {
        if (context.Members.Count <= context.Options.LinksMax)
            return null;
        return context.Links.Count - context.Links.LongCount > context.Options.NearLinksMax ? FarthestNear(nowMs)
            : context.Links.Full && _long.IsDue(nowMs) ? _long.Spare()
            : null;
    }

    public void Dialled(Member member)
    {
        member.Dial = DialState.None;
        _dials.Remove(member);
    }

    public void Failed(Member member, long nowMs)
    {
        if (member.Dial == DialState.None)
            return;
        Dialled(member);
        var options = context.Options;
        var pause = Math.Min((long)options.RetryMs << Math.Min(member.Failures, 20), options.RetryMaxMs);
        member.Failures++;
        member.RetryMs = nowMs + pause + context.Random.Next((int)(pause / 4) + 1);
    }

    private bool Replaces(Member candidate, long nowMs) => Replaceable(candidate, nowMs) is not null;

    private Link? FarthestNear(long nowMs)
    {
        Link? farthest = null;
        foreach (var link in context.Links.All)
        {
            if (link.Long || nowMs - link.OpenedMs < context.Options.LinkAgeMinMs)
                continue;
            if (
                farthest is null
                || link.Member.DistanceTo(context.Position) > farthest.Member.DistanceTo(context.Position)
            )
            {
                farthest = link;
            }
        }

        return farthest;
    }

    private int LongDials()
    {
        var count = 0;
        foreach (var member in _dials)
            count += member.DialLong ? 1 : 0;
        return count;
    }

    private bool Eligible(Member member, long nowMs) =>
        nowMs >= member.BannedUntilMs
        && (member.Link is { Direct: true } || member.Dial != DialState.None || MayDial(member, nowMs));

    private bool MayDial(Member member, long nowMs) => nowMs >= member.RetryMs && context.Output.MayConnect(member.Id);

    private int FindNearest(long nowMs)
    {
        var count = 0;
        for (var i = 0; i < context.Members.Count; i++)
        {
            var member = context.Members[i];
            if (!member.HasPosition || !Eligible(member, nowMs))
                continue;
            var distance = member.DistanceTo(context.Position);
            var at = count;
            while (at > 0 && distance < _nearest[at - 1].DistanceTo(context.Position))
                at--;
            if (at == _nearest.Length)
                continue;
            var last = Math.Min(count, _nearest.Length - 1);
            Array.Copy(_nearest, at, _nearest, at + 1, last - at);
            _nearest[at] = member;
            count = Math.Min(count + 1, _nearest.Length);
        }

        return count;
    }

    private void DialLong(long nowMs)
    {
        Member? chosen = null;
        var candidates = 0;
        for (var i = 0; i < context.Members.Count; i++)
        {
            var member = context.Members[i];
            if (
                member.Link is not null
                || member.Dial != DialState.None
                || !Eligible(member, nowMs)
                || !_long.IsWorthTrying(member)
                || IsNear(member)
            )
            {
                continue;
            }

            candidates++;
            if (context.Random.Next(candidates) == 0)
                chosen = member;
        }

        if (chosen is not null && TryDial(chosen, true, nowMs))
            _long.Tried(nowMs);
    }

    private bool TryDial(Member member, bool asLong, long nowMs)
    {
        if (
            member.Link is { Direct: true }
            || member.Dial != DialState.None
            || !MayDial(member, nowMs)
            || nowMs < member.BannedUntilMs
            || _dials.Count >= context.Options.DialsMax
        )
        {
            return false;
        }

        member.DialLong = asLong;
        _dials.Add(member);
        // The other end does not know that it is to be a long link, so nobody would dial first.
        if (asLong || MeshNode.OffersFirst(context.Self, member.Id))
        {
            Dial(member, nowMs);
        }
        else
        {
            member.Dial = DialState.Grace;
            member.DialDueMs = nowMs + context.Options.DialGraceMs;
        }

        return true;
    }

    private void Dial(Member member, long nowMs)
    {
        member.Dial = DialState.Dialing;
        member.DialDueMs = nowMs + context.Options.ConnectTimeoutMs;
        context.Output.Connect(member.Id);
    }

    private void AdvanceDials(long nowMs)
    {
        for (var i = _dials.Count - 1; i >= 0; i--)
        {
            var member = _dials[i];
            if (nowMs < member.DialDueMs)
                continue;
            if (member.Dial == DialState.Grace)
            {
                Dial(member, nowMs);
                continue;
            }

            Failed(member, nowMs);
            context.Output.Disconnect(member.Id, DisconnectReason.ConnectTimeout);
        }
    }
}
