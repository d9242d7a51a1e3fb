using System.Collections.Concurrent;
using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Physics.Internal;
using Egregore.Tasks;
using Egregore.Tasks.Work;

namespace Egregore.Physics.Server;

/// <summary>
/// Runs a world's islands as tasks. A result wakes the world's loop, so the next frame starts without waiting for a
/// tick.
/// </summary>
internal sealed class PhysicsWorldModule : WorldModule, IIslandWork
{
    private const int TriesMax = 5,
        RetryMs = 200,
        MarginMs = 5,
        LateMs = 100;

    // The fuel of a task besides its dynamic bodies' steps: for the engine, each solid box, and each static body.
    private const double TaskFuel = 300_000,
        BoxFuel = 18_000,
        StaticBodyFuel = 190_000,
        FuelWeight = 0.1;

    // Smaller islands have less weight in the average of the fuel.
    private const int FullWeightBodies = 32;

    private readonly IWorkService _work;
    private readonly IWorldModuleContext _world;
    private readonly BodyWorld _bodies;
    private readonly Cascade _cascade;
    private readonly Dictionary<ulong, Pending> _pending = [];
    private readonly ConcurrentQueue<Answer> _answers = new();

    // A moving average. A body's step takes 110,000 in a pile, and 20,000 in flight.
    private double _bodyStepFuel = 80_000;
    private long _byHelpers;
    private long _byServer;
    private string? _failure;

    public PhysicsWorldModule(CascadeTuning tuning, IWorkService work, IWorldModuleContext world)
    {
        _world = world;
        _work = work;
        _bodies = new BodyWorld(tuning, world.Transactor, this);
        _cascade = _bodies.Cascade;
    }

    // A collapsing pile of rotated boxes, with which the server and helpers warm up the kernel.
    public static IslandTask Sample()
    {
        const int Side = 4;
        const int Static = Side * Side / 2;
        // From the top down, so that the static bodies come last.
        var bodies = Enumerable
            .Range(0, Side * Side * Side)
            .Reverse()
            .Select(i => new BodyState
            {
                Id = (ulong)i,
                Awake = i >= Static,
                X = BodyState.BlockUnits * (20 + (i % Side * 9)) / 10,
                Y = (BodyState.BlockUnits * 3 / 2) + (BodyState.BlockUnits * (i / (Side * Side)) * 8 / 10),
                Z = BodyState.BlockUnits * (20 + (i / Side % Side * 9)) / 10,
                Rotation = System.Numerics.Quaternion.Normalize(new(0, i % 7, 1, 8)),
                Velocity = new((i % 5) - 2, -2, 1),
                Half = new(0.45f),
                Density = 1,
                Friction = 0.8f,
            })
            .ToArray();
        return new IslandTask(
            0,
            0,
            new BlockBounds(0, 0, 0, 8, 12, 8),
            bodies,
            bodies.Length - Static,
            [new BlockBounds(0, 0, 0, 8, 0, 8), new BlockBounds(4, 1, 2, 4, 2, 2)],
            6,
            1 / 60f,
            20,
            0
        );
    }

    public override bool IsIdle => _bodies.IsIdle && _answers.IsEmpty;

    public override object Report(long nowMs)
    {
        var metrics = _cascade.Metrics;
        return new PhysicsInfo(
            metrics.Awake,
            _cascade.IsResting ? 0 : metrics.Islands,
            metrics.Frames,
            metrics.FramesLate,
            metrics.LateMsMax,
            _cascade.ReadAndResetLateMs(),
            metrics.Tasks,
            metrics.TasksDiscarded,
            _byHelpers,
            _byServer,
            metrics.Corrections
        );
    }

    public override void Poll(long nowMs)
    {
        if (_answers.IsEmpty)
            return;
        Drain(nowMs);
        _bodies.Poll(nowMs);
    }

    public override void Tick(long nowMs)
    {
        Drain(nowMs);
        _bodies.Tick(nowMs);
        // The world logs it, at a limited rate, and continues.
        if (_failure is { } failure)
        {
            _failure = null;
            throw new InvalidOperationException(failure);
        }
    }

    public override void BeforeCommit(long nowMs) => _bodies.Observe(nowMs);

    public override void Stop()
    {
        foreach (var key in _pending.Keys.ToArray())
            Cancel(key);
    }

    public void Submit(IslandTask task)
    {
        byte[] input;
        try
        {
            input = RapierIslands.Write(task);
        }
        catch (ArgumentException)
        {
            // A body is outside the kernel's limits, so its island is frozen.
            _pending.Add(task.Key, new Pending(task, []));
            _answers.Enqueue(
                new Answer(task.Key, TaskOutcome.Failed, TaskFailure.KernelRefused, FailoverLevel.Server, [], 0)
            );
            return;
        }

        var pending = new Pending(task, input);
        _pending.Add(task.Key, pending);
        Submit(pending, task.DeadlineMs - MarginMs);
    }

    public void Cancel(ulong key)
    {
        if (_pending.Remove(key, out var pending) && !pending.Id.IsNone)
            _work.Cancel(pending.Id);
    }

    private void OnSettled(ulong key, Settlement settlement)
    {
        var (outcome, output, fuel, _, level, failure, _) = settlement;
        _answers.Enqueue(
            new Answer(key, outcome, failure, level, outcome == TaskOutcome.Confirmed ? [] : output.ToArray(), fuel)
        );
        _world.Wake();
    }

    private void Submit(Pending pending, long deadlineMs)
    {
        var result = _work.Submit(
            new WorkTask
            {
                Kernel = RapierIslands.Hash,
                Origin = _world.Name,
                Input = pending.Input,
                DeadlineMs = deadlineMs - _work.NowMs,
                // The next frame needs this result, so a late one is still useful. Waiting for a helper's answer is
                // also cheaper than repeating the task on the server.
                LateMs = LateMs,
                Priority = TaskPriority.Urgent,
                IsLocalIfCheaper = true,
                IsSecret = pending.Task.Bodies.Any(body => body.IsHidden),
                // A contact method cannot be undone, so it never runs on an unverified result.
                Class = pending.Task.ImpactsMax > 0 ? VerificationClass.Critical : null,
                FuelExpected = (ulong)(
                    FixedFuel(pending.Task) + (_bodyStepFuel * pending.Task.Moving * pending.Task.Steps)
                ),
                OnSettled = settlement => OnSettled(pending.Task.Key, settlement),
            }
        );
        pending.Id = result.Task;
        if (!result.Taken)
        {
            _answers.Enqueue(
                new Answer(pending.Task.Key, TaskOutcome.Failed, TaskFailure.Overloaded, FailoverLevel.Server, [], 0)
            );
        }
    }

    private void Drain(long nowMs)
    {
        _bodies.Observe(nowMs);
        // The result of a refused retry waits for the next iteration.
        for (var left = _answers.Count; left > 0 && _answers.TryDequeue(out var answer); left--)
        {
            if (_pending.TryGetValue(answer.Key, out var pending))
                Apply(pending, answer, nowMs);
        }
    }

    private void Apply(Pending pending, Answer answer, long nowMs)
    {
        switch (answer.Outcome)
        {
            case TaskOutcome.Provisional or TaskOutcome.Verified when answer.Output.Length > 0:
                if (RapierIslands.Read(pending.Task, answer.Output) is { } bodies)
                {
                    Complete(pending, bodies);
                    Measure(pending.Task, answer.Fuel);
                    _ = answer.Level == FailoverLevel.Server ? _byServer++ : _byHelpers++;
                }
                else
                {
                    // It has passed the invariant, so the kernel and its binding do not match.
                    Freeze(pending, "its result cannot be read");
                }

                break;
            case TaskOutcome.RolledBack:
                if (
                    RapierIslands.Read(pending.Task, answer.Output) is { } right
                    && !_cascade.Correct(pending.Task.Key, right.Bodies, nowMs)
                )
                {
                    Complete(pending, right);
                }

                break;
            case TaskOutcome.Failed when !pending.Completed && answer.Failure == TaskFailure.KernelRefused:
                Freeze(pending, "the kernel refused it");
                break;
            case TaskOutcome.Failed when !pending.Completed && ++pending.Tries > TriesMax:
                Freeze(pending, $"no machine computed it: {answer.Failure}");
                break;
            case TaskOutcome.Failed when !pending.Completed:
                Submit(pending, nowMs + RetryMs);
                return;
        }

        if (answer.Outcome != TaskOutcome.Provisional)
            _pending.Remove(answer.Key);
    }

    private void Measure(IslandTask task, ulong fuel)
    {
        var weight = FuelWeight * Math.Min(1, task.Moving / (double)FullWeightBodies);
        _bodyStepFuel += ((Math.Max(0, fuel - FixedFuel(task)) / (task.Moving * task.Steps)) - _bodyStepFuel) * weight;
    }

    private static double FixedFuel(IslandTask task) =>
        TaskFuel + (BoxFuel * task.Solids.Count) + (StaticBodyFuel * (task.Bodies.Count - task.Moving));

    private void Complete(Pending pending, (BodyState[] Bodies, Impact[] Impacts) answer)
    {
        pending.Completed = true;
        _cascade.Complete(pending.Task.Key, answer.Bodies, answer.Impacts);
    }

    // Stopping one island keeps the other bodies from waiting for ever.
    private void Freeze(Pending pending, string reason)
    {
        _failure = $"An island of {pending.Task.Moving} bodies is frozen: {reason}.";
        pending.Completed = true;
        _cascade.Freeze(pending.Task.Key);
    }

    private readonly record struct Answer(
        ulong Key,
        TaskOutcome Outcome,
        TaskFailure Failure,
        FailoverLevel Level,
        byte[] Output,
        ulong Fuel
    );

    private sealed class Pending(IslandTask task, byte[] input)
    {
        public IslandTask Task { get; } = task;

        public byte[] Input { get; } = input;

        public TaskId Id { get; set; }

        public int Tries { get; set; }

        public bool Completed { get; set; }
    }
}
