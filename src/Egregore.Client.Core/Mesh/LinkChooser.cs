namespace Egregore.Client.Core.Mesh;

/// <summary>Chooses the peers to link to, and dials them.</summary>
/// <remarks>
/// While all members fit, the mesh is fully connected. Beyond that, a node links to its nearest members, with
/// hysteresis, and to a few random ones. These long links keep the graph connected and its diameter small (Watts and
/// Strogatz: Collective dynamics of small-world networks, 1998). The peer with the lower id dials at once and the other
/// waits a moment, so that offers rarely cross.
/// </remarks>
/// <param name="self">This peer.</param>
/// <param name="nearLinksMax">The slots for near links. One is left for peers that dial this node.</param>
/// <param name="retryMsMax">The longest pause between two dials of one member.</param>
/// <param name="platform">Dials.</param>
/// <param name="links">The open links.</param>
/// <param name="members">The candidates.</param>
/// <param name="random">Draws the long links.</param>
internal sealed class LinkChooser(
    PeerId self,
    int nearLinksMax,
    int retryMsMax,
    IMeshPlatform platform,
    LinkTable links,
    MemberTable members,
    DeterministicRandom random
)
{
    public const int WellLinkedMin = 4;
    public const int LongLinksWanted = 4;

    private const int DialsMax = 4;

    // A new link costs two handshakes. So it replaces only an older link, and one whose peer is twice as far away.
    private const int ReplaceAgeMs = 20_000;
    private const int ReplaceSquaredRatio = 4;

    /// <summary>The pause between two near dials of a node that has enough links. Most of them are refused.</summary>
    private const int NearDialIntervalMs = 8_000;

    /// <summary>How long the peer with the higher id waits for the other one to dial.</summary>
    private const int WaitForPeerMs = 1_500;

    private const int ConnectTimeoutMs = 10_000;
    private const int RetryMsMin = 1_000;

    // In a crowd, most peers have no free slot. So a well linked node that stands still backs off from all new members.
    private const int RestMsMax = 120_000;

    private readonly List<Member> _nearest = [];
    private readonly List<Member> _dials = [];
    private long _nearDueMs;
    private (int Ms, long UntilMs) _rest;

    public MeshPosition Position
    {
        get;
        set => (field, _rest) = (value, value == field ? _rest : default);
    }

    public int LinksMax => nearLinksMax + LongLinksWanted;

    public bool IsFull => links.Count >= LinksMax;

    public bool IsLarge => members.All.Count > LinksMax;

    public bool LacksLongLinks => links.LongCount < LongLinksWanted;

    private int NearLinksWanted => nearLinksMax - 1;

    /// <summary>Starts the dials that are due. Call it once a second.</summary>
    public void Choose()
    {
        AdvanceDials();
        if (!IsLarge)
        {
            foreach (var member in members.All)
                TryDial(member, asLong: false);
            return;
        }

        DialNearest();
        var hasCapacity = links.Count + _dials.Count < LinksMax;
        if (hasCapacity && LacksLongLinks && !_dials.Exists(static member => member.IsDialledAsLong))
            DialLong();
    }

    /// <summary>Whether a link to that peer would be kept. Without a free slot, it has to replace one.</summary>
    public bool Accepts(PeerId peer) =>
        members.Find(peer) is { } member
            ? platform.NowMs >= member.BannedUntilMs
                && (!IsFull || member.Link is not null || FindReplaceable(member) is not null)
            : !IsFull;

    /// <summary>The near link that gives way to a member; null if none is far and old enough.</summary>
    public PeerLink? FindReplaceable(Member candidate) =>
        FarthestNear() is { } farthest
        && candidate.DistanceTo(Position) < farthest.Member.DistanceTo(Position) / ReplaceSquaredRatio
            ? farthest
            : null;

    /// <summary>A near link that takes the slot of a long one, or the reverse; null if there is none.</summary>
    public PeerLink? FindSurplus() =>
        !IsLarge ? null
        : links.Count - links.LongCount > nearLinksMax ? FarthestNear()
        : IsFull && links.LongCount > LinksMax - NearLinksWanted
            ? links.All.FindLast(static link => link.IsLong && !link.IsDialledAsLong)
        : null;

    public void EndDial(Member member)
    {
        member.Dial = DialState.None;
        _dials.Remove(member);
    }

    /// <summary>Ends a dial, and schedules the next with exponential backoff.</summary>
    public void FailDial(Member member)
    {
        if (member.Dial == DialState.None)
            return;
        EndDial(member);
        var pauseMs = (int)Math.Min((long)RetryMsMin << Math.Min(member.Failures++, 20), retryMsMax);
        var restMs = Math.Clamp(2 * _rest.Ms, RetryMsMin, RestMsMax);
        _rest = (restMs, platform.NowMs + restMs);
        member.RetryMs = platform.NowMs + pauseMs + random.Next((pauseMs / 4) + 1);
    }

    private void DialNearest()
    {
        FindNearest();
        var near = links.Count - links.LongCount + _dials.Count;
        // A newcomer finds its neighbours without a pause.
        var isSettled = links.DirectCount > nearLinksMax && platform.NowMs - links.All[0].OpenedMs >= ReplaceAgeMs;
        foreach (var member in _nearest)
        {
            // A relayed link has its slot already, and only needs an upgrade.
            if (member.Link is not null)
            {
                TryDial(member, asLong: false);
                continue;
            }

            var hasSlot = near < NearLinksWanted || FindReplaceable(member) is not null;
            if (hasSlot && (!isSettled || platform.NowMs >= _nearDueMs) && TryDial(member, asLong: false))
                (near, _nearDueMs) = (near + 1, platform.NowMs + NearDialIntervalMs);
        }
    }

    private void FindNearest()
    {
        _nearest.Clear();
        foreach (var member in members.All)
        {
            var isLinkedOrDialling = member.Link is { IsDirect: true } || member.Dial != DialState.None;
            if (!member.HasPosition || !(isLinkedOrDialling || MayDial(member)))
                continue;
            var (at, distance) = (_nearest.Count, member.DistanceTo(Position));
            while (at > 0 && distance < _nearest[at - 1].DistanceTo(Position))
                at--;
            _nearest.Insert(at, member);
            if (_nearest.Count > NearLinksWanted)
                _nearest.RemoveAt(NearLinksWanted);
        }
    }

    private void DialLong()
    {
        var candidates = members.All.FindAll(member =>
            member is { Link: null, Dial: DialState.None } && MayDial(member) && !_nearest.Contains(member)
        );
        if (candidates.Count > 0)
            TryDial(candidates[random.Next(candidates.Count)], asLong: true);
    }

    private PeerLink? FarthestNear()
    {
        PeerLink? farthest = null;
        foreach (var link in links.All)
        {
            if (link.IsLong || platform.NowMs - link.OpenedMs < ReplaceAgeMs)
                continue;
            if (farthest is null || link.Member.DistanceTo(Position) > farthest.Member.DistanceTo(Position))
                farthest = link;
        }

        return farthest;
    }

    private bool MayDial(Member member) =>
        platform.NowMs >= Math.Max(member.RetryMs, member.BannedUntilMs) && platform.MayConnect(member.Id);

    private bool TryDial(Member member, bool asLong)
    {
        var isLinkedOrDialling = member.Link is { IsDirect: true } || member.Dial != DialState.None;
        if (isLinkedOrDialling || _dials.Count >= DialsMax || !MayDial(member))
            return false;
        if (member.Link is null && IsLarge && links.DirectCount >= WellLinkedMin && platform.NowMs < _rest.UntilMs)
            return false;
        member.IsDialledAsLong = asLong;
        _dials.Add(member);
        // The other end of a long link has no reason to dial, and neither has a crowd that has left this node out.
        if (asLong || (IsLarge && links.Count == 0) || MeshNode.OffersFirst(self, member.Id))
            Dial(member);
        else
            (member.Dial, member.DialDueMs) = (DialState.Waiting, platform.NowMs + WaitForPeerMs);
        return true;
    }

    private void Dial(Member member)
    {
        (member.Dial, member.DialDueMs) = (DialState.Dialing, platform.NowMs + ConnectTimeoutMs);
        platform.Connect(member.Id);
    }

    private void AdvanceDials()
    {
        for (var i = _dials.Count - 1; i >= 0; i--)
        {
            var member = _dials[i];
            if (platform.NowMs < member.DialDueMs)
                continue;
            if (member.Dial == DialState.Waiting)
            {
                Dial(member);
                continue;
            }

            FailDial(member);
            platform.Disconnect(member.Id, DisconnectReason.ConnectTimeout);
        }
    }
}
