namespace Egregore.Server.Core.Tests.Support;

/// <summary>A game with each kind of hidden row. Players walk, so that they have direct links.</summary>
internal sealed partial class Spies : Game
{
    [Table]
    public partial record Hand([Key, Owner] PeerId Player, string Text);

    [Table]
    public partial record Card([Key] int Id, [Owner] PeerId? Holder, [Index] int Rank, string Text);

    [Table(Durable = false, Fast = true)]
    public partial record Trap([Key] int Id, [Owner] PeerId Player, [Cell] Cell Place, string Text, bool IsSprung);

    [Table]
    public partial record Plan([Key] int Id, int Team, [Index] int Target, string Text);

    [Table(Private = true)]
    public partial record Member([Key] PeerId Player, [Index] int Team, string Text);

    [Event]
    public partial record Whisper(string Text);

    /// <summary>Makes the visibility method of plans throw.</summary>
    public const int BrokenTeam = -1;

    /// <summary>Makes the visibility method of plans write.</summary>
    public const int WritingTeam = -2;

    public int Zones { get; init; }

    public override int ZoneCells => Zones;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 60,
            Width = 512,
            Height = 16,
        };

    [Visibility]
    private static bool Sees(PeerId viewer, Trap trap) => trap.IsSprung;

    [Visibility]
    private bool Sees(PeerId viewer, Plan plan) =>
        plan.Team switch
        {
            BrokenTeam => throw new InvalidOperationException("a bug"),
            WritingTeam => Plans.Delete(plan.Id),
            _ => Members.Find(viewer)?.Team == plan.Team,
        };

    [Reducer]
    private void Hold(ReducerContext ctx, string text)
    {
        Hands.Put(new(ctx.Sender, text));
        ctx.Emit(new Whisper(text), to: ctx.Sender);
    }

    [Reducer]
    private void Draw(ReducerContext ctx, int id, int rank, string text) => Cards.Put(new(id, ctx.Sender, rank, text));

    [Reducer(Predicted = true)]
    private void Give(ReducerContext ctx, int id, PeerId to) =>
        Cards.Put((Cards.Find(id) ?? throw ctx.Reject("No such card.")) with { Holder = to.IsNone ? null : to });

    [Reducer(Predicted = true)]
    private void CountCards(ReducerContext ctx) => Hands.Put(new(ctx.Sender, $"{Cards.Count} cards"));

    [Reducer]
    private void Lay(ReducerContext ctx, int id, string text, bool isSprung) =>
        Traps.Put(new(id, ctx.Sender, Cell.Of(ctx.Here, true), text, isSprung));

    [Reducer]
    private void Enlist(ReducerContext ctx, int team, string text) => Members.Put(new(ctx.Sender, team, text));

    [Reducer]
    private void Write(ReducerContext ctx, int id, int team, int target, string text) =>
        Plans.Put(new(id, team, target, text));

    /// <summary>Updates the traps a little later, outside of a player's call.</summary>
    [Reducer]
    private void Rust(ReducerContext ctx) => ctx.Schedule(Calls.Repeat(), ctx.WorldTimeMs + 250);

    [Reducer(Internal = true)]
    private void Repeat(ReducerContext ctx)
    {
        foreach (var trap in Traps.Rows)
            Traps.Put(trap with { Text = trap.Text + trap.Text });
    }

    /// <summary>Gives another player many cards and plans, all with the same indexed value.</summary>
    [Reducer(Internal = true)]
    private void Stack(ReducerContext ctx, int value)
    {
        var other = new PeerId(1, 1);
        for (var id = 1; id <= 200; id++)
        {
            Cards.Put(new(id, other, value, ""));
            Plans.Put(new(id, 1, value, ""));
            Members.Put(new(new PeerId(1, (ulong)id), value, ""));
        }
    }
}
