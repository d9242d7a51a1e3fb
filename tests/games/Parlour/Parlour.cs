namespace Egregore.Games;

/// <summary>A game that uses every feature of rooms, and notes each call of a hook.</summary>
public sealed partial class Parlour : Game
{
    public enum Pace
    {
        Slow,
        Fast,
    }

    public partial record Rules(
        int HandSize = 7,
        string Title = "",
        Pace Pace = Pace.Slow,
        double Stake = 1,
        Position Corner = default
    );

    public partial record Lobby(string Title, int HandSize, bool IsPlaying);

    [Table]
    public partial record Setup([Key] int Id, string Title, int HandSize, PeerId Host, bool IsPlaying = false);

    [Table]
    public partial record Note([Key(Auto = true)] int Id, PeerId Who, string What, long AtMs);

    [Table]
    public partial record Hand([Key, Owner] PeerId Player, int Cards);

    [Table(Durable = false)]
    public partial record Beat([Key] int Id, int Count);

    [Event]
    public partial record Bang(int Id);

    public override int PlayersMax => 2;

    public override int SpectatorsMax => 2;

    public override int? GraceSeconds => 20;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 8,
            Width = 400,
            Height = 40,
        };

    protected override IReadOnlyList<Area> Areas =>
        [new Area("well", Position.At(28, 18), Position.At(32, 22)) { IsEnteredByTeleport = true }];

    private Setup Table => Setups.Find(0)!;

    private void OnCreate(ReducerContext ctx, Rules rules)
    {
        if (rules.HandSize is < 1 or > 10)
            throw ctx.Reject("A hand has 1 to 10 cards.");
        Setups.Insert(new Setup(0, rules.Title, rules.HandSize, ctx.Sender));
    }

    protected override void OnJoin(ReducerContext ctx)
    {
        Hands.Put(new Hand(ctx.Sender, Table.HandSize));
        ctx.Teleport(ctx.Sender, Position.At(10, 20));
        Write(ctx, "join");
    }

    protected override void OnDrop(ReducerContext ctx) => Write(ctx, "drop");

    protected override void OnReturn(ReducerContext ctx) => Write(ctx, "return");

    protected override void OnLeave(ReducerContext ctx) => Write(ctx, "leave");

    protected override void OnEnter(ReducerContext ctx, Area area) => Write(ctx, "enter");

    protected override void OnSpectatorJoin(ReducerContext ctx) =>
        Write(ctx, Table.Title == "secret" ? throw ctx.Reject("Nobody may watch.") : "watch");

    protected override void OnSpectatorLeave(ReducerContext ctx) => Write(ctx, "unwatch");

    protected override string? OnChat(ReducerContext ctx, string text) =>
        text switch
        {
            "spam" => null,
            "link" => throw ctx.Reject("No links."),
            "bug" => throw new InvalidOperationException("A bug in the filter."),
            "long" => new string('x', 2_000),
            _ => text.Replace("darn", "****", StringComparison.Ordinal),
        };

    [RoomListing]
    private Lobby? Describe() => Table.Title == "secret" ? null : new(Table.Title, Table.HandSize, Table.IsPlaying);

    [Visibility]
    private bool Sees(PeerId viewer, Hand hand) => IsSpectator(viewer);

    // It fails in a room that is not created.
    [Reducer(EveryMs = 500)]
    private void Tick(ReducerContext ctx) => Beats.Put(new Beat(Table.Id, (Beats.Find(0)?.Count ?? 0) + 1));

    [Reducer]
    private void Play(ReducerContext ctx, bool isPlaying)
    {
        Setups.Put(Table with { IsPlaying = isPlaying });
        if (isPlaying)
            ctx.LockRoom();
        else
            ctx.UnlockRoom();
    }

    [Reducer]
    private void Finish(ReducerContext ctx)
    {
        Write(ctx, "finish");
        ctx.Emit(new Bang(0));
        ctx.CloseRoom("Ada has won.");
    }

    [Reducer(Spectators = true)]
    private void Cheer(ReducerContext ctx) =>
        Write(ctx, IsSpectator(ctx.Sender) && ctx.PositionOf(ctx.Sender) is null ? "cheer" : "boast");

    [Reducer]
    private void Go(ReducerContext ctx, int x)
    {
        ctx.Teleport(ctx.Sender, Position.At(x, 20));
        ctx.Emit(new Bang(x), Position.At(x, 20), radius: 30);
    }

    [Reducer]
    private void Remove(ReducerContext ctx, PeerId player) => ctx.Kick(player, "Too slow.");

    [Reducer]
    private void Hush(ReducerContext ctx, PeerId player, int minutes)
    {
        if (minutes > 0)
            ctx.Mute(player, minutes);
        else
            ctx.Unmute(player);
    }

    [Reducer]
    private void Remind(ReducerContext ctx, int seconds, bool repeats) =>
        ctx.Schedule(Calls.Ring(seconds, repeats), ctx.WorldTimeMs + (seconds * 1_000L));

    [Reducer(Internal = true)]
    private void Ring(ReducerContext ctx, int seconds, bool repeats)
    {
        Write(ctx, "ring");
        if (repeats)
            Remind(ctx, seconds, repeats);
    }

    private void Write(ReducerContext ctx, string what) => Notes.Insert(new Note(0, ctx.Sender, what, ctx.WorldTimeMs));
}
