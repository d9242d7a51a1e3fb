namespace Egregore.Server.Core.Tests.Replication;

/// <summary>An arena with pellets, which are points, and blobs, which have a radius.</summary>
internal sealed partial class Petri : Game
{
    public const int Side = 400;

    [Table(Durable = false)]
    public partial record Pellet([Key] int Id, [Cell] Position At);

    [Table(Durable = false)]
    public partial record Blob([Key] int Id, [Cell] Position At, double Width)
    {
        [Radius]
        public double Radius => Width / 2;
    }

    [Table]
    public partial record Finding([Key] int Id, string Text);

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 20,
            Width = Side,
            Height = Side,
        };

    [Reducer]
    private void Scatter(ReducerContext ctx, int pellets = 0, int blobs = 0)
    {
        for (var id = 1; id <= pellets; id++)
            Pellets.Put(new Pellet(id, Anywhere()));
        // The radii go from 1/4 to 256.
        for (var id = 1; id <= blobs; id++)
            Blobs.Put(new Blob(id, Anywhere(), (1 << ctx.Random.Next(10)) * (1 + ctx.Random.Next(2)) / 2.0));

        Position Anywhere() => Position.At(ctx.Random.Next(Side * 8) / 8.0, ctx.Random.Next(Side * 8) / 8.0);
    }

    [Reducer]
    private void PutBlob(ReducerContext ctx, int id, Position at, double radius) =>
        Blobs.Put(new Blob(id, at, 2 * radius));

    [Reducer]
    private void Burst(ReducerContext ctx, int id, bool isRejected = false)
    {
        Blobs.Delete(id);
        if (isRejected)
            throw ctx.Reject("No.");
    }

    [Reducer]
    private void Search(ReducerContext ctx, Position from, Position to, double radius)
    {
        var blobs = Blobs.Touching(from, to, radius).Select(blob => blob.Id);
        Findings.Put(new Finding(Findings.Count, string.Join(' ', blobs)));
    }
}
