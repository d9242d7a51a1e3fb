using System.Numerics;

namespace Egregore.Server.Core.Tests;

/// <summary>A game for up to three players on a device.</summary>
public sealed partial class Couch : Game
{
    public readonly record struct Pad(Stick Move);

    [Table]
    public partial record Pawn([Key, Controlled] PeerId Player, Vector2 At = default);

    [Table]
    public partial record Hand([Key, Owner] PeerId Player, int Cards = 0);

    [Table]
    public partial record Letter([Key] PeerId Reader);

    [Table(Private = true)]
    public partial record Note([Key] int Id, PeerId Who, string What);

    [Event]
    public partial record Whisper(PeerId To);

    public bool IsRollback { get; init; }
    public bool HasBots { get; init; }
    public int Teams { get; init; } = 2;

    public override int PlayersMax => 4;
    public override int LocalPlayersMax => 3;
    public override int SpectatorsMax => 1;

    protected override Netcode Netcode => IsRollback ? Netcode.Rollback : Netcode.Replicated;
    protected override IMotion Motion => new Controls<Pad> { TickRateHz = 60 };

    protected override MatchRules OnMatch(ReducerContext ctx) => new() { Rated = true, Teams = Teams };

    protected override void OnJoin(ReducerContext ctx)
    {
        Pawns.Put(new Pawn(ctx.Sender));
        Hands.Put(new Hand(ctx.Sender));
        Letters.Put(new Letter(ctx.Sender));
        Write(ctx, $"join{ctx.TeamOf(ctx.Sender)}");
    }

    protected override void OnDrop(ReducerContext ctx) => Write(ctx, "drop");

    protected override void OnReturn(ReducerContext ctx) => Write(ctx, "return");

    protected override void OnLeave(ReducerContext ctx)
    {
        if (!HasBots || !ctx.KeepAsBot())
            Write(ctx, "leave");
    }

    [Bot]
    private Pad? Think(ReducerContext ctx, PeerId seat) => HasBots ? new Pad(new Stick(0, 127)) : null;

    private static void Write(ReducerContext ctx, string what) => Notes.Put(new Note(Notes.Count, ctx.Sender, what));

    [Visibility]
    private bool Sees(PeerId viewer, Letter letter) => letter.Reader == viewer;

    [Step]
    private static Pawn Walk(Pawn pawn, Pad pad) => pawn with { At = pawn.At + (pad.Move.Direction / 8) };

    [Reducer(Predicted = true)]
    private void Hop(ReducerContext ctx)
    {
        Pawns.Put(new Pawn(ctx.Sender, new(0, 5)));
        ctx.Emit(new Whisper(ctx.Sender), to: ctx.Sender);
    }

    [Reducer]
    private void Deal(ReducerContext ctx, int cards)
    {
        if (cards == 0)
            Hands.Delete(ctx.Sender);
        else
            Hands.Put(new Hand(ctx.Sender, cards));
    }

    [Reducer]
    private void Expel(ReducerContext ctx, PeerId player, bool isBan)
    {
        if (isBan)
            ctx.Ban(player, minutes: 5, "Out.");
        else
            ctx.Kick(player, "Out.");
    }
}
