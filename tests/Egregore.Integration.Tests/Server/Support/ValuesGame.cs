using System.Collections.Immutable;
using Egregore.World;

namespace Egregore.Server.Tests.Support;

/// <summary>Tables with all field types. Each <c>Put</c> reducer takes its table's fields.</summary>
internal sealed partial class ValuesGame : Game
{
    [Flags]
    public enum Perk : ulong
    {
        None = 0,
        First = 1,
        High = 1UL << 62,
        HighFirst = High | First,
        Last = 1UL << 63,
    }

    public enum Mood : sbyte
    {
        Calm = 0,
        Angry = -1,
        Cross = Angry,
    }

    public readonly record struct Point(float X, Mood Mood);

    public readonly record struct Trail(bool IsOpen, Point From, long Length, PeerId Owner);

    [Table]
    public partial record Whole([Key] long Id, sbyte A, byte B, short C, ushort D, uint E, ulong F, int? G, bool H);

    [Table]
    public partial record Real(
        [Key] Cell Id,
        double? Maybe,
        double Best = double.PositiveInfinity,
        float Worst = float.NegativeInfinity,
        float Step = 0.1f
    );

    [Table]
    public partial record Word([Key] string Id, ImmutableArray<string> Constructor, ReadOnlyMemory<byte> Then);

    [Table]
    public partial record Shape([Key] PeerId Id, Perk Perk, Mood? Mood, Trail? Trail, ImmutableArray<Point> Points);

    [Reducer]
    private void PutWholes(
        ReducerContext ctx,
        long id,
        sbyte a,
        byte b,
        short c,
        ushort d,
        uint e,
        ulong f,
        int? g,
        bool h
    ) => Wholes.Put(new(id, a, b, c, d, e, f, g, h));

    [Reducer(Predicted = true)]
    private void PutReals(
        ReducerContext ctx,
        Cell id,
        [AllowNonFinite] double? maybe,
        [AllowNonFinite] double best,
        [AllowNonFinite] float worst,
        float step
    ) => Reals.Put(new(id, maybe, best, worst, step));

    [Reducer]
    private void PutWords(
        ReducerContext ctx,
        string id,
        ImmutableArray<string> constructor,
        ReadOnlyMemory<byte> then
    ) => Words.Put(new(id, constructor, then));

    [Reducer]
    private void PutShapes(
        ReducerContext ctx,
        PeerId id,
        Perk perk,
        Mood? mood,
        Trail? trail,
        ImmutableArray<Point> points
    ) => Shapes.Put(new(id, perk, mood, trail, points));

    [Reducer(Predicted = true)]
    private void Initial(ReducerContext ctx, string name)
    {
        if (name == "?")
            throw ctx.Reject("That is no name.");
        Words.Put(new(name[..1], [], default));
    }
}
