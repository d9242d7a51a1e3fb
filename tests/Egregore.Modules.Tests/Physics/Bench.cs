using System.Numerics;
using Egregore.Physics.Internal;

namespace Egregore.Physics.Tests;

/// <summary>A cascade over bodies in memory, and a solver that models only gravity and a floor.</summary>
internal sealed class Bench : IBodies, IIslandWork
{
    public const int Unit = BodyState.BlockUnits;

    public Bench(CascadeTuning? tuning = null)
    {
        Tuning = tuning ?? new CascadeTuning();
        Cascade = new Cascade(this, this, Tuning);
    }

    public CascadeTuning Tuning { get; }

    public Cascade Cascade { get; }

    public SortedDictionary<ulong, BodyState> Table { get; } = [];

    public Voxels Ground { get; } = new(at => at.Y < 1, new BlockBounds(-8, 0, -8, 40, 1, 8));

    public List<IslandTask> Submitted { get; } = [];

    public List<ulong> Cancelled { get; } = [];

    public List<(long AtMs, uint Frame, BodyState[] Bodies)> Commits { get; } = [];

    public long NowMs { get; private set; } = 1_000;

    /// <summary>Selects the tasks whose results are held back.</summary>
    public Func<IslandTask, bool> Holds { get; set; } = _ => false;

    /// <summary>Computes a task.</summary>
    public Func<IslandTask, BodyState[]> Solver { get; init; } = Solve;

    public static BodyState At(ulong id, float x, float y, float z, Vector3 velocity = default, bool awake = true) =>
        new()
        {
            Id = id,
            Awake = awake,
            X = (int)(x * Unit),
            Y = (int)(y * Unit),
            Z = (int)(z * Unit),
            Rotation = Quaternion.Identity,
            Velocity = velocity,
            Half = new Vector3(0.45f),
            Density = 1,
            Friction = 0.8f,
        };

    /// <summary>Advances time in ticks of 50 ms; tasks are answered at once, unless they are held.</summary>
    public void Run(int ms)
    {
        for (var end = NowMs + ms; NowMs < end; NowMs += 50)
        {
            for (var pass = 0; pass < 2; pass++)
            {
                Cascade.CommitDue(NowMs, NowMs);
                Cascade.Tick(NowMs);
                Answer();
            }
        }
    }

    public void Answer()
    {
        foreach (var task in Submitted.Where(task => !_answered.Contains(task.Key) && !Holds(task)).ToArray())
        {
            _answered.Add(task.Key);
            Cascade.Complete(task.Key, Solver(task));
        }
    }

    public bool Correct(IslandTask task, BodyState[] bodies) => Cascade.Correct(task.Key, bodies, NowMs);

    private readonly HashSet<ulong> _answered = [];

    public static BodyState[] Solve(IslandTask task) =>
        [
            .. task.Bodies.Select(
                (body, i) =>
                {
                    var (position, velocity) = (new Vector3(body.X, body.Y, body.Z) / Unit, body.Velocity);
                    for (var step = 0; step < task.Steps && i < task.Moving; step++)
                    {
                        velocity.Y -= task.Gravity * task.StepSeconds;
                        position += velocity * task.StepSeconds;
                        if (position.Y < 1.45f)
                            (position.Y, velocity) = (1.45f, Vector3.Zero);
                    }

                    return body with
                    {
                        X = (int)(position.X * Unit),
                        Y = (int)MathF.Round(position.Y * Unit),
                        Z = (int)(position.Z * Unit),
                        Velocity = velocity,
                    };
                }
            ),
        ];

    public void ReadAwake(List<BodyState> bodies)
    {
        foreach (var body in Table.Values.Where(body => body.Awake))
            bodies.Add(body);
    }

    public void ReadAsleep(in BlockBounds bounds, List<BodyState> bodies)
    {
        var within = bounds.Grown(2);
        foreach (
            var body in Table.Values.Where(body =>
                !body.Awake && within.Contains(body.X >> 12, body.Y >> 12, body.Z >> 12)
            )
        )
        {
            bodies.Add(body);
        }
    }

    public bool TryRead(ulong id, out BodyState body) => Table.TryGetValue(id, out body);

    public bool IsSolid(int x, int y, int z) => Ground.IsSolid(x, y, z);

    public void Commit(uint frame, ReadOnlySpan<BodyState> bodies, ReadOnlySpan<Impact> impacts, long nowMs)
    {
        Commits.Add((nowMs, frame, bodies.ToArray()));
        foreach (var body in bodies)
        {
            if (Table.TryGetValue(body.Id, out var known) && known.Touched == body.Touched)
                Table[body.Id] = body;
        }
    }

    public void Submit(IslandTask task) => Submitted.Add(task);

    public void Cancel(ulong key) => Cancelled.Add(key);
}
