namespace Egregore.World.Replication;

/// <summary>Where a row is relevant: in a cell, near a player, or everywhere (the default value).</summary>
/// <remarks>In a table with a radius, the cell is on a level of the <see cref="LooseGrid"/>.</remarks>
internal readonly record struct Place(ulong High, ulong Low, bool IsPlayer = false, int Level = 0)
{
    public static Place Of(Cell cell, int level) => new((ulong)cell.X, (ulong)cell.Z, Level: level);

    public static Place Of(PeerId player) => new(player.High, player.Low, IsPlayer: true);

    public Cell Cell => new((int)High, (int)Low);

    public PeerId Player => new(High, Low);
}

/// <summary>A row that at least one audience may see.</summary>
internal sealed class Entry(object row, RowVersion version, double[] motion)
{
    public object Row { get; set; } = row;

    /// <summary>What every viewer holds, unless its view says otherwise.</summary>
    public RowVersion Version { get; set; } = version;

    /// <summary>See <see cref="RowEncoder.Encode"/>.</summary>
    public double[] Motion => motion;

    public List<Member> Members { get; } = new(1);
}

/// <summary>A row within one audience.</summary>
/// <param name="entry">The row.</param>
/// <param name="handle">Its number on the wire. Each audience counts its own, so they reveal no hidden row.</param>
internal sealed class Member(Entry entry, int handle)
{
    public Entry Entry => entry;

    public int Handle => handle;

    public Channel Channel { get; set; } = null!;

    /// <summary>The last evaluation of the visibility rule that has kept it.</summary>
    public long Evaluation { get; set; }
}

/// <summary>One audience's rows in one place, and the views that cover it.</summary>
internal sealed class Channel(Audience audience, Place place)
{
    public Audience Audience => audience;

    public Place Place => place;

    public HashSet<Member> Members { get; } = [];

    public ViewSet Views { get; } = new(audience);

    /// <summary>Whether it still has to be filled, or was filled in this flush.</summary>
    public bool IsLoading { get; set; } = true;

    public bool IsFilled { get; set; }

    /// <summary>If it is filled over several flushes: the remaining rows, as they were in the first of those.</summary>
    public IEnumerator<object>? Unfilled { get; set; }
}

/// <summary>The viewers who may see the same rows of a table: everybody, a team or one player.</summary>
internal sealed class Audience(Observer observer, PeerId[] seats)
{
    private readonly Stack<int> _freeHandles = new();
    private readonly Dictionary<int, Member> _byHandle = [];

    public Observer Observer => observer;

    /// <summary>Its observer, and the further seats on a player's device. It sees what any of them sees.</summary>
    public Observer[] Observers { get; } = [observer, .. seats.Select(seat => new Observer(seat, 0))];

    /// <summary>The places that its views cover.</summary>
    public Dictionary<Place, Channel> Channels { get; } = [];

    public Dictionary<Entry, Member> Members { get; } = [];

    /// <summary>By <see cref="View.Slot"/>; null in a free slot. The last is never free.</summary>
    public List<View?> Views { get; } = [];

    /// <summary>One more than the highest handle that it has used.</summary>
    public int HandleCount { get; private set; }

    public void Add(View view)
    {
        if (!Views.Contains(null))
            Views.Add(null);
        view.Slot = Views.IndexOf(null);
        Views[view.Slot] = view;
    }

    public void Remove(View view)
    {
        Views[view.Slot] = null;
        while (Views is [.., null])
            Views.RemoveAt(Views.Count - 1);
    }

    /// <summary>Sets the lowest handles aside for untouched rows. Call it before it has members.</summary>
    public void Reserve(int handles) => HandleCount = handles;

    /// <summary>Adds a row, under its reserved handle or a free one.</summary>
    public Member Add(Entry entry, int? reserved = null)
    {
        var handle = reserved ?? (_freeHandles.TryPop(out var free) ? free : HandleCount++);
        var member = _byHandle[handle] = new Member(entry, handle);
        Members.Add(entry, member);
        entry.Members.Add(member);
        return member;
    }

    public void Remove(Member member)
    {
        Members.Remove(member.Entry);
        _byHandle.Remove(member.Handle);
        _freeHandles.Push(member.Handle);
    }

    public Member? At(int handle) => _byHandle.GetValueOrDefault(handle);
}

/// <summary>What one client holds of one table.</summary>
/// <remarks>
/// The invariant: the client holds the current version of each row in the view's channels and no other row, except as
/// <see cref="Pending"/>, <see cref="Removed"/> and <see cref="UnsentBlocks"/> say. So a client that is up to date
/// costs no memory for each row, and one that lags costs at most one entry for each, however often the row changes.
/// A row in a datagram counts as held until the <see cref="FastLane"/> finds that it is missing.
/// </remarks>
internal sealed class View(Viewer viewer, Feed feed)
{
    // Further rows vanish where the client has last had them.
    private const int LastVersionsMax = 256;

    public Viewer Viewer => viewer;

    public Feed Feed => feed;

    /// <summary>Null while the player has no team, in a table that teams see.</summary>
    public Audience? Audience { get; set; }

    /// <summary>Its index in its audience.</summary>
    public int Slot { get; set; }

    public HashSet<Place> Places { get; } = [];

    /// <summary>In a table with cells, those among <see cref="Places"/>.</summary>
    public CellWindows Cells => field ??= new(feed.Definition.HasRadius ? LooseGrid.Levels : 1);

    /// <summary>By handle, the rows that the client has not been sent yet, or only in an older version.</summary>
    public Dictionary<int, PendingRow> Pending { get; } = [];

    /// <summary>Null unless the view is of a large table, and its viewer is still joining.</summary>
    public UnsentBlocks? UnsentBlocks { get; set; }

    /// <summary>The channels that it waits for.</summary>
    public Queue<Channel> Loading { get; } = new();

    /// <summary>The rows that were read for it while it waited.</summary>
    public long FilledRows { get; set; }

    /// <summary>
    /// Whether its viewer is joining and has none of its rows, so that they may take several flushes.
    /// </summary>
    public bool MayWait =>
        viewer.IsReset
        && feed.Publisher.CanSlice
        && (UnsentBlocks is { } unsent ? !unsent.HasBegun : Unsent.HasFlag(SectionParts.Layout));

    /// <summary>The handles of rows that the client has to drop. They never wait for their priority.</summary>
    public List<int> Removed { get; } = [];

    /// <summary>How deleted rows have ended, for the next delta.</summary>
    public List<LastVersion> LastVersions { get; } = [];

    /// <summary>
    /// The rows of the next delta that its player has written: twice the handle, plus 1 for a removal.
    /// </summary>
    public List<int> OwnRows { get; } = [];

    /// <summary>The records for the delta that is being written.</summary>
    public List<(int Handle, Range Bytes, Baseline? Baseline)> Chosen { get; } = [];

    /// <summary>By handle, for the fast rows that were sent since the viewer's channel first opened.</summary>
    public Dictionary<int, Baseline> Baselines { get; } = [];

    /// <summary>The number of the delta with the table's layout, without which no datagram can be read.</summary>
    public uint LayoutDelta { get; set; } = uint.MaxValue;

    public bool TakesDatagrams =>
        viewer.Lane is { IsOpen: true } lane && feed.Definition.IsFast && LayoutDelta <= lane.AckedDelta;

    /// <summary>What the next section has to say besides rows.</summary>
    public SectionParts Unsent { get; set; } = SectionParts.Layout;

    /// <summary>The reading of the table's clock in the last reliable section.</summary>
    public long ClockMs { get; set; }

    /// <summary>The last reading on either lane, and its datagram, or 0.</summary>
    public (long Ms, uint Datagram) SentClock { get; set; }

    /// <summary>Whether the client needs the clock to move its rows on.</summary>
    public bool IsClockDue => MovingCount > 0 && SentClock.Ms != feed.ClockMs;

    /// <summary>How many of the client's rows have a velocity.</summary>
    public int MovingCount { get; set; }

    /// <summary>Whether it is in <see cref="Viewer.DueViews"/>.</summary>
    public bool IsDue { get; set; }

    public void MarkDue()
    {
        if (!IsDue)
            viewer.DueViews.Add(this);
        IsDue = true;
    }

    /// <summary>Records that a row differs from the version that the client holds.</summary>
    /// <param name="member">The row.</param>
    /// <param name="had">That version; null if it holds none.</param>
    /// <param name="isLoad">Whether the row is part of a place that has come into range.</param>
    /// <param name="isDistant">See <see cref="PendingRow"/>.</param>
    public void Change(Member member, RowVersion? had, bool isLoad = false, bool isDistant = false)
    {
        if (UnsentBlocks?.Contains(member.Handle) == true)
            return;
        Pending.TryAdd(member.Handle, new PendingRow(member, had, feed.Publisher.FlushCount, isLoad, isDistant));
        viewer.LoadedBytes += isLoad ? Feed.BytesPerRead + member.Entry.Version.Tail.Length : 0;
        MarkDue();
        if (Pending.Count >= UnsentBlocks.RowsMin && MayWait)
            SendInSlices();
    }

    /// <summary>Call it only while <see cref="MayWait"/>.</summary>
    public void SendInSlices()
    {
        UnsentBlocks ??= new();
        Pending.Clear();
    }

    public bool Covers(Member member) => member.Channel.Members.Contains(member) && member.Channel.Views.Contains(this);

    public bool IsForDatagram(in PendingRow row) => row is { Had: not null, IsUrgent: false } && TakesDatagrams;

    /// <summary>Makes a row pending if the client may lack its last datagram.</summary>
    public void RepeatIfUnacked(Baseline baseline)
    {
        var isHeld = Baselines.GetValueOrDefault(baseline.Member.Handle) == baseline;
        if (isHeld && baseline.Sent > baseline.Acked.Datagram)
            Change(baseline.Member, baseline.Member.Entry.Version);
    }

    /// <summary>Makes sure that the client has a row's current state after the next reliable delta.</summary>
    public void Hurry(Member member)
    {
        if (Baselines.TryGetValue(member.Handle, out var baseline))
            RepeatIfUnacked(baseline);
        if (Pending.TryGetValue(member.Handle, out var pending))
        {
            Pending[member.Handle] = pending with { IsUrgent = true };
        }
        else if (TakesDatagrams && member.Entry.Version.IsMoving && Covers(member))
        {
            Unsent |= SectionParts.Clock;
            MarkDue();
        }
    }

    /// <summary>Hurries a row that its player has written, and has the client show it at once.</summary>
    public void HurryOwn(Member member)
    {
        Hurry(member);
        if (feed.IsTimed && Pending.ContainsKey(member.Handle))
            OwnRows.Add(2 * member.Handle);
    }

    /// <summary>Call it before a row that its player has deleted is removed.</summary>
    public void OnOwnDeletion(Member member)
    {
        if (feed.IsTimed && Covers(member))
            OwnRows.Add((2 * member.Handle) + 1);
    }

    /// <summary>Call it before a deleted row is removed. The member is null if its audience never had it.</summary>
    public void AddLastVersion(Member? member, RowVersion version)
    {
        if (viewer.IsReset || LastVersions.Count == LastVersionsMax)
            return;
        var had = member is not null && Covers(member) ? HeldVersionOf(member) : null;
        var baseline = had is null ? null : Baselines.GetValueOrDefault(member!.Handle) ?? new Baseline(member, had);
        LastVersions.Add(new(version, baseline, IsMoving: had is { IsMoving: true }));
        MarkDue();
    }

    /// <summary>Moves a pending row to <see cref="Chosen"/>.</summary>
    public void Choose(in Candidate candidate, Range record)
    {
        var (member, had, baseline) = (candidate.Row.Member, candidate.Row.Had, candidate.Baseline);
        Pending.Remove(member.Handle);
        MovingCount += (member.Entry.Version.IsMoving ? 1 : 0) - (had is { IsMoving: true } ? 1 : 0);
        if (viewer.Lane is { NextDelta: > 0 } lane && feed.Definition.IsFast)
        {
            baseline ??= Baselines[member.Handle] = new Baseline(member, had ?? member.Entry.Version);
            if (!candidate.IsForDatagram)
                baseline.Restart(lane);
            else if (member.Entry.Version.IsMoving && !had!.IsMoving)
                lane.RepeatStart(this, baseline);
        }

        Chosen.Add((member.Handle, record, baseline));
    }

    /// <summary>Call it after a section was written. It releases the memory of a large load.</summary>
    public void EndSection()
    {
        const int CapacityMax = 16_384;
        Chosen.Clear();
        if (Pending.Count > 0)
            return;
        // Without this, the dictionary would reuse its entries in reverse, and the gaps between handles would grow.
        Pending.Clear();
        if (Chosen.Capacity + Removed.Capacity <= CapacityMax)
            return;
        Chosen.TrimExcess();
        Removed.TrimExcess();
        Pending.TrimExcess();
    }

    public void Remove(Member member)
    {
        var had = HeldVersionOf(member);
        Baselines.Remove(member.Handle);
        Pending.Remove(member.Handle);
        if (had is null)
            return;
        MovingCount -= had.IsMoving ? 1 : 0;
        Removed.Add(member.Handle);
        MarkDue();
    }

    private RowVersion? HeldVersionOf(Member member) =>
        UnsentBlocks?.Contains(member.Handle) == true ? null
        : Pending.TryGetValue(member.Handle, out var pending) ? pending.Had
        : member.Entry.Version;
}

/// <summary>A deleted row as it was last committed. Clients draw it, and do not store it.</summary>
/// <param name="Version">It has no velocity.</param>
/// <param name="Baseline">What the client holds of the row; null if it never got it.</param>
/// <param name="IsMoving">Whether the client would move the row on until its removal arrives.</param>
internal readonly record struct LastVersion(RowVersion Version, Baseline? Baseline, bool IsMoving);

/// <param name="Member">The row.</param>
/// <param name="Had">The version that the client holds; null if none.</param>
/// <param name="SinceFlush">The flush since which it has waited.</param>
/// <param name="IsUrgent">Whether it goes into the next reliable delta whatever its priority.</param>
/// <param name="IsDistant">Whether it may wait for <see cref="Publisher.DistantRowsMs"/>.</param>
internal readonly record struct PendingRow(
    Member Member,
    RowVersion? Had,
    long SinceFlush,
    bool IsUrgent,
    bool IsDistant
);

/// <summary>A pending row that the message which is being written may take.</summary>
internal readonly struct Candidate(View view, PendingRow row)
{
    public readonly View View = view;
    public readonly PendingRow Row = row;
    public readonly bool IsForDatagram = view.IsForDatagram(row);
    public readonly Baseline? Baseline = view.Baselines.TryGetValue(row.Member.Handle, out var found) ? found : null;

    /// <summary>The version on which its record builds; null for a new row.</summary>
    public RowVersion? Base =>
        Baseline is null ? Row.Had
        : IsForDatagram ? Baseline.Acked.Version
        : Baseline.Reliable;
}

/// <summary>What one session is sent.</summary>
internal sealed class Viewer(ulong session, PeerId player)
{
    private Viewer? _owner;

    public ulong Session => session;

    public PeerId Player => player;

    /// <summary>The further seats on its device.</summary>
    public List<Viewer> Seats { get; } = [];

    /// <summary>Those whose rows its views include: their joins are durable.</summary>
    public PeerId[] ShownSeats { get; set; } = [];

    /// <summary>Whether <see cref="ShownSeats"/> lags behind <see cref="Seats"/>.</summary>
    public bool HaveSeatsChanged { get; set; }

    /// <summary>Nothing is sent while it is false.</summary>
    public bool IsConnected { get; set; }

    /// <summary>The ticks of a rollback room that its client runs, and whose events it emits itself.</summary>
    public (long After, long Last) SimulatedTicks { get; set; }

    /// <summary>Whether its changes wait for a later flush, unless they answer a call.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Whether it gets no events, as for a delayed spectator.</summary>
    public bool IsDelayed { get; set; }

    /// <summary>The tables that its client is not sent. It may shrink only with a reset.</summary>
    public Predicate<TableDefinition>? Skips { get; set; }

    /// <summary>Whether a call was answered since the last delta. The client then awaits that transaction.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>
    /// The transaction of its player's join. Its first rows wait for that, so they include its changes.
    /// </summary>
    public ulong OpenedAt { get; set; }

    /// <summary>The transaction of the last delta.</summary>
    public ulong SentTransaction { get; set; }

    /// <summary>When the last delta was sent, on the host's clock.</summary>
    public long SentMs { get; set; }

    /// <summary>The seat rules that its client has predicted, until they are durable.</summary>
    public Queue<(ulong Transaction, uint Tick)> RuleTicks => field ??= new();

    /// <inheritdoc cref="DeltaHeader.ConfirmedTick"/>
    public ushort? ConfirmedTick { get; set; }

    /// <summary>Null for no limit.</summary>
    public RowBudget? Budget { get; set; }

    /// <summary>Null if the client need not acknowledge anything.</summary>
    public SendWindow? Window { get; set; }

    /// <summary>Null if the game has no fast table, or the connection cannot have datagrams.</summary>
    public FastLane? Lane { get; set; }

    /// <summary>The players that it sees, or null if that has not changed since the last flush.</summary>
    public List<PeerId>? NewNeighbours { get; set; }

    /// <summary>The transaction after which it saw them.</summary>
    public ulong NeighboursAt { get; set; }

    /// <summary>Null until the connection's first rows are loaded.</summary>
    public List<View>? Views { get; set; }

    /// <summary>The views that have something to send.</summary>
    public List<View> DueViews { get; } = [];

    public Viewpoints Viewpoints { get; } = new();

    /// <summary>The last period of <see cref="Publisher.DistantRowsMs"/> in which it was sent distant rows.</summary>
    public long DistantPeriod { get; set; }

    /// <summary>Whether the next delta is the connection's first.</summary>
    public bool IsReset { get; set; }

    /// <summary>Whether some parts of that delta have been sent.</summary>
    public bool IsMidDelta { get; set; }

    /// <summary>The cost of the loads of this flush.</summary>
    public long LoadedBytes { get; set; }

    /// <summary>The changes of its own calls, which wait neither for their priority nor for the drawn time.</summary>
    public Queue<(ulong Transaction, RowChange Change)> Written { get; } = new();

    /// <summary>The events that follow the next delta.</summary>
    public List<(byte[] Message, EventTiming Timing)> Events { get; } = [];

    public long EventBytes { get; set; }

    public bool Simulates(long tick) => tick > SimulatedTicks.After && tick <= SimulatedTicks.Last;

    /// <summary>Makes it one of another viewer's <see cref="Seats"/>, or of none.</summary>
    public void SetOwner(Viewer? owner)
    {
        _owner?.Seats.Remove(this);
        _owner?.HaveSeatsChanged = true;
        _owner = owner;
        owner?.Seats.Add(this);
        owner?.HaveSeatsChanged = true;
    }
}
