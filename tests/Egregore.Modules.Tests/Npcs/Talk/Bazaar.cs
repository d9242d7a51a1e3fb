using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Npcs.DialogsModule;

namespace Egregore.Npcs.Tests.Talk;

public sealed class StallKeeper : NpcKind
{
    public StallKeeper() => Goal("stand", npc => npc.Wait(60));
}

public sealed class Stroller : NpcKind
{
    public Stroller() => Goal("leave", npc => npc.WalkTo(Position.At(190, 10)));
}

public sealed partial class Bazaar(string script) : Game
{
    public const string Script = """
        title: StallKeeper
        persona: You sell figs.
        ---
        <<declare $bought = 0>>
        {npc()}: Hello, {player()}. #glad #wave
        She has sold you {$bought}.
        <<jump Stall>>
        ===
        title: Stall
        ---
        -> Secret <<if gold() >= 100>>
            <<pay -1000>>
        -> Fig <<if gold() > 0>>
            <<set $bought += 1>>
            <<pay>>
        -> Melon
            <<set $bought += 1>>
            <<pay 50>>
        -> News
            {opinion()} {remembers("robbed")} {rumour()}
        -> Ask
            <<wait 0.5>>
            <<listen>>
            -> Gives a fortune <<if gold() >= 100>>
                <<pay -1000>>
            -> Gives a coin <<if gold() < 3>>
                <<pay -1>>
            -> Sells a melon
                <<pay 50>>
            -> Fallback
                <<wait 1>>
                Pardon?
        -> Bye
            Farewell.
            <<stop>>
        <<jump Stall>>
        ===
        title: Stroller
        ---
        -> Wait
        ===
        """;

    public Bazaar()
        : this(Script) { }

    [Table]
    public partial record Purse([Key] PeerId Player, int Gold);

    [Table]
    public partial record OwnScript([Key] PeerId Npc, string Text);

    public override IReadOnlyList<Module> Modules =>
        [
            new NpcsModule(new StallKeeper(), new Stroller()),
            new DialogsModule(this, script)
            {
                ScriptOf = (_, npc) => OwnScripts.Find(npc)?.Text,
                ScriptMethods = ["tip"],
                AllowsText = text => !text.Contains("rival", StringComparison.Ordinal),
            },
        ];

    protected override IMotion Motion => new TopDown { Width = 200, Height = 20 };

    protected override void OnJoin(ReducerContext ctx)
    {
        if (ctx.IsNpc(ctx.Sender))
            return;
        Purses.Put(new(ctx.Sender, 2));
        ctx.Teleport(ctx.Sender, Position.At(10, 11));
    }

    [Reducer(Internal = true)]
    public PeerId Add(ReducerContext ctx, string kind, string name, int x) => ctx.Spawn(kind, name, Position.At(x, 10));

    [Reducer(Internal = true)]
    public void Remove(ReducerContext ctx, PeerId npc) => ctx.Despawn(npc);

    [Reducer(Internal = true)]
    public void Place(ReducerContext ctx, PeerId player, int x) => ctx.Teleport(player, Position.At(x, 10));

    [Reducer(Internal = true)]
    public void SetGold(ReducerContext ctx, PeerId player, int gold) => Purses.Put(new(player, gold));

    [Reducer(Internal = true)]
    public void SetScript(ReducerContext ctx, PeerId npc, string text) => OwnScripts.Put(new(npc, text));

    [Reducer(Internal = true)]
    public void Do(ReducerContext ctx, PeerId npc, PeerId by, string deed, int weight, int seconds) =>
        ctx.RememberDeed(npc, by, deed, weight, seconds);

    [Reducer(Internal = true)]
    public void Note(ReducerContext ctx, PeerId npc, int count)
    {
        for (var i = 0; i < count; i++)
            ctx.Remember(npc, $"note {i}");
    }

    [Reducer(Internal = true)]
    public int OpinionOf(ReducerContext ctx, PeerId npc, PeerId player) => ctx.Opinion(npc, player);

    [YarnFunction]
    internal int Gold(ReducerContext ctx) => Purses.Find(ctx.Sender)!.Gold;

    [YarnCommand]
    internal void Tip(ReducerContext ctx) => Pay(ctx);

    [YarnCommand]
    internal void Pay(ReducerContext ctx, int gold = 1) =>
        Purses.Put(new(ctx.Sender, Gold(ctx) >= gold ? Gold(ctx) - gold : throw ctx.Reject("Too poor.")));
}

internal static class BazaarSteps
{
    public static PeerId Add(this TestWorld world, string name, int x = 10, string kind = "stall-keeper")
    {
        var id = world.Call(Bazaar.Calls.Add(kind, name, x));
        world.Advance(seconds: 0.1);
        return id;
    }

    public static Conversation? Talk(this TestPlayer player) => player.Sees<Conversation>(player.Id);

    public static string DialogText(this TestPlayer player) => string.Join('|', player.Talk()!.Lines);

    public static int Gold(this TestPlayer player) => player.Sees<Bazaar.Purse>(player.Id)!.Gold;

    public static void Choose(this TestPlayer player, string option) =>
        player.Call(Calls.ChooseOption(player.Talk()!.Turn, player.Talk()!.Options.IndexOf(option)));

    public static string Refusal(this TestPlayer player, ReducerCall call) =>
        Assert.Throws<ReducerRejectedException>(() => player.Call(call)).Message;

    public static void AssertReplays(this TestWorld world) =>
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Bazaar()), world.Journal("")).IsEqual);
}
