using Egregore.Modules;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

public sealed partial class AnalogInputTests
{
    private readonly IMotion _motion = new Controls<Pad>();

    [Fact]
    public void Samples_are_rounded_with_hysteresis()
    {
        // Samples in order, and what is sent for each: stick x, y, aim, look, axis, aim of 8 bits, and two buttons.
        string[] lines =
        [
            "5 5 300 40 7 1 0 0 > 0 0 0 0 0 0 0 0",
            "0 0 400 50 0 2 0 0 > 0 0 512 64 0 2 0 0",
            "0 0 200 20 0 1 0 0 > 0 0 512 64 0 2 0 0",
            "0 0 200 20 0 1 1 0 > 0 0 200 20 0 1 1 0",
            "0 0 65500 65530 0 0 1 0 > 0 0 200 20 0 0 1 0",
            "0 0 65000 65400 0 255 1 0 > 0 0 65024 65408 0 0 1 0",
            "20 0 0 0 -128 0 0 0 > 20 0 0 0 -127 0 0 0",
            "28 6 0 0 -100 0 0 0 > 20 0 0 0 -127 0 0 0",
            "125 10 0 0 -95 0 0 0 > 127 0 0 0 -85 0 0 0",
            "123 31 0 0 -110 0 0 0 > 127 0 0 0 -85 0 0 0",
            "121 38 0 0 40 0 0 0 > 117 49 0 0 42 0 0 0",
            "125 19 0 0 3 0 0 0 > 117 49 0 0 0 0 0 0",
            "-128 127 0 0 0 0 0 0 > -90 90 0 0 0 0 0 0",
            "0 -80 0 0 0 0 0 0 > 0 -85 0 0 0 0 0 0",
            "2 -2 0 0 0 0 0 0 > 0 0 0 0 0 0 0 0",
        ];
        var quantizer = new InputQuantizer(_motion);
        foreach (var line in lines)
        {
            var sides = Array.ConvertAll(line.Split(" > "), Parse);
            Assert.Equal(sides[1], quantizer.Apply(sides[0]).ToArray());
        }

        static byte[] Parse(string text)
        {
            var n = Array.ConvertAll(text.Split(' '), int.Parse);
            return Array.ConvertAll<int, byte>([.. n[..3], n[2] >> 8, n[3], n[3] >> 8, .. n[4..]], one => (byte)one);
        }
    }

    [Theory]
    [InlineData(1.0)]
    [InlineData(0.83)]
    [InlineData(0.5)]
    public void A_trembling_thumb_that_circles_once_changes_the_input_about_once_for_each_direction(double tilt)
    {
        const int Frames = 600;
        var (world, random) = (new TestWorld<Logbook>(), new Random(1));
        var ada = world.Join("Ada");

        for (var frame = 0; frame < Frames; frame++, world.Advance(seconds: 1 / 60.0))
        {
            var (sin, cos) = Math.SinCos(Math.Tau * frame / Frames);
            var move = Stick.Of((tilt * cos) + Tremble(), (tilt * sin) + Tremble());
            ada.Move(new Pad(move, Aim.Of(Tremble(), 3)));
        }

        Assert.InRange(world.Rows<Logbook.Entry>()[0].Changes, 16, 20);
        Assert.Equal(0, ada.Corrections);

        // Two pixels of a stick with a radius of 50.
        double Tremble() => (random.NextDouble() - 0.5) * 0.08;
    }

    [Theory]
    [InlineData(1.0, 2.6)]
    [InlineData(0.66, 3.8)]
    public void A_fine_stick_follows_a_mouse_closely_and_ignores_its_trembling(double tilt, double degreesMax)
    {
        var (quantizer, random) = (new InputQuantizer(new Controls<FineStick>()), new Random(1));
        for (var degrees = 0.0; degrees < 360; degrees += 0.7)
        {
            var (sin, cos) = Math.SinCos(double.DegreesToRadians(degrees));
            var sent = Send(tilt * cos, tilt * sin);
            var off = double.RadiansToDegrees(Math.Atan2(sent.Y, sent.X)) - degrees;
            Assert.InRange(Math.IEEERemainder(off, 360), -degreesMax, degreesMax);
        }

        // Two pixels of a full tilt of 200.
        var held = Enumerable.Range(0, 200).Select(_ => Send((0.6 * tilt) + Tremble(), (0.8 * tilt) + Tremble()));
        Assert.InRange(held.Distinct().Count(), 1, 2);
        Assert.Equal(default, Send(0, 0));

        double Tremble() => (random.NextDouble() - 0.5) * 0.02;

        FineStick Send(double x, double y)
        {
            var sample = FineStick.Of(x, y);
            var sent = quantizer.Apply([(byte)sample.X, (byte)sample.Y]);
            return new((sbyte)sent[0], (sbyte)sent[1]);
        }
    }

    [Fact]
    public void No_bytes_make_a_stick_or_an_aim_longer_than_1()
    {
        for (var bits = 0; bits <= ushort.MaxValue; bits++)
        {
            var (x, y) = new Stick((sbyte)bits, (sbyte)(bits >> 8)).Direction;
            Assert.InRange(float.Hypot(x, y), 0, 1.000001f);
            (x, y) = new Aim((ushort)bits).Direction;
            Assert.Equal(1, float.Hypot(x, y), 0.000001f);
            Assert.Equal(bits, Aim.Of(x, y).Angle);
        }
    }

    [Fact]
    public void A_step_takes_any_byte_of_a_bool_as_true_and_changes_nothing_else()
    {
        var next = new byte[_motion.StateSizeBytes];

        _motion.Step(new byte[next.Length], [1, 2, 3, 4, 5, 6, 7, 8, 2, 255], default, next);

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 1, 1], next[^10..]);
    }

    internal readonly record struct Pad(
        Stick Move,
        Aim Aim,
        [field: Analog(AnalogKind.Look)] ushort Look = 0,
        [field: Analog(AnalogKind.Axis)] sbyte Axis = 0,
        [field: Analog(AnalogKind.Aim)] byte Turn = 0,
        bool Jump = false,
        bool Dash = false
    );

    /// <summary>Counts the changes of input that the server runs.</summary>
    public sealed partial class Logbook : Game
    {
        [Table(Durable = false)]
        public partial record Entry([Key] PeerId Player, int X = 0, int Y = 0, int Angle = 0, int Changes = 0);

        protected override IMotion Motion => new Controls<Pad>();

        protected override void OnTick(ReducerContext ctx)
        {
            foreach (var (player, pad) in ctx.Inputs<Pad>())
            {
                var last = Entries.Find(player) ?? new Entry(player);
                var next = last with { X = pad.Move.X, Y = pad.Move.Y, Angle = pad.Aim.Angle };
                if (next != last)
                    Entries.Put(next with { Changes = last.Changes + 1 });
            }
        }
    }
}
