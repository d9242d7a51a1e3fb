using Egregore.Protocol;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Replication;

/// <summary>
/// Interest management: decides which motion states each viewer is sent, and how often. Sans-I/O: the host sets
/// accepted states, updates each viewer's relevant set, and once a tick asks for the bytes of each viewer's snapshot.
/// <para>
/// A snapshot holds what has changed since the states that the viewer is known to have (see
/// <see cref="SnapshotReader"/>). Priority decides the rates: the nearest <see cref="InterestOptions.Focus"/> at
/// every tick, the others from <see cref="NearRateHz"/> down to once a second with distance. A body that did not move
/// is not sent again. Each viewer has a byte budget that grows with the number of bodies nearby. Everything else the
/// host sends is charged to it, and snapshots shrink to fit, down to a quarter of the budget. Delayed bodies gain
/// credit, so none starves.
/// </para>
/// <para>
/// Viewers extrapolate (dead reckoning): with the body's last input, or along a straight line if they lack the game's
/// rules. So a moving body is due only when that would go wrong, and in a refresh about twice a second.
/// </para>
/// <para>
/// A full relevant set is stable, since a new member costs an introduction, a whole state and its rows. The
/// <see cref="NearBodies"/> nearest always get in. Any other body must be much nearer than the one that it replaces.
/// </para>
/// </summary>
/// <remarks>
/// One thread. It allocates only when a body joins or a relevant set grows. A snapshot costs O(relevant
/// bodies), and an update of a relevant set O(bodies in range).
/// </remarks>
internal sealed class InterestManager
{
    /// <summary>
    /// The largest packed state of a game, without its position. The server adds one byte of its own.
    /// </summary>
    public const int PackedBytesMax = 64;

    public const int NearRateHzDefault = 4;

    /// <summary>
    /// This many of the nearest bodies are always relevant, and never slowed by load shedding. An update replaces at
    /// most as many members of a full set.
    /// </summary>
    public const int NearBodies = 16;

    // A body replaces a member at this share of its squared distance, which is three quarters of the distance.
    private const double MuchNearer = 0.75 * 0.75;

    private const int FarRateHz = 1;

    // A packet's headers are larger than several records. So these records wait for company: a change of course
    // outside of the focus, and the refresh of a body that moves as predicted.
    private const int FarWaitMs = 150;
    private const int RefreshWaitMs = 400;

    // In turns, a distant body that moves as predicted is due after this long. Clients extrapolate for a second.
    private const int DistantRefreshMs = 750;

    // An acknowledgement covers 32 snapshots, so it is applied this often to the bodies that wait.
    private const int AckSnapshots = 24;

    // Between these numbers of relevant bodies, a viewer's budget grows linearly.
    private const int FewBodies = 20;
    private const int ManyBodies = 100;

    private const int CreditMax = 16 * InterestViewer.Due;

    private readonly InterestOptions _options;
    private readonly int _capacity;
    private readonly int _rateHz;
    private readonly int _packedBytes;
    private readonly InterestGrid _grid;
    private readonly InterestViewer?[] _viewers;
    private readonly SnapshotBody?[] _bodies;
    private readonly HashSet<SnapshotBody> _placed = [];
    private readonly ushort[] _generations;
    private readonly ushort[] _free;

    // During an update, the ranks of the set's members by their handles; otherwise 0.
    private readonly long[] _ranks;
    private readonly long[] _outsiders;
    private readonly long[] _scratch;
    private readonly ushort[] _entered;
    private readonly ushort[] _left;
    private readonly long[] _due;
    private readonly int[] _sizes;
    private readonly Eye[] _eyes = new Eye[ProtocolLimits.SeatsMax];
    private int _freeHead;
    private int _enteredCount;
    private int _leftCount;

    /// <param name="options">The radius and the budgets.</param>
    /// <param name="capacity">The maximum number of bodies.</param>
    /// <param name="rateHz">Snapshots per second.</param>
    /// <param name="packedBytes">The size of a packed state, without its position.</param>
    public InterestManager(InterestOptions options, int capacity, int rateHz, int packedBytes)
    {
        _options = options;
        _capacity = capacity;
        _rateHz = rateHz;
        _packedBytes = packedBytes;
        var slots = capacity + 1;
        _grid = new InterestGrid(capacity);
        _viewers = new InterestViewer?[slots];
        _bodies = new SnapshotBody?[slots];
        _generations = new ushort[slots];
        _ranks = new long[slots];
        _outsiders = new long[options.RelevantMax];
        _scratch = new long[options.RelevantMax];
        _free = new ushort[capacity];
        for (var i = 0; i < capacity; i++)
            _free[i] = (ushort)(i + 1);
        _entered = new ushort[options.RelevantMax];
        _left = new ushort[options.RelevantMax];
        _due = new long[options.RelevantMax];
        _sizes = new int[options.RelevantMax];
    }

    /// <summary>Decides whether a viewer may see a body in range. If null, all bodies in range are visible.</summary>
    public Func<ushort, ushort, bool>? IsVisible { get; init; }

    /// <summary>Whether bodies are relevant at any distance, as in a room whose clients simulate all of it.</summary>
    internal bool IsRangeUnlimited { get; init; }

    /// <summary>The update rate of the nearest bodies outside the focus.</summary>
    public int NearRateHz { get; init; } = NearRateHzDefault;

    /// <summary>
    /// Whether steps depend on things that clients know only roughly, such as other players. Every change of direction
    /// is then sent, and not only changes of the input.
    /// </summary>
    public bool AreStepsUncertain { get; set; }

    /// <summary>The number of the snapshots that <see cref="Compose"/> writes next.</summary>
    public uint Number { get; private set; } = 1;

    /// <summary>The number of bodies.</summary>
    public int Count { get; private set; }

    /// <summary>
    /// Bodies that the last <see cref="UpdateRelevance"/> added to the viewer's relevant set, nearest first. Valid
    /// until the next call.
    /// </summary>
    public ReadOnlySpan<ushort> Entered => _entered.AsSpan(0, _enteredCount);

    /// <summary>
    /// Bodies that the last <see cref="UpdateRelevance"/> removed from the viewer's relevant set. A handle in both
    /// lists now belongs to another body. Valid until the next call.
    /// </summary>
    public ReadOnlySpan<ushort> Left => _left.AsSpan(0, _leftCount);

    private long Range => IsRangeUnlimited ? InterestGrid.Unlimited : (long)_options.Radius << 8;

    private int NearCount => Math.Max(NearBodies, _options.Focus);

    /// <summary>
    /// Allocates a handle for a body, which is also a viewer. False if none is free. Handles are reused as late as
    /// possible.
    /// </summary>
    public bool TryJoin(out ushort handle)
    {
        handle = 0;
        if (Count == _capacity)
            return false;
        handle = _free[_freeHead];
        _freeHead = (_freeHead + 1) % _capacity;
        Count++;
        Invariant.Check(_viewers[handle] is null);
        _viewers[handle] = new InterestViewer();
        _bodies[handle] ??= new SnapshotBody(_packedBytes);
        return true;
    }

    /// <summary>Says that a body's latest state does not follow from its previous input.</summary>
    internal void MarkUnpredictable(ushort handle, bool isTeleport = false)
    {
        _bodies[handle]!.UnpredictableAt = _bodies[handle]!.ChangedAt;
        if (isTeleport)
            _bodies[handle]!.Jump();
    }

    /// <summary>Says whether a viewer's client lacks the game's rules.</summary>
    internal void SetThin(ushort viewer, bool isThin) => ViewerOf(viewer).IsThin = isThin;

    /// <summary>A body, for its own thin client.</summary>
    internal SnapshotBody BodyOf(ushort handle) => _bodies[handle]!;

    /// <summary>Makes a body's latest state due for its viewers at any distance, within their budgets.</summary>
    internal void SendAtOnce(ushort handle) => _bodies[handle]!.UrgentAt = _bodies[handle]!.ChangedAt;

    /// <summary>
    /// The bodies within a range, visible or not, as <see cref="InterestGrid.Around"/> lists them. Valid until the next
    /// search or update.
    /// </summary>
    internal ReadOnlySpan<long> Within(ushort viewer, int blocks) =>
        _grid.Around(viewer, (long)Math.Min(blocks, _options.Radius) << 8);

    /// <summary>
    /// The viewers that should soon learn of a body's arrival or departure: those with few others in sight, and those
    /// to which it is one of the nearest. Listed as by <see cref="Within"/>.
    /// </summary>
    internal ReadOnlySpan<long> CloseViewersOf(ushort handle)
    {
        var around = _grid.Contains(handle) ? _grid.Around(handle, Outer(Range)) : [];
        var count = 0;
        foreach (var rank in around)
        {
            var viewer = _viewers[(ushort)rank]!;
            if (viewer.Count <= 2 * NearBodies || rank >> 16 < viewer.NearRank >> 16)
                around[count++] = rank;
        }

        return around[..count];
    }

    /// <summary>Whether a body is within the radius of a viewer and visible to it, however many are nearer.</summary>
    internal bool CanSee(ushort viewer, ushort other) =>
        _grid.Contains(other)
        && Math.Sqrt(_grid.RankOf(other, viewer) >> 16) <= _options.Radius << 8
        && IsVisible?.Invoke(viewer, other) != false;

    /// <summary>
    /// Resets a viewer that has a new connection: the next update of its relevant set lists all bodies again. Its body
    /// stays.
    /// </summary>
    public void ClearView(ushort handle)
    {
        ViewerOf(handle).Count = 0;
        ViewerOf(handle).Near.Clear();
    }

    /// <summary>
    /// Frees a handle. Viewers get no more states of it, and it leaves their relevant sets at the next update.
    /// </summary>
    public void Leave(ushort handle)
    {
        _ = ViewerOf(handle);
        _grid.Remove(handle);
        _placed.Remove(_bodies[handle]!);
        _bodies[handle]!.Clear();
        _generations[handle]++;
        _viewers[handle] = null;
        _free[(_freeHead + _capacity - Count) % _capacity] = handle;
        Count--;
    }

    /// <summary>Sets a body's position, in 1/256 unit, and the rest of its packed state.</summary>
    public void SetBody(ushort handle, int x, int y, int z, ReadOnlySpan<byte> packed)
    {
        _ = ViewerOf(handle);
        if (!_grid.Contains(handle))
            _placed.Add(_bodies[handle]!);
        _grid.Place(handle, x, z);
        _bodies[handle]!.Set([x, y, z], packed, Number);
    }

    /// <summary>A body's last position, in 1/256 unit. False if it has none.</summary>
    public bool TryPosition(ushort handle, out int x, out int y, out int z)
    {
        x = y = z = 0;
        if (!_grid.Contains(handle))
            return false;
        var axes = _bodies[handle]!.Axes;
        (x, y, z) = (axes[0], axes[1], axes[2]);
        return true;
    }

    /// <summary>Whether a body is in a viewer's relevant set, and not an earlier one with its handle.</summary>
    internal bool IsRelevantTo(ushort viewer, ushort handle) =>
        IndexOf(ViewerOf(viewer), handle) is >= 0 and var index
        && ViewerOf(viewer).List[index].Generation == _generations[handle];

    /// <summary>
    /// Charges a viewer's budget for messages other than snapshots. The debt is at most one second's worth.
    /// </summary>
    public void Charge(ushort viewer, int bytes)
    {
        var interest = ViewerOf(viewer);
        interest.Tokens = Math.Max(
            interest.Tokens - ((long)bytes * _rateHz),
            -AllowedBytesPerSecond(interest.Count) * (long)_rateHz
        );
    }

    /// <summary>The budget, in bytes per second, of a viewer with this many relevant bodies.</summary>
    public int AllowedBytesPerSecond(int bodies)
    {
        var over = Math.Clamp(bodies, FewBodies, ManyBodies) - FewBodies;
        return _options.BytesPerSecond + (int)(3L * _options.BytesPerSecond * over / (2 * (ManyBodies - FewBodies)));
    }

    /// <summary>The size of a viewer's relevant set.</summary>
    public int RelevantCount(ushort viewer) => ViewerOf(viewer).Count;

    /// <summary>
    /// Gets one member of a viewer's relevant set. False if its body has left since the last update: its handle is then
    /// free, or belongs to a body that this viewer may not see.
    /// </summary>
    /// <param name="viewer">The viewer's handle.</param>
    /// <param name="index">Below <see cref="RelevantCount"/>.</param>
    /// <param name="handle">The member's handle.</param>
    public bool TryGetRelevant(ushort viewer, int index, out ushort handle)
    {
        ref var member = ref ViewerOf(viewer).List[index];
        handle = member.Handle;
        return member.Generation == _generations[handle];
    }

    /// <summary>Updates a viewer's relevant set, and the priorities in it.</summary>
    /// <param name="viewer">The viewer's handle.</param>
    /// <param name="rangeRaw">Narrows the radius for this viewer, in 1/256 unit.</param>
    /// <param name="seats">
    /// The further seats of its device, which must have positions. They are always relevant, and so is what they see.
    /// A body's priority follows from the nearest seat that sees it.
    /// </param>
    /// <returns>
    /// Whether the set has changed. <see cref="Entered"/> and <see cref="Left"/> list the changes.
    /// </returns>
    public bool UpdateRelevance(
        ushort viewer,
        long rangeRaw = InterestGrid.Unlimited,
        ReadOnlySpan<Eye> seats = default
    )
    {
        var interest = ViewerOf(viewer);
        _enteredCount = 0;
        _leftCount = 0;
        if (!_grid.Contains(viewer))
            return false;

        _eyes[0] = new Eye(viewer, rangeRaw);
        seats.CopyTo(_eyes.AsSpan(1));
        var eyes = _eyes.AsSpan(0, 1 + seats.Length);
        var members = RankMembers(eyes, interest);
        var free = _options.RelevantMax - members.Length;
        var outsiders = FindOutsiders(eyes, Math.Min(free + NearCount, _options.RelevantMax));
        interest.NearRank = RankAt(NearCount, members, outsiders);
        var focusRank = RankAt(_options.Focus + seats.Length, members, outsiders);
        foreach (var rank in outsiders)
        {
            if (_enteredCount >= free)
            {
                var share = rank <= interest.NearRank ? 1 : MuchNearer;
                if (rank >> 16 >= share * (members[^1] >> 16))
                    break;
                _ranks[(ushort)members[^1]] = 0;
                members = members[..^1];
            }

            _entered[_enteredCount++] = (ushort)rank;
        }

        RemoveUnranked(interest);
        Insert(interest, outsiders[.._enteredCount]);
        interest.Near.Clear();
        for (ushort i = 0; i < interest.Count; i++)
        {
            ref var other = ref interest.List[i];
            (var rank, _ranks[other.Handle]) = (_ranks[other.Handle], 0);
            other.Weight = rank <= focusRank ? InterestViewer.Due : WeightAt((long)Math.Sqrt(rank >> 16));
            other.IsDistant = rank > interest.NearRank;
            if (!other.IsDistant)
                interest.Near.Add(i);
        }

        return _enteredCount + _leftCount > 0;
    }

    /// <summary>Call it before the viewers' snapshots are composed.</summary>
    /// <param name="seconds">The time of the ticks since the last call; above 0.</param>
    public void BeginSnapshots(double seconds)
    {
        foreach (var body in _placed)
            body.Reckon(Number, seconds);
    }

    /// <summary>Call it after all viewers have received their snapshot, and before any body is moved again.</summary>
    public void EndSnapshots() => Number++;

    /// <summary>Writes the states that are due for this viewer at this tick; called once a tick.</summary>
    /// <param name="viewer">The viewer's handle.</param>
    /// <param name="overheadBytes">A snapshot's size without its records. It is charged if there are any.</param>
    /// <param name="destination">Receives whole records; what does not fit waits for the next tick.</param>
    /// <param name="isRefresh">Whether it includes the bodies that move as predicted.</param>
    /// <param name="acked">The snapshots that the viewer has acknowledged; null if this one cannot be lost.</param>
    /// <param name="ackTicks">A snapshot that is unacknowledged after this many ticks counts as lost.</param>
    /// <param name="scope">The bodies to consider.</param>
    /// <returns>Bytes written; 0 if nothing is due.</returns>
    public int Compose(
        ushort viewer,
        int overheadBytes,
        Span<byte> destination,
        bool isRefresh = false,
        SnapshotSet? acked = null,
        int ackTicks = 0,
        SnapshotScope scope = SnapshotScope.All
    )
    {
        var interest = ViewerOf(viewer);
        var allowed = AllowedBytesPerSecond(interest.Count);
        interest.Tokens = Math.Min(interest.Tokens + allowed, (long)allowed * _rateHz / 2);
        // However much else is sent, players must not freeze.
        interest.Reserve = Math.Min(interest.Reserve + (allowed / 4), (long)allowed * _rateHz / 8);
        var tokens = Math.Max(interest.Tokens, interest.Reserve);
        var room = (int)Math.Min((tokens / _rateHz) - overheadBytes, destination.Length);
        var due = CountDue(interest, isRefresh, acked.GetValueOrDefault(), ackTicks, scope);
        interest.Skipped = scope == SnapshotScope.Near ? interest.Skipped + 1 : 0;
        foreach (ref var other in (interest.Skipped + 1) % AckSnapshots == 0 ? interest.Members : [])
            other.Acknowledge(acked.GetValueOrDefault());
        var sizeMax = _bodies[viewer]!.RecordBytesMax;
        if (due == 0 || room < sizeMax)
            return 0;
        if (due * sizeMax > room)
            due = ChooseDue(interest, due, room);

        var written = 0;
        ushort last = 0;
        for (var i = 0; i < due; i++)
        {
            ref var other = ref interest.List[(int)(_due[i] & 0xFFFF)];
            other.Credit = Math.Min(other.Credit - InterestViewer.Due, InterestViewer.Due - 1);
            written += _bodies[other.Handle]!.Write(
                destination[written..],
                other.Handle,
                last,
                other.AckedAt,
                interest.IsThin
            );
            other.IsStale = false;
            other.Sent = other.Sent.With(Number);
            other.AckedAt = acked is null ? Number : other.AckedAt;
            last = other.Handle;
        }

        var spent = (long)(written + overheadBytes) * _rateHz;
        interest.Tokens = Math.Max(interest.Tokens - spent, -(long)allowed * _rateHz);
        interest.Reserve = Math.Max(0, interest.Reserve - spent);
        return written;
    }

    /// <summary>
    /// Chooses among more due bodies than fit. The highest credit wins: the longest wait relative to its priority.
    /// </summary>
    /// <param name="interest">The viewer.</param>
    /// <param name="due">The number of due bodies.</param>
    /// <param name="room">The available space, in bytes.</param>
    /// <returns>How many fit. They are moved to the front, in the order of their handles.</returns>
    private int ChooseDue(InterestViewer interest, int due, int room)
    {
        var total = 0;
        foreach (var one in _due.AsSpan(0, due))
        {
            ref var other = ref interest.List[(ushort)one];
            total += _sizes[(ushort)one] = _bodies[other.Handle]!.SizeMax(other.AckedAt, interest.IsThin);
        }

        if (total <= room)
            return due;
        _due.AsSpan(0, due).Sort();
        var chosen = 0;
        for (var i = due - 1; (room -= _sizes[(ushort)_due[i]]) >= 0; i--)
            _scratch[chosen++] = (ushort)_due[i];
        _scratch.AsSpan(0, chosen).Sort();
        _scratch.AsSpan(0, chosen).CopyTo(_due);
        return chosen;
    }

    private static int IndexOf(InterestViewer interest, ushort handle)
    {
        for (var (low, high) = (0, interest.Count - 1); low <= high; )
        {
            var middle = (low + high) / 2;
            if (interest.List[middle].Handle == handle)
                return middle;
            (low, high) = interest.List[middle].Handle < handle ? (middle + 1, high) : (low, middle - 1);
        }

        return -1;
    }

    /// <summary>Lists the due bodies, unless all of them can wait to share a later packet.</summary>
    private int CountDue(InterestViewer interest, bool isRefresh, SnapshotSet acked, int ackTicks, SnapshotScope scope)
    {
        var (due, needsPacket) = (0, isRefresh || scope == SnapshotScope.Turn);
        var seesTurns = interest.IsThin || AreStepsUncertain;
        var count = scope == SnapshotScope.Near ? interest.Near.Count : interest.Count;
        var refreshAge = DistantRefreshMs * _rateHz / 1_000;
        for (var next = 0; next < count; next++)
        {
            var i = scope == SnapshotScope.Near ? interest.Near[next] : next;
            ref var other = ref interest.List[i];
            var (body, sentAt, isLost) = (_bodies[other.Handle]!, other.Sent.Newest, false);
            if (other.AckedAt < sentAt)
            {
                other.Acknowledge(acked);
                isLost = other.AckedAt < sentAt && (acked.Newest > sentAt || Number - sentAt > ackTicks);
            }

            // A loss does not make a body urgent, since the viewer could claim any.
            var isUrgent = sentAt < body.UrgentAt;
            var hasWaited = scope == SnapshotScope.Turn && other.IsDistant;
            // Weights are rounded down, which must not cost a body a whole turn.
            var gain = hasWaited ? (other.Weight + 1) * (interest.Skipped + 1) : other.Weight;
            other.Credit = Math.Min(other.Credit + (isUrgent ? InterestViewer.Due : gain), CreditMax);
            other.IsStale |= (hasWaited ? Number - sentAt >= refreshAge : isRefresh) & (body.ChangedAt > sentAt);
            var isSurprise = isLost || body.UnpredictableAt > sentAt || (seesTurns && body.TurnedAt > sentAt);
            if (!(isUrgent || isSurprise || other.IsStale) || other.Generation != _generations[other.Handle])
            {
                other.Credit = Math.Min(other.Credit, InterestViewer.Due);
            }
            else if (other.Credit >= InterestViewer.Due)
            {
                _due[due++] = ((long)other.Credit << 16) | (uint)i;
                needsPacket = needsPacket || isUrgent || HasWaitedEnough(other, isSurprise);
            }
        }

        return needsPacket ? due : 0;
    }

    private bool HasWaitedEnough(in InterestViewer.Relevant other, bool isSurprise)
    {
        var surpriseWaitMs = other.Weight < InterestViewer.Due ? FarWaitMs : 0;
        var waitMs = isSurprise ? surpriseWaitMs : RefreshWaitMs;
        return other.Credit >= Math.Min(InterestViewer.Due + (other.Weight * _rateHz * waitMs / 1_000), CreditMax);
    }

    /// <summary>The highest of the lowest ranks in two sorted lists.</summary>
    private static long RankAt(int count, ReadOnlySpan<long> some, ReadOnlySpan<long> others)
    {
        if (count > some.Length + others.Length)
            return long.MaxValue;
        var rank = 0L;
        for (var (i, j) = (0, 0); i + j < count; )
            rank = j == others.Length || (i < some.Length && some[i] < others[j]) ? some[i++] : others[j++];
        return rank;
    }

    /// <summary>Hysteresis: a relevant body stays until it is an eighth beyond the range.</summary>
    private static long Outer(long range) => range + (range / 8);

    /// <summary>Adds a rank to a sorted list, which loses its last one if it is full. Returns its new length.</summary>
    private static int InsertSorted(Span<long> ranks, int count, long rank)
    {
        count = Math.Min(count + 1, ranks.Length);
        var at = count - 1;
        for (; at > 0 && ranks[at - 1] > rank; at--)
            ranks[at] = ranks[at - 1];
        ranks[at] = rank;
        return count;
    }

    private long RangeOf(Eye eye) => IsRangeUnlimited ? Range : Math.Min(eye.RangeRaw, Range);

    /// <summary>A body's rank from the nearest eye that sees it; 0 if none does.</summary>
    private long RankFrom(ReadOnlySpan<Eye> eyes, ushort other, bool isMember)
    {
        var nearest = 0L;
        foreach (var eye in eyes)
        {
            var (rank, range) = (_grid.RankOf(other, eye.Handle), isMember ? Outer(RangeOf(eye)) : RangeOf(eye));
            var isNearer = rank >> 16 <= range * range && (nearest == 0 || rank < nearest);
            if (isNearer && (other == eye.Handle || IsVisible?.Invoke(eye.Handle, other) != false))
                nearest = rank;
        }

        return nearest;
    }

    /// <summary>The sorted ranks of the members that the viewer can still see.</summary>
    private Span<long> RankMembers(ReadOnlySpan<Eye> eyes, InterestViewer interest)
    {
        var count = 0;
        foreach (ref var other in interest.Members)
        {
            var isThere = other.Generation == _generations[other.Handle];
            if (isThere && RankFrom(eyes, other.Handle, isMember: true) is not 0 and var rank)
                _scratch[count++] = _ranks[other.Handle] = rank;
        }

        _scratch.AsSpan(0, count).Sort();
        return _scratch.AsSpan(0, count);
    }

    /// <summary>The sorted ranks of the nearest visible bodies that are not members.</summary>
    private Span<long> FindOutsiders(ReadOnlySpan<Eye> eyes, int countMax)
    {
        var nearest = _outsiders.AsSpan(0, countMax);
        var count = 0;
        foreach (var seat in eyes[1..])
        {
            // At the distance 0, a rank is a handle.
            if (_ranks[seat.Handle] == 0 && (count < countMax || seat.Handle < nearest[^1]))
                count = InsertSorted(nearest, count, seat.Handle);
        }

        foreach (var eye in eyes)
        {
            foreach (var rank in _grid.Around(eye.Handle, RangeOf(eye)))
            {
                // The game's rule is the most expensive test, and most of a crowd never reaches it.
                var other = (ushort)rank;
                var isCandidate = (count < countMax || rank < nearest[^1]) && _ranks[other] == 0;
                if (!isCandidate || other == eyes[0].Handle || RankFrom(eyes, other, isMember: false) != rank)
                    continue;
                // Two seats may be equally near.
                if (eyes.Length == 1 || !nearest[..count].Contains(rank))
                    count = InsertSorted(nearest, count, rank);
            }
        }

        return nearest[..count];
    }

    private void RemoveUnranked(InterestViewer interest)
    {
        var count = 0;
        foreach (ref var other in interest.Members)
        {
            if (_ranks[other.Handle] == 0)
                _left[_leftCount++] = other.Handle;
            else
                interest.List[count++] = other;
        }

        interest.Count = count;
    }

    /// <summary>Merges new members into a set, from its end. It overwrites their list.</summary>
    private void Insert(InterestViewer interest, Span<long> ranks)
    {
        foreach (ref var rank in ranks)
        {
            _ranks[(ushort)rank] = rank;
            rank = (ushort)rank;
        }

        ranks.Sort();
        var old = interest.Count - 1;
        interest.Count += ranks.Length;
        if (interest.List.Length < interest.Count)
            Array.Resize(ref interest.List, Math.Min(2 * interest.Count, _options.RelevantMax));
        for (var i = ranks.Length - 1; i >= 0; i--)
        {
            var handle = (ushort)ranks[i];
            for (; old >= 0 && interest.List[old].Handle > handle; old--)
                interest.List[old + i + 1] = interest.List[old];
            interest.List[old + i + 1] = new InterestViewer.Relevant
            {
                Handle = handle,
                Generation = _generations[handle],
                Credit = InterestViewer.Due,
            };
        }
    }

    private int WeightAt(long distance)
    {
        var rawRadius = (long)_options.Radius << 8;
        var nearRateHz = Math.Min(NearRateHz, _rateHz);
        var fall = (nearRateHz - FarRateHz) * (long)InterestViewer.Due * Math.Min(distance, rawRadius) / rawRadius;
        return (int)(((nearRateHz * (long)InterestViewer.Due) - fall) / _rateHz);
    }

    private InterestViewer ViewerOf(ushort handle) =>
        handle < _viewers.Length && _viewers[handle] is { } viewer
            ? viewer
            : throw new ArgumentOutOfRangeException(nameof(handle), handle, "no such body");
}
