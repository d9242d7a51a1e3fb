using Egregore.Npcs;

namespace Egregore.Tools.Scenarios.Npcs;

/// <summary>
/// A town of 256 houses with one door each. Villagers harvest in the yard of one house, sell in another, eat at home,
/// and give alms to neighbours. Its rules record what only a doubled or a cheating NPC could do.
/// </summary>
internal sealed partial class Hamlet : Game
{
    public const int GoldAtFirst = 100;
    public const int AlmsPerHourMax = 10;

    private const int Blocks = 16;
    private const int Block = 12;
    private const int OffsetMax = 3;

    private static readonly TileMap Streets = new(
        string.Join(
            '\n',
            Enumerable
                .Range(0, Blocks * Block)
                .Select(y => string.Concat(Enumerable.Range(0, Blocks * Block).Select(x => TileAt(x, y))))
        )
    );

    /// <summary><c>ActedMs</c> is the time of the thought that made its last call.</summary>
    [Table]
    public partial record Purse(
        [Key, Owner] PeerId Npc,
        int Gold,
        int Given = 0,
        bool HasCrop = false,
        long ActedMs = 0
    );

    /// <summary>A call that the server should never have run.</summary>
    [Table(Private = true)]
    public partial record Breach([Key(Auto = true)] int Id, bool IsDouble);

    public override IReadOnlyList<Module> Modules => [new NpcsModule(new Villager()) { NpcsMax = 20_000 }];

    protected override IMotion Motion => new TopDown { Speed = 4, Map = Streets };

    protected override void OnJoin(ReducerContext ctx) => Purses.Put(new Purse(ctx.Sender, GoldAtFirst));

    private static char TileAt(int x, int y) =>
        (x % Block, y % Block) switch
        {
            (6, 9) => '.',
            (2 or 9, >= 2 and <= 9) or (>= 2 and <= 9, 2 or 9) => '#',
            _ => '.',
        };

    private static Position Inside(int column, int row) =>
        Position.At((Math.Clamp(column, 0, Blocks - 1) * Block) + 5.5, (Math.Clamp(row, 0, Blocks - 1) * Block) + 5.5);

    [Reducer(Internal = true)]
    private void Settle(ReducerContext ctx, int count)
    {
        for (var i = 0; i < count; i++)
            ctx.Spawn<Villager>(at: Inside(ctx.Random.Next(Blocks), ctx.Random.Next(Blocks)));
    }

    /// <summary>Harvests or sells. A thought that was applied twice, or after a later one, shows in its time.</summary>
    [Reducer]
    private void Work(ReducerContext ctx, long thoughtMs)
    {
        var purse = Purses.Find(ctx.Sender)!;
        if (thoughtMs <= purse.ActedMs)
            Breaches.Insert(new Breach(0, IsDouble: true));
        Purses.Put(purse with { HasCrop = !purse.HasCrop, ActedMs = thoughtMs });
    }

    [Reducer]
    private void GiveAlms(ReducerContext ctx, PeerId to, int gold)
    {
        if (gold <= 0 || to == ctx.Sender || Purses.Find(to) is not { } other)
            throw ctx.Reject("Give something to somebody else.");
        ctx.ChargeGift(gold);
        var own = Purses.Find(ctx.Sender)!;
        Purses.Put(own with { Gold = own.Gold - gold, Given = own.Given + gold });
        Purses.Put(other with { Gold = other.Gold + gold });
    }

    /// <summary>Open to players, but not on the villagers' list.</summary>
    [Reducer]
    private void Riot(ReducerContext ctx) => Breaches.Insert(new Breach(0, IsDouble: false));

    private sealed class Villager : NpcKind
    {
        public Villager()
        {
            (Hosts, GiftsPerHourMax, Sight) = (NpcHosts.Anyone, AlmsPerHourMax, 6);
            var hungry = Need("hungry", seconds: 120);
            var hasCrop = Fact("has a crop", npc => npc.Find<Purse>(npc.Id)?.HasCrop == true);
            var hasSold = Fact("has sold", npc => npc.Recall("sold") is not null);
            var hasCompany = Fact("has company", npc => npc.Nearby.Count > 0);
            var hasGiven = Fact("has given", npc => npc.Recall("alms") is not null);
            Action("harvest", npc => Visit(npc) && npc.Wait(1) && npc.Call(Calls.Work(npc.TimeMs)), [hasCrop]);
            Action(
                "sell",
                npc => Visit(npc) && npc.Call(Calls.Work(npc.TimeMs)) && npc.Remember("sold", seconds: 3),
                causes: [hasSold],
                requires: [hasCrop]
            );
            Action("eat", npc => npc.WalkTo(npc.Home) && npc.Wait(1), causes: [!hungry]);
            Action(
                "give alms",
                npc => npc.Call(Calls.GiveAlms(npc.Nearby[0].Id, 1)) && npc.Remember("alms", seconds: 600),
                causes: [hasGiven],
                requires: [hasCompany]
            );
            Goal("trade", wants: [hasSold], weight: 0.5);
            Goal("eat", wants: [!hungry], considers: [hungry]);
            Goal("be kind", wants: [hasGiven], weight: 0.7, considers: [hasCompany]);
            Goal("stroll", npc => npc.Wander(npc.Here, 8), weight: 0.1);
            Allow(nameof(Calls.Work), perMinute: 60);
            Allow(nameof(Calls.GiveAlms), perMinute: 60);
        }

        private static bool Visit(Mind npc)
        {
            var (column, row) = ((int)npc.Home.X / Block, (int)npc.Home.Y / Block);
            return npc.WalkTo(Inside(column + RandomOffset(), row + RandomOffset()));

            int RandomOffset() => npc.Random.Next(-OffsetMax, OffsetMax + 1);
        }
    }
}
