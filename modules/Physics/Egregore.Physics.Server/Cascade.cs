using Egregore.Physics.Internal;

namespace Egregore.Physics.Server;

/// <summary>
/// Simulates one world's awake bodies as a pipeline of frames, until they all sleep. Each island of a frame is a task.
/// </summary>
/// <remarks>
/// <para>
/// A frame starts as soon as all results of the previous one have arrived, up to <see cref="FramesInFlightMax"/> ahead
/// of the tables, and is committed when it is due. This hides helpers that are slow or lost
/// (docs/decisions/0019-frames-ahead-of-their-time.md).
/// </para>
/// <para>
/// When the game changes a body, all frames but the one that is due next are discarded. Keeping that one means that a
/// player who changes bodies at every tick cannot stall the others. A changed body joins after it, and a changed
/// velocity (a kick) is applied to its result.
/// </para>
/// <para>It does no I/O, and belongs to the world's loop.</para>
/// </remarks>
internal sealed class Cascade(IBodies bodies, IIslandWork work, CascadeTuning tuning)
{
    public const int FramesInFlightMax = 3;

    // The limit of impacts per island and frame. Further ones are dropped.
    private const int ImpactsMax = 256;

    // Beyond this many entries, the rest states of sleeping bodies are dropped.
    private const int RestStatesMax = 8_192;

    // Changes that follow each other within this many frames are expected to continue.
    private const uint BusyFrames = 3;

    // How long a committed result can be corrected. Audits take about a second.
    private const int CorrectableMs = 2_000;

    private readonly List<Frame> _frames = [];
    private readonly Queue<(long AtMs, IslandTask Task)> _committed = [];

    // The awake bodies in the tables, and their Touched counters as the cascade last saw them.
    private readonly List<BodyState> _awake = [];
    private readonly Dictionary<ulong, uint> _touched = [];
    private readonly Dictionary<ulong, Rest> _rest = [];

    // The bodies after the last complete frame, from which the next one starts.
    private readonly SortedDictionary<ulong, (BodyState State, Rest Resting)> _newest = [];
    private bool _isKicked;
    private uint _committedFrame;
    private uint _changedFrame;
    private uint _busyUntilFrame;
    private ulong _lastKey;
    private long _dueMs;
    private long _lateMs;

    public CascadeMetrics Metrics { get; } = new();

    /// <summary>Whether no body is awake, and no frame is in flight.</summary>
    public bool IsResting => _awake.Count == 0 && _frames.Count == 0;

    /// <summary>While a frame's bodies are read: the middle of the time that the frame covers.</summary>
    public long StartingAtMs { get; private set; }

    /// <summary>The longest that a frame has been late since the last call, in milliseconds.</summary>
    public long ReadAndResetLateMs() => Interlocked.Exchange(ref _lateMs, 0);

    /// <summary>
    /// Takes note of the game's changes, and starts frames. Call it in each tick and after results, after
    /// <see cref="CommitDue"/>: what it discards is then a whole frame from being due.
    /// </summary>
    public void Tick(long nowMs)
    {
        ReadAwake();
        if (_isKicked || _awake.Count != _touched.Count || _awake.Exists(IsChanged))
            Restart(nowMs);
        if (_frames is [var next, ..])
        {
            _lateMs = Math.Max(_lateMs, nowMs - next.PlannedMs);
            Metrics.LateMsMax = Math.Max(Metrics.LateMsMax, _lateMs);
        }

        // While the game changes bodies in every frame, a third frame would only be discarded.
        var framesMax = _committedFrame < _busyUntilFrame ? 2 : FramesInFlightMax;
        while (
            _frames.Count < framesMax
            && _frames.TrueForAll(frame => frame.IsComplete)
            && _newest.Values.Any(body => body.State.Awake)
        )
        {
            Start(nowMs);
        }
    }

    /// <summary>Commits the complete frames that are due by a time.</summary>
    public void CommitDue(long dueMs, long nowMs)
    {
        while (_frames is [{ IsComplete: true } frame, ..] && dueMs >= frame.DueMs)
            Commit(frame, nowMs);
    }

    /// <summary>Whether the frame that is due next moves an awake body from this state.</summary>
    public bool IsMoving(ulong id, uint touched) =>
        _frames is [var next, ..] && next.Moving.TryGetValue(id, out var from) && from == touched;

    /// <summary>Changes a body's velocity at the end of the next frame; see <see cref="IsMoving"/>.</summary>
    public void Kick(ulong id, Func<BodyState, BodyState> kick)
    {
        var kicks = _frames[0].Kicks;
        kicks[id] = kicks.TryGetValue(id, out var earlier) ? state => kick(earlier(state)) : kick;
        _isKicked = true;
    }

    /// <summary>Accepts a task's result, with its bodies in the same order. False if it is no longer awaited.</summary>
    public bool Complete(ulong key, ReadOnlySpan<BodyState> solved, Impact[]? impacts = null)
    {
        if (Find(key) is not (var frame, { Result: null } job))
            return false;
        job.Impacts = impacts ?? [];
        SetResult(frame, job, WithRest(frame, job.Task, solved));
        return true;
    }

    /// <summary>Puts a task's bodies to sleep, because the task will never have a result.</summary>
    public void Freeze(ulong key)
    {
        if (Find(key) is (var frame, { Result: null } job))
            SetResult(frame, job, [.. job.Task.Bodies.Select(body => body.Asleep())]);
    }

    /// <summary>
    /// Replaces a wrong result, and discards the later frames. If its frame is committed already, the bodies move to
    /// the right result, unless the game has changed them since.
    /// </summary>
    /// <returns>False if there is no such result.</returns>
    public bool Correct(ulong key, ReadOnlySpan<BodyState> solved, long nowMs)
    {
        if (Find(key) is (var frame, { Result: not null } job))
        {
            DiscardFrom(_frames.IndexOf(frame) + 1);
            RebuildNewest(_frames.Count - 1);
            SetResult(frame, job, WithRest(frame, job.Task, solved));
        }
        else if (_committed.FirstOrDefault(old => old.Task.Key == key).Task is { } task)
        {
            var unchanged = solved[..task.Moving]
                .ToArray()
                .Where(body => bodies.TryRead(body.Id, out var known) && known.Touched == body.Touched);
            DiscardFrom(0);
            bodies.Commit(_committedFrame, [.. unchanged.Select(body => body with { Awake = true })], [], nowMs);
            _rest.Clear();
            ReadAwake();
            Restart(nowMs);
        }
        else
        {
            return false;
        }

        Metrics.Corrections++;
        return true;
    }

    private (Frame Frame, Job Job)? Find(ulong key) =>
        _frames.Find(frame => frame.Jobs.ContainsKey(key)) is { } found ? (found, found.Jobs[key]) : null;

    private bool IsChanged(BodyState body) => !_touched.TryGetValue(body.Id, out var known) || known != body.Touched;

    private Rest RestOf(ulong id) => _newest.TryGetValue(id, out var body) ? body.Resting : _rest.GetValueOrDefault(id);

    private void ReadAwake()
    {
        _awake.Clear();
        bodies.ReadAwake(_awake);
        Metrics.Awake = _awake.Count;
    }

    /// <summary>Continues from the tables and the frame that is due next.</summary>
    private void Restart(long nowMs)
    {
        if (_frames.Count == 0)
            _dueMs = Math.Max(_touched.Count == 0 ? 0 : _dueMs, nowMs + tuning.FirstFrameMs);
        else if (_committedFrame - _changedFrame is > 0 and <= BusyFrames)
            _busyUntilFrame = _committedFrame + BusyFrames;
        _changedFrame = _committedFrame;
        _isKicked = false;
        DiscardFrom(1);
        foreach (var body in _awake)
        {
            // Its support stays known, for the bodies that lie on it.
            if (IsChanged(body) && _rest.TryGetValue(body.Id, out var rest))
                _rest[body.Id] = rest with { Frames = 0, Age = 0 };
        }

        _touched.Clear();
        foreach (var body in _awake)
            _touched.Add(body.Id, body.Touched);
        RebuildNewest(_frames.Count);
    }

    private void RebuildNewest(int frames)
    {
        _newest.Clear();
        foreach (var body in _awake)
            _newest.Add(body.Id, (body, _rest.GetValueOrDefault(body.Id)));
        foreach (var frame in _frames.Take(frames).Where(frame => frame.IsComplete))
            Advance(frame);
    }

    private void Start(long nowMs)
    {
        var plannedMs = _frames is [.., var last] ? last.DueMs + tuning.FrameMs : _dueMs;
        // Delay a frame if there is too little time to compute it. Otherwise it would make the next one late as well.
        var dueMs = plannedMs - nowMs >= tuning.FrameMs ? plannedMs : nowMs + tuning.LateFrameMs;
        StartingAtMs = dueMs - (tuning.FrameMs / 2);
        var islands = new Islands(bodies, tuning);
        var frame = new Frame(_committedFrame + (uint)_frames.Count + 1, plannedMs, dueMs, islands.Unsupported);
        var vacated = _newest.Values.Select(body => body.Resting.Vacated).OfType<BodyState>();
        foreach (
            var island in islands.Find(
                [.. _newest.Values.Select(body => body.State)],
                tuning.Gravity > 0 ? [.. vacated] : []
            )
        )
        {
            var (bounds, steps) = (islands.BoundsOf(island), island.CountSteps(tuning));
            var canYield = island.Bodies.Take(island.Moving).Any(body => body.CanYield);
            var task = new IslandTask(
                ++_lastKey,
                frame.Number,
                bounds,
                island.Bodies,
                island.Moving,
                bodies.HasBlocks && canYield ? SolidBoxes.Collect(bodies.IsSolid, bounds) : [],
                steps,
                tuning.FrameMs / 1000f / steps,
                tuning.IsFlat ? -tuning.Gravity : tuning.Gravity,
                dueMs
            )
            {
                IsFlat = tuning.IsFlat,
                Level = canYield ? bodies.Level : null,
                Joints = [.. island.Bodies.Take(island.Moving).SelectMany(islands.JointsOf).Distinct()],
                ImpactsMax = island.Bodies.Exists(body => body.ReportsImpacts) ? ImpactsMax : 0,
            };
            foreach (var body in island.Bodies.Where(body => body.Awake))
                frame.Moving.Add(body.Id, body.Touched);
            frame.Jobs.Add(task.Key, new Job(task));
        }

        // Add the frame last, because the game's rule for walls may throw.
        _frames.Add(frame);
        Metrics.Tasks += Metrics.Islands = frame.Missing = frame.Jobs.Count;
        // The largest first, because the frame waits for the slowest.
        foreach (var job in frame.Jobs.Values.OrderByDescending(job => job.Task.Moving))
            work.Submit(job.Task);
    }

    private BodyState[] WithRest(Frame frame, IslandTask task, ReadOnlySpan<BodyState> solved)
    {
        var result = new BodyState[task.Moving];
        for (var i = 0; i < result.Length; i++)
        {
            var before = task.Bodies[i];
            result[i] = RestOf(before.Id).Apply(before, solved[i], frame.Unsupported.Contains(before.Id), tuning);
        }

        return result;
    }

    private void SetResult(Frame frame, Job job, BodyState[] result)
    {
        frame.Missing -= job.Result is null ? 1 : 0;
        job.Result = result;
        if (frame.IsComplete)
            Advance(frame);
    }

    /// <summary>Makes a complete frame the newest, except for bodies that the game has changed or deleted.</summary>
    private void Advance(Frame frame)
    {
        foreach (var (before, after) in frame.Moves())
        {
            var isCurrent = _touched.TryGetValue(after.Id, out var touched)
                ? touched == after.Touched
                : !before.Awake || _newest.ContainsKey(after.Id);
            if (isCurrent && (before.Awake || after.Awake))
                _newest[after.Id] = (after, RestOf(after.Id).After(before, after, tuning));
        }
    }

    private void Commit(Frame frame, long nowMs)
    {
        _frames.RemoveAt(0);
        (_committedFrame, _dueMs) = (frame.Number, frame.DueMs + tuning.FrameMs);
        foreach (var job in frame.Jobs.Values)
            _committed.Enqueue((nowMs, job.Task));
        while (_committed.TryPeek(out var old) && old.AtMs + CorrectableMs < nowMs)
            _committed.Dequeue();

        var moves = frame.Moves().ToArray();
        BodyState[] moved = [.. moves.Where(move => move.After != move.Before).Select(move => move.After)];
        bodies.Commit(frame.Number, moved, [.. frame.Jobs.Values.SelectMany(job => job.Impacts)], nowMs);
        foreach (var body in moved)
        {
            if (!body.Awake && _newest.TryGetValue(body.Id, out var newest) && newest.State == body)
                _newest.Remove(body.Id);
        }

        // What physics itself has woken or put to sleep must not look like a change by the game.
        foreach (var (before, after) in moves)
        {
            var rest = _rest.GetValueOrDefault(after.Id);
            _rest[after.Id] = after.Awake ? rest.After(before, after, tuning) : rest with { Frames = 0 };
            if (after.Awake)
                _touched.TryAdd(after.Id, after.Touched);
            else if (before.Awake)
                _touched.Remove(after.Id);
        }

        ReadAwake();
        if (_awake.Count == 0 || _rest.Count > RestStatesMax)
        {
            foreach (var id in _rest.Keys.Where(id => _awake.Count == 0 || !_touched.ContainsKey(id)).ToArray())
                _rest.Remove(id);
        }

        Metrics.Frames++;
        Metrics.FramesLate += nowMs >= frame.PlannedMs + tuning.FrameMs ? 1 : 0;
    }

    private void DiscardFrom(int index)
    {
        while (_frames.Count > index)
        {
            var jobs = _frames[index].Jobs;
            _frames.RemoveAt(index);
            Metrics.TasksDiscarded += jobs.Count;
            foreach (var job in jobs.Values.Where(job => job.Result is null))
                work.Cancel(job.Task.Key);
        }
    }

    private sealed class Job(IslandTask task)
    {
        public IslandTask Task => task;

        /// <summary>Its dynamic bodies after the frame; null until the result has arrived.</summary>
        public BodyState[]? Result { get; set; }

        public Impact[] Impacts { get; set; } = [];
    }

    /// <summary>It is committed at <paramref name="dueMs"/>, and is late if that is after the planned time.</summary>
    private sealed class Frame(uint number, long plannedMs, long dueMs, HashSet<ulong> unsupported)
    {
        public uint Number => number;

        public long PlannedMs => plannedMs;

        public long DueMs => dueMs;

        /// <inheritdoc cref="Islands.Unsupported"/>
        public HashSet<ulong> Unsupported => unsupported;

        public OrderedDictionary<ulong, Job> Jobs { get; } = [];

        /// <summary>The <see cref="BodyState.Touched"/> of the bodies that were awake when it began.</summary>
        public Dictionary<ulong, uint> Moving { get; } = [];

        public Dictionary<ulong, Func<BodyState, BodyState>> Kicks { get; } = [];

        /// <summary>The number of jobs without a result.</summary>
        public int Missing { get; set; }

        public bool IsComplete => Missing == 0;

        /// <summary>Each dynamic body of a complete frame, with the kicks that it has received meanwhile.</summary>
        public IEnumerable<(BodyState Before, BodyState After)> Moves() =>
            Jobs.Values.SelectMany(job =>
                job.Task.Bodies.Take(job.Task.Moving)
                    .Zip(job.Result!, (before, after) =>
                        (before, Kicks.TryGetValue(after.Id, out var kick) ? kick(after) : after)
                    )
            );
    }
}

/// <summary>A cascade's counters since it started; see <see cref="PhysicsInfo"/>.</summary>
internal sealed class CascadeMetrics
{
    public int Awake { get; set; }

    public int Islands { get; set; }

    public long Frames { get; set; }

    public long FramesLate { get; set; }

    public long LateMsMax { get; set; }

    public long Tasks { get; set; }

    public long TasksDiscarded { get; set; }

    public long Corrections { get; set; }
}
