namespace Egregore.Server.Core.Tests.Replication;

/// <summary>An arena with pellets, which are points, and blobs, which have a radius.</summary>
internal sealed partial class Petri : Game
{
    public const int Side = 400;

    /// <summary>The width of a lens for which <see cref="SightOf"/> throws.</summary>
    public const double BrokenLens = 13;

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

    [Table(Range = 20)]
    public partial record Crumb([Key] int Id, [Cell] Position At);

    [Table]
    public partial record Tag([Key, Nearby] PeerId Player);

    [Table(Private = true, Name = "Lenses")]
    public partial record Lens([Key] PeerId Player, double HalfWidth, double HalfHeight, Position? Centre);

    /// <summary>If set, players see each other only within this distance.</summary>
    public int? FogUnits { get; init; }

    public int Zones { get; init; }

    public override int ZoneCells => Zones;

    public override int LocalPlayersMax => Zones == 0 ? 3 : 1;

    public override int SpectatorsMax => 1;

    protected override VisibilityRule? Visibility =>
        FogUnits is { } units ? (_, from, _, to) => from.DistanceTo(to) < units : null;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 20,
            Width = Side,
            Height = Side,
        };

    protected override Sight? SightOf(PeerId seat) =>
        Lenses.Find(seat) switch
        {
            null => null,
            { HalfWidth: BrokenLens } => throw new InvalidOperationException("The lens is broken."),
            var lens => new Sight(lens.HalfWidth, lens.HalfHeight) { Centre = lens.Centre },
        };

    protected override void OnJoin(ReducerContext ctx) => Tags.Put(new Tag(ctx.Sender));

    [Reducer]
    private void Zoom(ReducerContext ctx, PeerId seat, double halfWidth, double halfHeight) =>
        Lenses.Put(new Lens(seat, halfWidth, halfHeight, null));

    [Reducer]
    private void Peek(ReducerContext ctx, PeerId seat, Position centre) => Lenses.Put(new Lens(seat, 10, 10, centre));

    /// <summary>A call cannot carry such a number.</summary>
    [Reducer]
    private void ZoomToQuotient(ReducerContext ctx, PeerId seat, double dividend, double divisor) =>
        Zoom(ctx, seat, dividend / divisor, dividend / divisor);

    [Reducer]
    private void Go(ReducerContext ctx, PeerId seat, Position to) => ctx.Teleport(seat, to);

    [Reducer]
    private void Drop(ReducerContext ctx, int id, Position at)
    {
        Pellets.Put(new Pellet(id, at));
        Crumbs.Put(new Crumb(id, at));
    }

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
