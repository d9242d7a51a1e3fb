using System.Collections.Immutable;
using Egregore;

// The picture. These reducers are predicted, so the artist sees each stroke without waiting for the server.
public sealed partial class Doodle
{
    public const int PaperSize = 1_000;
    public const int StrokesMax = 400;
    public const int StrokeDotsMax = 200;

    public enum Ink : byte
    {
        Black,
        Red,
        Yellow,
        Green,
        Blue,
        Brown,
    }

    /// <summary>A point on the square paper, from 0 to <see cref="PaperSize"/>.</summary>
    public readonly record struct Dot(ushort X, ushort Y);

    /// <summary>Strokes are numbered from 0, without gaps.</summary>
    [Table]
    public partial record Stroke([Key] int Number, Ink Ink, ImmutableArray<Dot> Dots);

    [Reducer(Predicted = true)]
    private void BeginStroke(ReducerContext ctx, Ink ink, Dot dot)
    {
        RequireArtist(ctx);
        PutStroke(ctx, new Stroke(Strokes.Count, ink, [dot]));
    }

    /// <summary>Each change stores the whole row, so a long line continues in a new one.</summary>
    [Reducer(Predicted = true)]
    private void ExtendStroke(ReducerContext ctx, ImmutableArray<Dot> dots)
    {
        RequireArtist(ctx);
        var last = Strokes.Find(Strokes.Count - 1) ?? throw ctx.Reject("Begin a stroke first.");
        if (last.Dots.Length + dots.Length <= StrokeDotsMax)
            PutStroke(ctx, last with { Dots = last.Dots.AddRange(dots) });
        else
            PutStroke(ctx, new Stroke(Strokes.Count, last.Ink, [last.Dots[^1], .. dots]));
    }

    [Reducer(Predicted = true)]
    private void Undo(ReducerContext ctx)
    {
        RequireArtist(ctx);
        Strokes.Delete(Strokes.Count - 1);
    }

    private static void PutStroke(ReducerContext ctx, Stroke stroke)
    {
        if (Strokes.Count == StrokesMax)
            throw ctx.Reject("The paper is full. Undo a stroke.");
        if (stroke.Dots.Length > StrokeDotsMax || stroke.Dots.Any(dot => dot.X > PaperSize || dot.Y > PaperSize))
            throw ctx.Reject("That stroke does not fit on the paper.");
        Strokes.Put(stroke);
    }

    private static void RequireArtist(ReducerContext ctx)
    {
        if (Now.Phase != Phase.Drawing || ctx.Sender != Now.Artist)
            throw ctx.Reject("It is not your turn to draw.");
    }
}
