namespace Egregore.Client.Core.Mesh;

/// <summary>The members that a node knows, at most <see cref="MeshNode.MembersMax"/>.</summary>
internal sealed class MemberTable(IMeshPlatform platform)
{
    public const int NameLengthMax = 64;

    /// <summary>A member without a link is forgotten after this much silence. Until then, it is redialled.</summary>
    private const int ForgetMs = 300_000;

    private readonly Dictionary<PeerId, Member> _byId = [];

    /// <summary>In the order in which they were met. Only this class changes the list.</summary>
    public List<Member> All { get; } = [];

    public Member? Find(PeerId id) => _byId.GetValueOrDefault(id);

    /// <summary>Finds or adds a member. A full table evicts the unlinked member that has been silent longest.</summary>
    public Member Meet(PeerId id, string name)
    {
        name = name.Length <= NameLengthMax ? name : name[..NameLengthMax];
        if (!_byId.TryGetValue(id, out var member))
        {
            if (All.Count >= MeshNode.MembersMax)
                ForgetOldest();
            All.Add(_byId[id] = member = new Member(id, name));
            platform.OnMemberJoined(id, name);
        }

        member.LastSeenMs = platform.NowMs;
        if (name.Length > 0)
            member.Name = name;
        return member;
    }

    public void Forget(Member member)
    {
        _byId.Remove(member.Id);
        All.Remove(member);
    }

    public void ForgetSilent()
    {
        var nowMs = platform.NowMs;
        for (var i = All.Count - 1; i >= 0; i--)
        {
            var member = All[i];
            var isIdle = member is { Link: null, Dial: DialState.None } && nowMs >= member.BannedUntilMs;
            if (isIdle && nowMs - member.LastSeenMs > ForgetMs)
                Forget(member);
        }
    }

    private void ForgetOldest()
    {
        Member? oldest = null;
        foreach (var member in All)
        {
            if (member.Link is null && (oldest is null || member.LastSeenMs < oldest.LastSeenMs))
                oldest = member;
        }

        Forget(oldest!);
    }
}
