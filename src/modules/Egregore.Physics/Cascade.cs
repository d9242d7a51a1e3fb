using System.Numerics;
using System.Runtime.InteropServices;

namespace Egregore.Physics;

/// <summary>
/// The reactive cascade: what is touched wakes, what may meet is computed together, what rests sleeps and costs
/// nothing. Truth keeps the broad phase and the commits; the steps of each island in a frame are one task that somebody
/// computes. Frames are computed ahead of their time, up to <see cref="CascadeOptions.FramesInFlightMax"/>, and
/// committed in order when their time has come; what touches a body from outside throws away what was computed ahead
/// and starts over from the tables.
/// </summary>
/// <remarks>
/// A core: one thread, time from outside. A frame is a barrier: the next one is parted into islands when all answers of
/// this one are there.
/// </remarks>
internal sealed class Cascade
{
    private readonly IBodies _bodies;
    private readonly CascadeOptions _options;
    private readonly float _restBlocks;
    private readonly IIslandWork _work;
    private readonly Islands _islands;
    private readonly SortedDictionary<ulong, Head> _head = [];
    private readonly Queue<Frame> _frames = [];
    private readonly Dictionary<ulong, (Frame Frame, int Island)> _waiting = [];
    private readonly Dictionary<ulong, uint> _touched = [];
    private readonly Dictionary<ulong, Calm> _rest = [];
    private readonly Queue<(long AtMs, IslandTask Task)> _committed = [];
    private readonly List<BodyState> _now = [];
    private readonly List<BodyState> _commit = [];
    private readonly List<Impact> _impacts = [];
    private bool _isKicked;
    private uint _frame;
    private uint _touchedFrame;
    private uint _restlessUntil;
    private ulong _key;
    private long _dueMs;
    private long _lateMs;
    private CascadeMetrics _figures;

    /// <param name="bodies">The game's bodies.</param>
    /// <param name="work">Who computes.</param>
    /// <param name="options">Steps and bounds; null: the defaults.</param>
    public Cascade(IBodies bodies, IIslandWork work, CascadeOptions? options = null)
    {
        _bodies = bodies;
        _work = work;
        _options = options ?? new CascadeOptions();
        // In weak gravity, a body at the top of its arc would otherwise seem to rest, and sleep in the air.
        _restBlocks =
            _options.RestBlocks * (_options.Gravity is > 0 and < RestGravity ? _options.Gravity / RestGravity : 1);
        _islands = new Islands(bodies, _options);
    }

    /// <summary>What it has done.</summary>
    public CascadeMetrics Figures => _figures;

    /// <summary>Whether no body was awake at the last turn, and no frame is under way.</summary>
    public bool IsResting => _now.Count == 0 && _frames.Count == 0;

    /// <summary>While a frame's bodies are read: the middle of the time that the frame covers.</summary>
    public long StartingAtMs { get; private set; }

    /// <summary>The longest that a frame was late since this was last called, ms.</summary>
    public long TakeLateMs()
    {
        var late = _lateMs;
        _lateMs = 0;
        return late;
    }

    /// <summary>
    /// Takes up what was touched or kicked, and asks for the next frames. Call it each tick and after answers, after
    /// <see cref="CommitDue"/>: what it discards is then a whole frame from being due.
    /// </summary>
    public void Tick(long nowMs)
    {
        _now.Clear();
        _bodies.ReadAwake(_now);
        if (_isKicked || IsTouched())
            TakeUp(nowMs);
        if (_frames.TryPeek(out var late) && nowMs > late.PlannedMs)
        {
            _lateMs = Math.Max(_lateMs, nowMs - late.PlannedMs);
            _figures = _figures with { LateMsMax = Math.Max(_figures.LateMsMax, nowMs - late.PlannedMs) };
        }

        var framesMax = _frame < _restlessUntil ? Math.Min(2, _options.FramesInFlightMax) : _options.FramesInFlightMax;
        while (_frames.Count < framesMax && (_frames.Count == 0 || _frames.Last().Missing == 0) && IsAnyAwake())
        {
            Start(nowMs);
        }
    }

    /// <summary>Commits the complete frames that are due by a time.</summary>
    public void CommitDue(long dueMs, long nowMs)
    {
        while (_frames.TryPeek(out var frame) && dueMs >= frame.DueMs && frame.Missing == 0)
            Commit(frame, nowMs);
    }

    /// <summary>Whether the frame that is due next moves an awake body from this state.</summary>
    public bool IsMoving(ulong id, uint touched) =>
        _frames.TryPeek(out var next) && next.Moving.TryGetValue(id, out var from) && from == touched;

    /// <summary>
    /// Changes the velocity with which a body ends the frame that is due next; see <see cref="IsMoving"/>. Unlike a
    /// touch, it keeps that frame, so a body moves on although it is pushed at every tick.
    /// </summary>
    public void Kick(ulong id, Func<BodyState, BodyState> kick)
    {
        var kicks = _frames.Peek().Kicks;
        kicks[id] = kicks.TryGetValue(id, out var earlier) ? state => kick(earlier(state)) : kick;
        _isKicked = true;
    }

    /// <summary>The answer to a task: its bodies in the order asked. False when nobody waits for it any more.</summary>
    public bool Complete(ulong key, ReadOnlySpan<BodyState> bodies, Impact[]? impacts = null)
    {
        if (!_waiting.Remove(key, out var waiting))
            return false;
        waiting.Frame.Impacts[waiting.Island] = impacts;
        waiting.Frame.Answers[waiting.Island] = Rested(waiting.Frame, waiting.Frame.Tasks[waiting.Island], bodies);
        if (--waiting.Frame.Missing == 0)
            Advance(waiting.Frame);
        return true;
    }

    /// <summary>A task has no answer and never will: its bodies stand still and sleep.</summary>
    public bool Freeze(ulong key)
    {
        if (!_waiting.Remove(key, out var waiting))
            return false;
        var task = waiting.Frame.Tasks[waiting.Island];
        waiting.Frame.Answers[waiting.Island] =
        [
            .. task.Bodies.Select(
                (body, i) =>
                    i < task.Moving ? body with { Awake = false, Velocity = Vector3.Zero, Spin = Vector3.Zero } : body
            ),
        ];
        if (--waiting.Frame.Missing == 0)
            Advance(waiting.Frame);
        return true;
    }

    /// <summary>
    /// An answer that counted was wrong, and this is the right one. Where its frame is not committed yet it takes the
    /// other's place and what followed is computed anew; where it is, the bodies go back to it, unless something has
    /// touched them since.
    /// </summary>
    /// <returns>Whether it changed anything.</returns>
    public bool Correct(ulong key, ReadOnlySpan<BodyState> bodies, long nowMs)
    {
        foreach (var frame in _frames)
        {
            for (var i = 0; i < frame.Tasks.Count; i++)
            {
                if (frame.Tasks[i].Key != key || frame.Answers[i] is null)
                    continue;
                DropBehind(frame);
                Rebuild(frame);
                frame.Answers[i] = Rested(frame, frame.Tasks[i], bodies);
                if (frame.Missing == 0)
                    Advance(frame);
                _figures = _figures with { Corrections = _figures.Corrections + 1 };
                return true;
            }
        }

        foreach (var (_, task) in _committed)
        {
            if (task.Key != key)
                continue;
            _commit.Clear();
            foreach (var body in bodies[..task.Moving])
            {
                if (_bodies.TryRead(body.Id, out var known) && known.Touched == body.Touched)
                    _commit.Add(body with { Awake = true });
            }

            DropBehind(null);
            _bodies.Commit(_frame, CollectionsMarshal.AsSpan(_commit), [], nowMs);
            _rest.Clear();
            _now.Clear();
            _bodies.ReadAwake(_now);
            TakeUp(nowMs);
            _figures = _figures with { Corrections = _figures.Corrections + 1 };
            return true;
        }

        return false;
    }

    // Something else than physics has changed a body that is awake, or has made or taken one.
    private bool IsTouched()
    {
        if (_now.Count != _touched.Count)
            return true;
        foreach (var body in _now)
        {
            if (!_touched.TryGetValue(body.Id, out var touched) || touched != body.Touched)
                return true;
        }

        return false;
    }

    // The frame that is due next is kept, so that a player who touches bodies constantly cannot stall the cascade:
    // touched bodies join after that frame.
    private void TakeUp(long nowMs)
    {
        _isKicked = false;
        if (_frames.Count == 0)
        {
            _dueMs =
                _touched.Count == 0 ? nowMs + _options.FirstFrameMs : Math.Max(_dueMs, nowMs + _options.FirstFrameMs);
        }

        // A game that changes bodies in frame after frame would have each of them computed twice.
        if (_frames.Count > 0 && _frame - _touchedFrame is > 0 and <= RestlessFrames)
            _restlessUntil = _frame + RestlessFrames;
        _touchedFrame = _frame;
        _frames.TryPeek(out var next);
        DropBehind(next);
        foreach (var body in _now)
        {
            // Where it lay stays known, for those that lie on it.
            if (
                (!_touched.TryGetValue(body.Id, out var touched) || touched != body.Touched)
                && _rest.TryGetValue(body.Id, out var calm)
            )
            {
                _rest[body.Id] = calm with { Rest = 0, Age = 0 };
            }
        }

        _touched.Clear();
        foreach (var body in _now)
            _touched.Add(body.Id, body.Touched);
        Rebuild(null);
        _figures = _figures with { Awake = _now.Count };
    }

    // The head as the tables and the frames before this one have it.
    private void Rebuild(Frame? end)
    {
        _head.Clear();
        foreach (var body in _now)
            _head.Add(body.Id, new Head(body, _rest.GetValueOrDefault(body.Id)));
        foreach (var frame in _frames)
        {
            if (frame == end)
                return;
            if (frame.Missing == 0)
                Advance(frame);
        }
    }

    private bool IsAnyAwake()
    {
        foreach (var head in _head.Values)
        {
            if (head.State.Awake)
                return true;
        }

        return false;
    }

    private void Start(long nowMs)
    {
        var planned = _frames.Count == 0 ? _dueMs : _frames.Last().DueMs + _options.FrameMs;
        // Answers that came too late for this one to be in time make the world wait: a frame that nobody could compute
        // by its time would only bring the next one down as well.
        var due = planned - nowMs >= _options.FrameMs ? planned : nowMs + _options.LateFrameMs;
        StartingAtMs = due - (_options.FrameMs / 2);
        var roused = new HashSet<ulong>();
        var left = _head
            .Values.Where(head => head.Calm.Left is not null && _options.Gravity > 0)
            .Select(head => head.Calm.Left!.Value)
            .ToArray();
        var islands = _islands.Find([.. _head.Values.Select(head => head.State)], left, roused);
        var frame = new Frame(_frame + (uint)_frames.Count + 1, planned, due, islands.Count, roused);
        foreach (var island in islands)
        {
            var bounds = Bounds(island);
            var solids = new List<BlockBounds>();
            if (!SolidBoxes.Collect(_bodies.IsSolid, bounds, _options.IslandBoxesMax, solids))
                _figures = _figures with { SolidsCut = _figures.SolidsCut + 1 };
            var steps = island.CountSteps(_options);
            var task = new IslandTask(
                ++_key,
                frame.Number,
                bounds,
                island.Bodies,
                island.Moving,
                solids,
                steps,
                _options.FrameMs / 1000f / steps,
                _options.IsFlat ? -_options.Gravity : _options.Gravity,
                due
            )
            {
                IsFlat = _options.IsFlat,
                ImpactsMax = island.Bodies.Exists(body => body.ReportsImpacts) ? _options.IslandContactsMax : 0,
            };
            foreach (var body in island.Bodies.Take(island.Moving).Where(body => body.Awake))
                frame.Moving.Add(body.Id, body.Touched);
            frame.Tasks.Add(task);
        }

        // Only now, because the game's rule for walls may throw.
        for (var i = 0; i < frame.Tasks.Count; i++)
            _waiting.Add(frame.Tasks[i].Key, (frame, i));
        _frames.Enqueue(frame);
        _figures = _figures with { Islands = islands.Count, Tasks = _figures.Tasks + islands.Count };
        // The largest first: what is long and begins last is what a frame waits for.
        foreach (var task in frame.Tasks.OrderByDescending(task => task.Moving))
            _work.Submit(task);
    }

    private BlockBounds Bounds(Island island)
    {
        var bounds = _islands.Reach(island.Bodies[0]);
        foreach (var body in island.Bodies.Take(island.Moving))
            bounds = bounds.With(_islands.Reach(body));
        var most = _options.IslandBlocksMax - 1;
        if (_options.IsFlat)
            bounds = bounds with { MinZ = 0, MaxZ = 0 };
        return bounds with
        {
            MaxX = Math.Min(bounds.MaxX, bounds.MinX + most),
            MaxY = Math.Min(bounds.MaxY, bounds.MinY + most),
            MaxZ = Math.Min(bounds.MaxZ, bounds.MinZ + most),
        };
    }

    // Who has hardly moved for long enough sleeps. A sleeper that a blow might have moved and did not sleeps on: the
    // solver, which begins anew with each task, presses it a little.
    private BodyState[] Rested(Frame frame, IslandTask task, ReadOnlySpan<BodyState> answer)
    {
        var states = answer.ToArray();
        for (var i = 0; i < states.Length; i++)
        {
            var before = task.Bodies[i];
            var calm = CalmOf(before.Id);
            if (
                i >= task.Moving
                || (
                    !before.Awake
                    && !frame.Roused.Contains(before.Id)
                    && IsNear(states[i], before, Math.Clamp(MostUnits(calm), StillUnits, FallUnits))
                    && (_options.Gravity > 0 || states[i].Velocity.Length() < SlowSpeed)
                )
            )
            {
                states[i] = before;
            }
            else if (Next(calm, before, states[i]).Rest >= _options.RestFrames)
            {
                states[i] = states[i] with { Awake = false, Velocity = Vector3.Zero, Spin = Vector3.Zero };
            }
            else
            {
                states[i] = states[i] with
                {
                    Awake = true,
                    Velocity = Slowed(Cut(states[i].Velocity) * _options.Damping, before.Friction),
                    Spin = Slowed(states[i].Spin * _options.SpinDamping, before.Friction / before.Reach),
                };
            }
        }

        return states;
    }

    private Calm CalmOf(ulong id) => _head.TryGetValue(id, out var head) ? head.Calm : _rest.GetValueOrDefault(id);

    // By the way of a whole frame: what lies in a pile trembles, and the longer it does the less that counts.
    private Calm Next(Calm calm, in BodyState before, in BodyState after)
    {
        var speed = _options.RestSpeed * (1 + (calm.Age / (float)SettleFrames));
        var rests = IsNear(before, after, MostUnits(calm)) && after.Velocity.LengthSquared() < speed * speed;
        // A sleeper that wakes lay where it was; and others may have come to lie on one that hardly moves, whether it
        // rests or not.
        var support = (int)(_options.SupportBlocks * BodyState.BlockUnits);
        var lay = calm.Lay ?? (!before.Awake || calm.Age == 0 || IsNear(before, after, support) ? before : null);
        return lay is { } place && !IsNear(place, after, support)
            ? new Calm(0, calm.Age + 1, null, place)
            : new Calm(rests ? calm.Rest + 1 : 0, calm.Age + 1, lay, null);
    }

    private int MostUnits(Calm calm) =>
        (int)(_restBlocks * BodyState.BlockUnits * (1 + (calm.Age / (float)SettleFrames)));

    private static bool IsNear(in BodyState a, in BodyState b, int units) =>
        Math.Abs(a.X - b.X) <= units && Math.Abs(a.Y - b.Y) <= units && Math.Abs(a.Z - b.Z) <= units;

    // Seen from above, bodies slide on a floor that the kernel does not have.
    private Vector3 Slowed(Vector3 velocity, float friction)
    {
        if (!_options.IsFlat || _options.Gravity > 0)
            return velocity;
        var (speed, loss) = (velocity.Length(), friction * FloorGravity * _options.FrameMs / 1000);
        return speed > loss ? velocity * ((speed - loss) / speed) : Vector3.Zero;
    }

    private Vector3 Cut(Vector3 velocity)
    {
        var speed = velocity.Length();
        return speed > _options.SpeedMax ? velocity * (_options.SpeedMax / speed) : velocity;
    }

    // All answers are there: what they say is where the next frame begins, but for bodies that were touched or taken
    // meanwhile.
    private void Advance(Frame frame)
    {
        for (var i = 0; i < frame.Tasks.Count; i++)
        {
            for (var j = 0; j < frame.Tasks[i].Moving; j++)
            {
                var state = frame.Result(i, j);
                var wasAwake = frame.Tasks[i].Bodies[j].Awake;
                if (!wasAwake && !state.Awake)
                    continue;
                if (
                    _touched.TryGetValue(state.Id, out var touched)
                        ? touched == state.Touched
                        : !wasAwake || _head.ContainsKey(state.Id)
                )
                {
                    _head[state.Id] = new Head(state, Next(CalmOf(state.Id), frame.Tasks[i].Bodies[j], state));
                }
            }
        }
    }

    private void Commit(Frame frame, long nowMs)
    {
        _frames.Dequeue();
        _frame = frame.Number;
        _commit.Clear();
        _impacts.Clear();
        for (var i = 0; i < frame.Tasks.Count; i++)
        {
            for (var j = 0; j < frame.Tasks[i].Moving; j++)
            {
                if (frame.Result(i, j) is var state && state != frame.Tasks[i].Bodies[j])
                    _commit.Add(state);
            }

            _impacts.AddRange(frame.Impacts[i] ?? []);
            _committed.Enqueue((nowMs, frame.Tasks[i]));
        }

        while (_committed.TryPeek(out var old) && old.AtMs + KeepCommittedMs < nowMs)
            _committed.Dequeue();
        _bodies.Commit(frame.Number, CollectionsMarshal.AsSpan(_commit), CollectionsMarshal.AsSpan(_impacts), nowMs);
        foreach (var state in _commit)
        {
            // The tables have it now; what they have asleep needs no place here.
            if (!state.Awake && _head.TryGetValue(state.Id, out var head) && head.State == state)
                _head.Remove(state.Id);
        }

        _now.Clear();
        _bodies.ReadAwake(_now);
        Settle(frame);
        if (_now.Count == 0)
            _rest.Clear();
        else if (_rest.Count > CalmMax)
            ForgetSleepers();
        _dueMs = frame.DueMs + _options.FrameMs;
        _figures = _figures with
        {
            Awake = _now.Count,
            Frames = _figures.Frames + 1,
            FramesLate = _figures.FramesLate + (nowMs >= frame.PlannedMs + _options.FrameMs ? 1 : 0),
        };
    }

    // What physics itself has woken or put to sleep is no touch from outside.
    private void Settle(Frame frame)
    {
        for (var i = 0; i < frame.Tasks.Count; i++)
        {
            for (var j = 0; j < frame.Tasks[i].Moving; j++)
            {
                var (before, state) = (frame.Tasks[i].Bodies[j], frame.Result(i, j));
                if (!state.Awake)
                {
                    if (before.Awake)
                        _touched.Remove(state.Id);
                    _rest[state.Id] = _rest.GetValueOrDefault(state.Id) with { Rest = 0 };
                    continue;
                }

                _touched.TryAdd(state.Id, state.Touched);
                _rest[state.Id] = Next(_rest.GetValueOrDefault(state.Id), before, state);
            }
        }
    }

    private void ForgetSleepers()
    {
        foreach (var id in _rest.Keys.Where(id => !_touched.ContainsKey(id)).ToArray())
            _rest.Remove(id);
    }

    // Forgets the frames behind this one; null: all of them.
    private void DropBehind(Frame? kept)
    {
        var frames = _frames.ToArray();
        _frames.Clear();
        var keep = kept is not null;
        foreach (var frame in frames)
        {
            if (keep)
            {
                _frames.Enqueue(frame);
                keep = frame != kept;
                continue;
            }

            foreach (var task in frame.Tasks)
            {
                _figures = _figures with { TasksDiscarded = _figures.TasksDiscarded + 1 };
                if (_waiting.Remove(task.Key))
                    _work.Cancel(task.Key);
            }
        }
    }

    // Bodies of which more is known than the tables have; over it only those that are awake.
    private const int CalmMax = 8_192;

    // Changes that follow each other within so many frames are expected to go on.
    private const uint RestlessFrames = 3;

    // The gravity for which RestBlocks is given, in blocks a second squared.
    private const float RestGravity = 20;

    // What presses bodies onto the floor of a view from above, in blocks a second squared.
    private const float FloorGravity = 10;

    // Without gravity, a sleeper that is hit at the end of a frame has not moved yet, but is faster than this.
    private const float SlowSpeed = 0.1f;

    // Audits come within a second; what is older stays.
    private const int KeepCommittedMs = 2_000;

    // How far a sleeper may be pressed in a frame without waking: 1/40 block; one whose support is gone falls four
    // times as far.
    private const int StillUnits = 102;

    // What is more than a body without support falls in a frame is no trembling: 1/13 block.
    private const int FallUnits = 315;

    // After so many frames a trembling body may move twice as far, after twice as many three times.
    private const int SettleFrames = 20;

    private readonly record struct Head(BodyState State, Calm Calm);

    private sealed class Frame(uint number, long plannedMs, long dueMs, int islands, HashSet<ulong> roused)
    {
        public uint Number { get; } = number;

        /// <summary>A frame's time after the one before it: what comes later is a hitch.</summary>
        public long PlannedMs { get; } = plannedMs;

        /// <summary>When it is committed; later than planned where it would have had no time to be computed.</summary>
        public long DueMs { get; } = dueMs;

        /// <summary>Sleepers that wake whether they move or not: what they lay on has gone.</summary>
        public HashSet<ulong> Roused { get; } = roused;

        public List<IslandTask> Tasks { get; } = new(islands);

        public BodyState[]?[] Answers { get; } = new BodyState[islands][];

        public Impact[]?[] Impacts { get; } = new Impact[islands][];

        /// <summary>The <see cref="BodyState.Touched"/> of the bodies that were awake when it began.</summary>
        public Dictionary<ulong, uint> Moving { get; } = [];

        public Dictionary<ulong, Func<BodyState, BodyState>> Kicks { get; } = [];

        public int Missing { get; set; } = islands;

        /// <summary>An answer's body, with the kicks that it has got meanwhile.</summary>
        public BodyState Result(int island, int body)
        {
            var state = Answers[island]![body];
            return Kicks.Count > 0 && Kicks.TryGetValue(state.Id, out var kick) ? kick(state) : state;
        }
    }
}
