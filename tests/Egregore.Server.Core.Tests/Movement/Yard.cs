using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>A top-down game whose rules move players, open a door, shoot, and record what they see.</summary>
internal sealed partial class Yard : Game
{
    private const string Level = """
        ####################
        #@........#........#
        #.........+........#
        #.........#........#
        ####################
        """;

    /// <summary>What a reducer has recorded, in order.</summary>
    [Table]
    public partial record Note([Key] int Id, PeerId Player, string Text, int X, int Y, long CrossedAtMs);

    [Table]
    public partial record Door([Key] int Row);

    public static TileMap Rooms { get; } =
        new(Level) { IsOpen = (in step, _, y) => step.Table<Door, int>().Find(y) is not null };

    public TopDown Moves { get; init; } = new() { Speed = 8 };

    public IReadOnlyList<Area> Triggers { get; init; } = [];

    public VisibilityRule? Fog { get; init; }

    public Position? Spawn { get; init; }

    public bool BansCheaters { get; init; } = true;

    protected override IMotion Motion => Moves;

    protected override IReadOnlyList<Area> Areas => Triggers;

    protected override VisibilityRule? Visibility => Fog;

    public static TestWorld Start(Func<Yard> game, bool hasLinks = true, TestNetwork? network = null, ulong seed = 1) =>
        new(
            game,
            seed,
            new()
            {
                Server = new() { DirectLinks = hasLinks },
                Network = network ?? new(),
            }
        );

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Spawn is { } spawn)
            ctx.Teleport(ctx.Sender, spawn);
    }

    protected override void OnEnter(ReducerContext ctx, Area area)
    {
        Record(ctx, "enter " + area.Name, ctx.Here);
        if (area.Name == "lava")
            ctx.Teleport(ctx.Sender, Position.At(1, 50));
        if (area.Name == "mirror")
            Record(ctx, "mirror", ctx.SeenBySender(ctx.Sender)!.Value);
    }

    protected override void OnExit(ReducerContext ctx, Area area) => Record(ctx, "exit " + area.Name, ctx.Here);

    protected override void OnSanction(ReducerContext ctx, Sanction sanction)
    {
        Record(ctx, $"sanction {sanction.Level}", default);
        if (BansCheaters)
            ctx.Ban(ctx.Sender, minutes: 5, sanction.Reason);
    }

    [Reducer]
    private void Mark(ReducerContext ctx) => Record(ctx, "mark", ctx.Here);

    [Reducer]
    private void Shoot(ReducerContext ctx, PeerId target) => Record(ctx, "shot", ctx.SeenBySender(target)!.Value);

    [Reducer]
    private void Send(ReducerContext ctx, PeerId player, int x, int y, bool fails)
    {
        ctx.Teleport(player, Position.At(x, y));
        Record(ctx, "sent", ctx.PositionOf(player) ?? default);
        if (fails)
            ctx.Reject("Changed my mind.");
    }

    [Reducer]
    private void Shove(ReducerContext ctx, PeerId player, int speed)
    {
        ctx.Push(player, Position.At(speed, 0));
        Record(ctx, "shoved", default);
    }

    [Reducer]
    private void Stun(ReducerContext ctx, PeerId player, ushort ms)
    {
        ctx.Change<TopDownState>(player, state => state with { StunMs = ms });
        Record(ctx, $"stun {ctx.State<TopDownState>(player)?.StunMs}", default);
    }

    [Reducer]
    private void SetDoor(ReducerContext ctx, bool isOpen)
    {
        if (isOpen)
            Doors.Put(new Door(2));
        else
            Doors.Delete(2);
    }

    [Reducer]
    private void Expel(ReducerContext ctx, PeerId player, int minutes)
    {
        Record(ctx, "expelled", default);
        if (minutes == 0)
            ctx.Kick(player, "Be nice.");
        else
            ctx.Ban(player, minutes, "Be nice.");
    }

    [Reducer]
    private void Peek(ReducerContext ctx)
    {
        ctx.ReportTarget(wasVisible: false);
        Doors.Delete(0);
    }

    [Reducer]
    private void Locate(ReducerContext ctx, PeerId player) => Record(ctx, "found", ctx.PositionOf(player)!.Value);

    /// <summary>
    /// Records a hit if there is no wall between the sender and the position at which it saw its target.
    /// </summary>
    [Reducer]
    private void Snipe(ReducerContext ctx, PeerId target) =>
        Record(ctx, Moves.Map!.IsClear(ctx.Here, ctx.SeenBySender(target)!.Value) ? "hit" : "miss", ctx.Here);

    private void Record(ReducerContext ctx, string text, Position at) =>
        Notes.Put(new Note(Notes.Count, ctx.Sender, text, at.RawX, at.RawY, ctx.CrossedAtMs));
}

/// <summary>Reads the server's state of a <see cref="Yard"/>.</summary>
internal static class YardWorld
{
    public static TopDownInput Right { get; } = new(127, 0);

    public static TopDownInput Left { get; } = new(-127, 0);

    public static Position OnServer(this TestWorld world, TestPlayer player) =>
        world.World(null).Definition.Motion!.Position(world.World(null).Sessions.Find(player.Id)!.Seat.State);

    public static Position LastNote(this TestWorld world) =>
        world.Rows<Yard.Note>()[^1] is var note ? Position.FromRaw(note.X, note.Y, 0) : default;

    public static string[] Texts(this TestWorld world) => [.. world.Rows<Yard.Note>().Select(note => note.Text)];

    public static double UnitsTo(this Position one, Position other) => one.DistanceTo(other);
}
