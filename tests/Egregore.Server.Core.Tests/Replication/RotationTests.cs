using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>Smoothed quaternions, which travel as their three smallest parts.</summary>
public sealed partial class RotationTests
{
    private const double DegreesMax = 0.83;

    private static readonly Quaternion Turned = Quaternion.CreateFromYawPitchRoll(0.3f, 1.1f, -2);

    [Fact]
    public void Rounding_stays_within_its_bound_keeps_the_sign_and_changes_nothing_the_second_time()
    {
        var random = new Random(1);
        for (var i = 0; i < 100_000; i++)
        {
            // The error is largest where all parts are about equal, and the omitted part changes there.
            var spread = i % 2 == 0 ? 1 : 0.06f;
            var rotation = Quaternion.Normalize(new(Part(spread), Part(spread), Part(spread), Part(spread)));

            var rounded = SmallestThree.Round(rotation);

            Assert.InRange(DegreesBetween(rotation, rounded), 0, DegreesMax);
            Assert.True(Quaternion.Dot(rotation, rounded) > 0);
            Assert.Equal(rounded, SmallestThree.Round(rounded));
        }

        float Part(float spread) => (1 - (spread * random.NextSingle())) * ((2 * random.Next(2)) - 1);
    }

    [Fact]
    public void A_smoothed_rotation_arrives_rounded_and_any_other_quaternion_exactly()
    {
        var world = new TestWorld<Weather>();
        var ada = world.Join("Ada");
        // A call cannot carry NaN or infinity, so the reducer divides by 0.
        (Quaternion, float)[] odd = [(default, 1), (Turned, 2), (Turned, 0), (Quaternion.Identity, 0)];
        foreach (var (quaternion, divisor) in odd)
        {
            ada.Call(Weather.Calls.Point(Turned));
            var vane = ada.Sees<Weather.Vane>(0)!;
            Assert.NotEqual(Turned, vane.Turn);
            Assert.Equal(SmallestThree.Round(Turned), vane.Turn);
            Assert.InRange(DegreesBetween(Turned, vane.Fine), 1e-4, DegreesMax / 256);
            Assert.Equal(Turned, vane.Plain);

            ada.Call(Weather.Calls.Point(quaternion, divisor));
            Assert.Equal(world.Rows<Weather.Vane>(), ada.Rows<Weather.Vane>());
        }
    }

    [Fact]
    public void A_client_draws_a_change_of_sign_along_the_shorter_arc()
    {
        var world = new TestWorld<Weather>();
        var ada = world.Join("Ada");
        ada.Smoothed<Weather.Vane, int>();
        ada.Call(Weather.Calls.Point(Turned));
        world.Advance(seconds: 1);
        var next = -(Turned * Quaternion.CreateFromAxisAngle(Vector3.UnitY, float.DegreesToRadians(40)));

        ada.BeginCall(Weather.Calls.Point(next));

        List<double> progress = [];
        for (var frame = 0; frame < 60; frame++)
        {
            world.Advance(seconds: 0.01);
            var drawn = ada.Smoothed<Weather.Vane, int>()[0].Turn;
            progress.Add(DegreesBetween(Turned, drawn));
            Assert.Equal(40, progress[^1] + DegreesBetween(drawn, next), 2 * DegreesMax);
        }

        Assert.Contains(progress, degrees => degrees is > 10 and < 30);
    }

    [Theory]
    [InlineData(PredictionLevel.Full)]
    [InlineData(PredictionLevel.None)]
    public void A_rollback_room_rounds_no_rotation_by_default(PredictionLevel level)
    {
        var world = new TestWorld(() => new Weather { Code = Netcode.Rollback });
        var ada = world.Join("Ada");
        ada.Prediction.Fixed = level;
        world.Advance(seconds: 1);

        ada.Call(Weather.Calls.Point(Turned));
        world.Advance(seconds: 1);

        Assert.Equal(Turned, ada.Sees<Weather.Vane>(0)!.Turn);
    }

    [Theory]
    [InlineData(3, 0, 0.125)]
    [InlineData(4, 1, 0.125)]
    [InlineData(4, 0, 1e300)]
    [InlineData(4, 0, 0)]
    [InlineData(4, 0, double.NaN)]
    public void A_layout_with_an_impossible_rotation_is_refused(int parts, int offset, double step) =>
        Assert.Null(Received(parts, offset, step));

    [Fact]
    public void Hostile_lanes_give_finite_numbers()
    {
        var layout = Received(SmallestThree.Parts, offset: 0, SmallestThree.StepMax)!;
        var row = new byte[layout.HeadBytes];
        int[] extremes = [int.MinValue, -1, 1, 7, int.MaxValue];
        foreach (var (part, form) in extremes.SelectMany(part => extremes.Select(form => (part, form))))
        {
            layout.Build([part, part, part, part, form], [], row);
            Assert.All(MemoryMarshal.Cast<byte, float>(row).ToArray(), value => Assert.True(float.IsFinite(value)));
        }
    }

    /// <summary>Sends a layout with room for one quaternion, and returns it if a client accepts it.</summary>
    private static RowLayout? Received(int parts, int offset, double step)
    {
        var writer = new PartWriter();
        Lane[] lanes = [.. new Lane[parts], new(LaneType.Rotation, offset, step)];
        new RowLayout(new byte[SmallestThree.Parts * sizeof(float)], lanes, smoothCount: 0).Write(writer);
        var reader = new PartReader(writer.Written.Span);
        return RowLayout.Read(ref reader);
    }

    private static double DegreesBetween(Quaternion a, Quaternion b)
    {
        var turn = a * Quaternion.Conjugate(b);
        var sine = new Vector3(turn.X, turn.Y, turn.Z).Length();
        return double.RadiansToDegrees(2 * Math.Atan2(sine, Math.Abs(turn.W)));
    }

    internal sealed partial class Weather : Game
    {
        [Table]
        public partial record Vane(
            [Key] int Id,
            [Smooth] Quaternion Turn,
            [Smooth, Precision(1 / 65_536.0)] Quaternion Fine,
            Quaternion Plain
        );

        public Netcode Code { get; init; } = Netcode.Replicated;

        protected override Netcode Netcode => Code;

        protected override IMotion Motion => new TopDown();

        [Reducer]
        private void Point(ReducerContext ctx, Quaternion turn, float divisor = 1)
        {
            turn *= 1 / divisor;
            Vanes.Put(new Vane(0, turn, turn, turn));
        }
    }
}
