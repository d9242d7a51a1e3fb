using Egregore.Protocol;

namespace Egregore.Tests;

/// <summary>Positions show units, and store 1/256 unit.</summary>
public sealed partial class PositionTests
{
    [Theory]
    [InlineData(2.5, 640)]
    [InlineData(-0.003, -1)]
    [InlineData(0.001, 0)]
    [InlineData(1e30, int.MaxValue)]
    [InlineData(double.NegativeInfinity, int.MinValue)]
    [InlineData(double.NaN, 0)]
    public void A_coordinate_is_rounded_and_clamped(double units, int raw)
    {
        Assert.Equal(Position.FromRaw(raw, raw, raw), Position.At(units, units, units));
        Assert.Equal(Position.FromRaw(0, raw, 0), default(Position) with { Y = units });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    [InlineData(int.MinValue)]
    public void Units_hold_every_raw_coordinate_exactly(int raw)
    {
        var position = Position.FromRaw(raw, ~raw, raw / 3);
        Assert.Equal(position, Position.At(position.X, position.Y, position.Z));
    }

    [Fact]
    public void Distances_and_text_are_in_units()
    {
        Assert.Equal(5, Position.At(1.5, 2).DistanceTo(Position.At(4.5, 6)));
        Assert.Equal("(1.5, -2, 0)", Position.At(1.5, -2).ToString());
    }

    [Fact]
    public void A_row_stores_a_position_as_three_integers()
    {
        var stored = new Integers.Flag(1, new(640, -1, 256)).ToArray();
        var flag = new Units.Flag(1, Position.At(2.5, -1 / 256.0, 1));
        Assert.Equal(stored, flag.ToArray());
        Assert.Equal(flag, Read<Units.Flag>(stored));
        Assert.Equal(SchemaOf<Integers.Flag>(), SchemaOf<Units.Flag>());
    }

    private static T? Read<T>(byte[] bytes)
        where T : class, IFlatTable<T> => T.TryRead(bytes, out var row) == VerifyError.None ? row : null;

    private static (ulong, string) SchemaOf<T>()
        where T : class, IFlatTable<T> => (T.Schema.Hash, T.Schema.Layout);

    internal sealed partial class Units : Game
    {
        [Table]
        public partial record Flag([Key] int Id, Position At);
    }

    internal sealed partial class Integers : Game
    {
        public readonly record struct Position(int X, int Y, int Z);

        [Table]
        public partial record Flag([Key] int Id, Position At);
    }
}
