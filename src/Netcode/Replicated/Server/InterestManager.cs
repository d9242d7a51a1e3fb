using Egregore.Wire;
using Egregore.World.Interest;

namespace Egregore.Authority.Interest;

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

    private const int FarRateHz = 1;

    // A packet's headers are larger than several records. So these records wait for company: a change of course
    // outside of the focus, and the refresh of a body that moves as predicted.
    private const int FarWaitMs = 150;
    private const int RefreshWaitMs = 400;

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
    private readonly int[] _x;
    private readonly int[] _z;
    private readonly ushort[] _generations;
    private readonly ushort[] _free;
    private readonly int[] _mark;
    private readonly long[] _scratch;
    private readonly ushort[] _entered;
    private readonly ushort[] _left;
    private readonly long[] _due;
    private int _freeHead;
    private int _enteredCount;
    private int _leftCount;

    /// <param name="options">The radius and the budgets.</param>
    /// <param name="capacity">The maximum number of bodies.</param>
    /// <param name="rateHz">Snapshots per second.</param>
    /// <param name="packedBytes">The size of a packed state, without its position.</param>
    public InterestManager(InterestOptions options, int capacity, int rateHz, int packedBytes)
    {
        (_options, _capacity, _rateHz, _packedBytes) = (options, capacity, rateHz, packedBytes);
        var slots = capacity + 1;
        _grid = new InterestGrid(capacity);
        _viewers = new InterestViewer?[slots];
        _bodies = new SnapshotBody?[slots];
        _x = new int[slots];
        _z = new int[slots];
        _generations = new ushort[slots];
        _mark = new int[slots];
        _scratch = new long[slots];
        _free = new ushort[capacity];
        for (var i = 0; i < capacity; i++)
            _free[i] = (ushort)(i + 1);
        _entered = new ushort[options.RelevantMax];
        _left = new ushort[options.RelevantMax];
        _due = new long[options.RelevantMax];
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
    /// The bodies that a viewer may see within a range, in no order, without a change to its relevant set. Each has its
    /// handle in the low 16 bits, and its squared distance above them. Valid until the next call of any method.
    /// </summary>
    internal ReadOnlySpan<long> Within(ushort viewer, int blocks) =>
        _scratch.AsSpan(0, Find(viewer, ViewerOf(viewer), Math.Min(blocks, _options.Radius)));

    /// <summary>Whether a body is within the radius of a viewer and visible to it, however many are nearer.</summary>
    internal bool CanSee(ushort viewer, ushort other) =>
        HasPosition(other)
        && double.Hypot((double)_x[other] - _x[viewer], (double)_z[other] - _z[viewer]) <= _options.Radius << 8
        && IsVisible?.Invoke(viewer, other) != false;

    /// <summary>
    /// Resets a viewer that has a new connection: the next update of its relevant set lists all bodies again. Its body
    /// stays.
    /// </summary>
    public void ClearView(ushort handle) => ViewerOf(handle).Count = 0;

    /// <summary>
    /// Frees a handle. Viewers get no more states of it, and it leaves their relevant sets at the next update.
    /// </summary>
    public void Leave(ushort handle)
    {
        _ = ViewerOf(handle);
        if (HasPosition(handle))
            _grid.Remove(handle, Cell.OnAxis(_x[handle]), Cell.OnAxis(_z[handle]));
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
        Move(handle, x, z);
        _x[handle] = x;
        _z[handle] = z;
        _bodies[handle]!.Set([x, y, z], packed, Number);
    }

    /// <summary>A body's last position, in 1/256 unit. False if it has none.</summary>
    public bool TryPosition(ushort handle, out int x, out int y, out int z)
    {
        x = y = z = 0;
        if (!HasPosition(handle))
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
    /// The handle of one relevant body; <paramref name="index"/> is below <see cref="RelevantCount"/>.
    /// </summary>
    public ushort Relevant(ushort viewer, int index) => ViewerOf(viewer).List[index].Handle;

    /// <summary>Updates a viewer's relevant set, and the priorities in it.</summary>
    /// <returns>
    /// Whether the set has changed. <see cref="Entered"/> and <see cref="Left"/> list the changes.
    /// </returns>
    public bool UpdateRelevance(ushort viewer)
    {
        var interest = ViewerOf(viewer);
        _enteredCount = 0;
        _leftCount = 0;
        if (!HasPosition(viewer))
            return false;

        (interest.List, interest.Old) = (interest.Old, interest.List);
        var oldCount = interest.Count;
        for (var i = 0; i < oldCount; i++)
            _mark[interest.Old[i].Handle] = i + 1;
        var found = IsRangeUnlimited ? FindAll(viewer) : Find(viewer, interest, _options.Radius);
        _scratch.AsSpan(0, found).Sort();
        interest.Count = Math.Min(found, _options.RelevantMax);
        if (interest.List.Length < interest.Count)
            interest.List = new InterestViewer.Relevant[Math.Min(2 * interest.Count, _options.RelevantMax)];
        for (var i = 0; i < interest.Count; i++)
            interest.List[i] = MakeRelevant(interest, (ushort)_scratch[i], _scratch[i] >> 16, i);
        for (var i = 0; i < oldCount; i++)
        {
            var handle = interest.Old[i].Handle;
            if (_mark[handle] != 0)
                _left[_leftCount++] = handle;
            _mark[handle] = 0;
        }

        // Snapshots are written in the order of handles.
        for (var i = 0; i < interest.Count; i++)
            _scratch[i] = interest.List[i].Handle;
        _scratch.AsSpan(0, interest.Count).Sort(interest.List.AsSpan(0, interest.Count));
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
    /// <returns>Bytes written; 0 if nothing is due.</returns>
    public int Compose(
        ushort viewer,
        int overheadBytes,
        Span<byte> destination,
        bool isRefresh = false,
        SnapshotSet? acked = null,
        int ackTicks = 0
    )
    {
        var interest = ViewerOf(viewer);
        var allowed = AllowedBytesPerSecond(interest.Count);
        interest.Tokens = Math.Min(interest.Tokens + allowed, (long)allowed * _rateHz / 2);
        // However much else is sent, players must not freeze.
        interest.Reserve = Math.Min(interest.Reserve + (allowed / 4), (long)allowed * _rateHz / 8);
        var tokens = Math.Max(interest.Tokens, interest.Reserve);
        var room = (int)Math.Min((tokens / _rateHz) - overheadBytes, destination.Length);
        var due = CountDue(interest, isRefresh, acked.GetValueOrDefault(), ackTicks);
        var sizeMax = _bodies[viewer]!.RecordBytesMax;
        if (due == 0 || room < sizeMax)
            return 0;
        if (due * sizeMax > room)
            due = ChooseDue(interest, due, room, destination);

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
    /// <param name="scratch">A buffer of at least that size, which is overwritten.</param>
    /// <returns>How many fit. They are moved to the front, in the order of their handles.</returns>
    private int ChooseDue(InterestViewer interest, int due, int room, Span<byte> scratch)
    {
        _due.AsSpan(0, due).Sort();
        var chosen = 0;
        for (var i = due - 1; i >= 0 && chosen < due; i--)
        {
            // An upper bound: without a preceding record, the handle's encoding is longest.
            ref var other = ref interest.List[(int)(_due[i] & 0xFFFF)];
            room -= _bodies[other.Handle]!.Write(scratch, other.Handle, 0, other.AckedAt, interest.IsThin);
            if (room < 0)
                break;
            _scratch[chosen++] = _due[i] & 0xFFFF;
        }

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

    private bool HasPosition(ushort handle) => _bodies[handle] is { ChangedAt: not 0 };

    /// <summary>Lists the due bodies, unless all of them can wait to share a later packet.</summary>
    private int CountDue(InterestViewer interest, bool isRefresh, SnapshotSet acked, int ackTicks)
    {
        var (due, needsPacket) = (0, isRefresh);
        for (var i = 0; i < interest.Count; i++)
        {
            ref var other = ref interest.List[i];
            var body = _bodies[other.Handle]!;
            var sentAt = other.Sent.Newest;
            other.AckedAt = Math.Max(other.AckedAt, other.Sent.NewestCommon(acked));
            var isLost = other.AckedAt < sentAt && (acked.Newest > sentAt || Number - sentAt > ackTicks);
            // A loss does not make a body urgent, since the viewer could claim any.
            var isUrgent = sentAt < body.UrgentAt;
            other.Credit = Math.Min(other.Credit + (isUrgent ? InterestViewer.Due : other.Weight), CreditMax);
            other.IsStale |= isRefresh && body.ChangedAt > sentAt;
            var isSurprise =
                isLost
                || body.UnpredictableAt > sentAt
                || (body.TurnedAt > sentAt && (interest.IsThin || AreStepsUncertain));
            var waits = !isUrgent && !isSurprise && !other.IsStale;
            if ((body.ChangedAt <= sentAt && !isLost) || waits || other.Generation != _generations[other.Handle])
                other.Credit = Math.Min(other.Credit, InterestViewer.Due);
            else if (other.Credit >= InterestViewer.Due)
                Add(i, other, isSurprise, mayWait: !isUrgent);
        }

        return needsPacket ? due : 0;

        void Add(int index, in InterestViewer.Relevant other, bool isSurprise, bool mayWait)
        {
            var surpriseWaitMs = other.Weight < InterestViewer.Due ? FarWaitMs : 0;
            var waitMs = isSurprise ? surpriseWaitMs : RefreshWaitMs;
            _due[due++] = ((long)other.Credit << 16) | (uint)index;
            var creditMax = Math.Min(InterestViewer.Due + (other.Weight * _rateHz * waitMs / 1_000), CreditMax);
            needsPacket |= !mayWait || other.Credit >= creditMax;
        }
    }

    private int FindAll(ushort viewer)
    {
        var count = 0;
        for (var slot = 1; slot < _bodies.Length; slot++)
        {
            var other = (ushort)slot;
            if (other == viewer || !HasPosition(other) || IsVisible?.Invoke(viewer, other) == false)
                continue;
            var (dx, dz) = ((double)_x[other] - _x[viewer], (double)_z[other] - _z[viewer]);
            _scratch[count++] = ((long)Math.Min((dx * dx) + (dz * dz), long.MaxValue >> 17) << 16) | other;
        }

        return count;
    }

    private int Find(ushort viewer, InterestViewer interest, int blocks)
    {
        var x = _x[viewer];
        var z = _z[viewer];
        var inner = (long)blocks << 8;
        var outer = inner + (inner >> 3);
        var count = 0;
        for (var cellX = Cell.OnAxis((int)(x - outer)); cellX <= Cell.OnAxis((int)(x + outer)); cellX++)
        {
            for (var cellZ = Cell.OnAxis((int)(z - outer)); cellZ <= Cell.OnAxis((int)(z + outer)); cellZ++)
            {
                for (var other = _grid.First(cellX, cellZ); other != 0; other = _grid.Next(other))
                {
                    long dx = _x[other] - x,
                        dz = _z[other] - z;
                    var distance = (dx * dx) + (dz * dz);
                    // Hysteresis: a relevant body stays until it is an eighth beyond the radius, so that it does not
                    // flicker.
                    var rim =
                        _mark[other] != 0 && interest.Old[_mark[other] - 1].Generation == _generations[other]
                            ? outer
                            : inner;
                    if (other != viewer && distance <= rim * rim && IsVisible?.Invoke(viewer, other) != false)
                        _scratch[count++] = (distance << 16) | other;
                }
            }
        }

        return count;
    }

    private InterestViewer.Relevant MakeRelevant(InterestViewer interest, ushort handle, long distanceSquared, int rank)
    {
        var weight = rank < _options.Focus ? InterestViewer.Due : WeightAt((long)Math.Sqrt(distanceSquared));
        var mark = _mark[handle];
        if (mark != 0 && interest.Old[mark - 1].Generation == _generations[handle])
        {
            _mark[handle] = 0;
            return interest.Old[mark - 1] with { Weight = weight };
        }

        _entered[_enteredCount++] = handle;
        return new InterestViewer.Relevant
        {
            Handle = handle,
            Generation = _generations[handle],
            Weight = weight,
            Credit = InterestViewer.Due,
        };
    }

    private int WeightAt(long distance)
    {
        var rawRadius = (long)_options.Radius << 8;
        var nearRateHz = Math.Min(NearRateHz, _rateHz);
        var fall = (nearRateHz - FarRateHz) * (long)InterestViewer.Due * Math.Min(distance, rawRadius) / rawRadius;
        return (int)(((nearRateHz * (long)InterestViewer.Due) - fall) / _rateHz);
    }

    private void Move(ushort handle, int x, int z)
    {
        var (cellX, cellZ) = (Cell.OnAxis(x), Cell.OnAxis(z));
        if (!HasPosition(handle))
        {
            _grid.Add(handle, cellX, cellZ);
            _placed.Add(_bodies[handle]!);
            return;
        }

        var (oldX, oldZ) = (Cell.OnAxis(_x[handle]), Cell.OnAxis(_z[handle]));
        if (oldX == cellX && oldZ == cellZ)
            return;
        _grid.Remove(handle, oldX, oldZ);
        _grid.Add(handle, cellX, cellZ);
    }

    private InterestViewer ViewerOf(ushort handle) =>
        handle < _viewers.Length && _viewers[handle] is { } viewer
            ? viewer
            : throw new ArgumentOutOfRangeException(nameof(handle), handle, "no such body");
}
