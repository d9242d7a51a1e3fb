using System.Numerics;
using System.Text.Json;
using Egregore.Kernels.Tests;
using Egregore.Sandbox.Tests;
using Egregore.Testing;
using Xunit.Abstractions;
using static Egregore.Physics.Tests.Course;

namespace Egregore.Physics.Tests;

/// <summary>After a minute, bodies lie where they do in a lasting world of Rapier's own package.</summary>
public sealed class RapierJudgeTests(ITestOutputHelper output)
{
    private const int Seconds = 60;

    private static readonly RigidBody Crate = RigidBody.Box(Position.At(0, 0.5), 1, 1, 1);
    private static readonly RigidBody Ball = RigidBody.Sphere(Position.At(0, 0.5), 0.5);

    private static readonly Dictionary<string, Setup> Scenes = new()
    {
        ["ten crates"] = new(0.1, Stack(10, size: 1)),
        ["fifteen crates"] = new(0.25, Stack(15, size: 1)),
        ["five small boxes"] = new(0.04, Stack(5, size: 0.25)),
        ["mass 50 on 1"] = new(0.06, Crate, Crate with { At = Position.At(0.02, 1.5, 0.02), Mass = 50 }),
        ["throw"] = new(
            0.6,
            Crate with
            {
                At = Position.At(-20, 0.5),
                Velocity = Position.At(20, 10),
                Friction = 0.4f,
            }
        ),
        ["drag"] = new(0.6, Crate with { Velocity = Position.At(10, 0), Friction = 0, Damping = 1 }),
        ["gentle slope"] = OnSlope(0.05, degrees: 20),
        ["steep slope"] = OnSlope(0.5, degrees: 35),
        ["pendulum"] = new(0.1, Ball with { At = Position.At(2, 5), Tag = 1, Damping = 1 })
        {
            Pivot = Position.At(0, 5),
        },
        ["platform"] = new(
            0.15,
            RigidBody.Box(Position.At(0, 2), 4, 0.5, 4) with
            {
                IsKinematic = true,
                Velocity = Position.At(0.5, 0),
            },
            Crate with
            {
                At = Position.At(0, 2.75),
            }
        ),
        // It tumbles to either side of where it has hit the wall.
        ["fast body"] = new(
            1,
            RigidBody.Box(Position.At(0, 1), 0.25, 0.25, 0.25) with
            {
                Velocity = Position.At(55, 0),
            }
        )
        {
            Solids = [Floor, RigidBody.Box(Position.At(10, 2), 0.125, 4, 8)],
        },
        ["seams"] = new(0.6, Crate with { At = Position.At(-30, 0.5), Velocity = Position.At(15, 0), Friction = 0.1f })
        {
            OwnSolids =
            [
                .. Enumerable
                    .Range(0, 400)
                    .Select(i => RigidBody.Box(Position.At((i % 20 * 4) - 38, -0.5, (i / 20 * 4) - 38), 4, 1, 4)),
            ],
        },
    };

    private static readonly Lazy<Task<Dictionary<string, double[][]>>> Judged = new(JudgeAsync);

    public static IEnumerable<object[]> Cases =>
        from scene in Scenes.Keys
        from run in new[] { (Netcode.Rollback, 60), (Netcode.Rollback, 30), (Netcode.Replicated, 30) }
        select new object[] { scene, run.Item1, run.Item2 };

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Bodies_come_to_rest_where_plain_Rapier_puts_them(string name, Netcode netcode, int tickRateHz)
    {
        var scene = Scenes[name];
        var level = new Level(scene.OwnSolids ?? scene.Solids) { Spawns = [Position.At(-30, 0, -30)] };
        var world = new TestWorld(() =>
            new Course
            {
                Code = netcode,
                Moves = new Character { Level = level, TickRateHz = tickRateHz },
            }
        );
        var ada = world.Join("Ada");
        foreach (var (id, body) in scene.Bodies.Index())
            ada.BeginCall(Calls.Put(id, body));
        if (scene.Pivot is { } pivot)
            ada.BeginCall(Calls.Connect(0, Joint.Ball(scene.Bodies[0], pivot)));

        world.Advance(Seconds);

        var bodies = world.Rows<Prop>().Select(prop => prop.Body).ToArray();
        var expected = (await Judged.Value)[name];
        var error = bodies.Zip(expected, (body, at) => body.At.DistanceTo(at[0], at[1], at[2])).Max();
        output.WriteLine(
            $"{error:F3} off; the last is at {bodies[^1].At}, and in Rapier at {string.Join(' ', expected[^1])}"
        );
        Assert.Equal(expected.Length, bodies.Length);
        Assert.InRange(error, 0, scene.Tolerance);
        Assert.All(bodies, body => Assert.Equal(!bodies[0].IsKinematic, body.IsAsleep));
    }

    private static RigidBody[] Stack(int count, double size) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(i =>
                    RigidBody.Box(
                        Position.At(0.02 * size * ((i % 3) - 1), size * (i + 0.5), 0.02 * size * (i % 2)),
                        size,
                        size,
                        size
                    )
                ),
        ];

    /// <summary>The crate's friction holds it up to 27 degrees.</summary>
    private static Setup OnSlope(double tolerance, int degrees)
    {
        var tilt = Rotation.FromAngle((ushort)(degrees * 65_536 / 360));
        var crate = Crate with { At = Vector3.Transform(new(8, 1, 0), tilt), Rotation = tilt, Friction = 0.5f };
        return new(tolerance, crate) { Solids = [Floor, RigidBody.Box(default, 20, 1, 8) with { Rotation = tilt }] };
    }

    private static async Task<Dictionary<string, double[][]>> JudgeAsync()
    {
        using var node = new NodeProcess();
        var scenes = Scenes.Select(one => new
        {
            name = one.Key,
            solids = one.Value.Solids.Select(Describe),
            bodies = one.Value.Bodies.Select(Describe),
            pivot = one.Value.Pivot is { } pivot ? Point(pivot) : null,
        });
        node.Write(
            "scenes.json",
            JsonSerializer.SerializeToUtf8Bytes(new { Seconds, scenes }, JsonSerializerOptions.Web)
        );
        var script = new Uri(Checkout.InRoot("modules/Physics/web/test/rapier-judge.mjs"));
        return JsonSerializer.Deserialize<Dictionary<string, double[][]>>(
            await node.RunAsync($"import(`{script.AbsoluteUri}`)")
        )!;

        static object Point(Position at) =>
            new
            {
                at.X,
                at.Y,
                at.Z,
            };

        static object Describe(RigidBody body) =>
            new
            {
                at = Point(body.At),
                size = Point(body.Size),
                velocity = Point(body.Velocity),
                rotation = new
                {
                    body.Rotation.X,
                    body.Rotation.Y,
                    body.Rotation.Z,
                    body.Rotation.W,
                },
                isBall = body.Shape == BodyShape.Sphere,
                body.IsKinematic,
                body.Mass,
                body.Friction,
                body.Damping,
                body.SpinDamping,
            };
    }

    /// <param name="Tolerance">How far a body may be from Rapier's, in units.</param>
    /// <param name="Bodies">The bodies at the start.</param>
    private sealed record Setup(double Tolerance, params RigidBody[] Bodies)
    {
        public RigidBody[] Solids { get; init; } = [Floor];

        /// <summary>The same level in other pieces, on which plain Rapier would trip.</summary>
        public RigidBody[]? OwnSolids { get; init; }

        /// <summary>The point from which the first body hangs.</summary>
        public Position? Pivot { get; init; }
    }
}
