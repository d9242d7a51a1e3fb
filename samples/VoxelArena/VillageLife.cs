using Egregore;
using Egregore.Npcs;
using VoxelArena.Minds;
using static VoxelArena.Attendance;
using static VoxelArena.Checks;
using static VoxelArena.Cues;
using static VoxelArena.Fighting;
using static VoxelArena.Progression;

namespace VoxelArena;

/// <summary>The village: its founding, its clock, its land, and its inhabitants' work.</summary>
public sealed partial class VillageLife(Landscape landscape, Farming farming) : GameSystem
{
    public const int DayLengthMs = 300_000;
    private const int FirstHour = 7;
    private const int MendedBlocksMax = 48;

    /// <summary>The village. There is one row, with the key 0, or none in a world without a village.</summary>
    /// <param name="Id">Always 0.</param>
    /// <param name="MidnightMs">The world time at which its first day began.</param>
    /// <param name="DayMs">The length of a day and a night.</param>
    /// <param name="Smith">The smith, the target of the first objectives.</param>
    /// <param name="Traveller">A traveller, the target of later objectives.</param>
    /// <param name="Crops">The number of crops in the fields, at most <see cref="Farming.CropsMax"/>.</param>
    /// <param name="IsNight">Whether the rules have begun the night.</param>
    /// <param name="RaidHour">The hour of the latest raid, counted from the first midnight.</param>
    /// <param name="Damaged">A bit for each of <see cref="VillagePlan.Plots"/> that a blast may have hit.</param>
    /// <param name="Lost">The crops that were missing at the latest dawn. They raise the price of bread.</param>
    /// <param name="Target">The index of the field that the raiders go for; -1 if they can rob neither.</param>
    /// <param name="IsGuarded">Whether a player has hired a guard until the next dawn.</param>
    /// <param name="HiredGuard">That guard, once it is on duty.</param>
    [Table]
    public partial record Village(
        [Key] int Id,
        long MidnightMs,
        int DayMs,
        PeerId Smith,
        PeerId Traveller,
        int Crops,
        bool IsNight = false,
        long RaidHour = 0,
        int Damaged = 0,
        int Lost = 0,
        int Target = 1,
        bool IsGuarded = false,
        PeerId HiredGuard = default
    )
    {
        /// <summary>The whole hours since the first midnight.</summary>
        public long HoursAt(long timeMs) => (timeMs - MidnightMs) * 24 / DayMs;

        /// <summary>Whether a time is between 21:00 and 05:00.</summary>
        public bool IsNightAt(long timeMs) => HoursAt(timeMs) % 24 is >= 21 or < 5;
    }

    /// <summary>A new world gets a village.</summary>
    protected override void OnCreate(ReducerContext ctx) => ctx.Start(Calls.WantsVillage());

    // Only an effect can read the configuration. Load tests set Village to off.
    [Effect(OnSuccess = nameof(FoundIfWanted))]
    private Task<bool> WantsVillage(EffectContext ctx) => Task.FromResult(ctx.Config.Find("Village") != "off");

    private void FoundIfWanted(ReducerContext ctx, bool isWanted)
    {
        if (isWanted && Villages.Count == 0)
            FoundVillage(ctx);
    }

    /// <summary>An operator can call it in a world without a village. It replaces everything on the plots.</summary>
    [Reducer(Internal = true)]
    private void FoundVillage(ReducerContext ctx)
    {
        if (Villages.Count > 0)
            throw ctx.Reject("This world has a village already.");
        var plots = VillagePlan.Plots.SelectMany(plot => plot.Blocks(landscape.Terrain, isNew: true));
        foreach (var (at, kind) in plots.Concat(VillagePlan.WellBlocks()))
        {
            if (landscape.KindAt(at) != kind)
                landscape.SetVillageBlock(ctx, at, kind);
        }

        var (smith, traveller) = SpawnVillagers(ctx);
        var midnightMs = ctx.WorldTimeMs - (FirstHour * DayLengthMs / 24);
        Villages.Insert(new Village(0, midnightMs, DayLengthMs, smith, traveller, Farming.CropsMax));
        foreach (var player in Players.Rows.Where(player => player.Online))
            Save(AdventurerOf(player.Peer));
    }

    /// <summary>
    /// For load tests: adds the village's nine inhabitants this many more times. They are never removed.
    /// </summary>
    [Reducer(Internal = true)]
    private void CrowdVillage(ReducerContext ctx, int times)
    {
        if (Villages.Count == 0)
            throw ctx.Reject("This world has no village.");
        for (var i = 0; i < times; i++)
            SpawnVillagers(ctx);
    }

    private static (PeerId Smith, PeerId Traveller) SpawnVillagers(ReducerContext ctx)
    {
        var smith = ctx.Spawn<Smith>("Mira", VillagePlan.Smithy.Middle);
        ctx.Spawn<Baker>("Bruno", VillagePlan.Bakery.Middle);
        ctx.Spawn<Farmer>("Edda", VillagePlan.Houses[0].Middle);
        ctx.Spawn<Farmer>("Finn", VillagePlan.Houses[1].Middle);
        ctx.Spawn<Mason>("Greta", VillagePlan.Houses[2].Middle);
        ctx.Spawn<Guard>("Hakon", VillagePlan.At(11.5, -1.5));
        ctx.Spawn<Guard>("Sigrun", VillagePlan.At(-10.5, -1.5));
        var traveller = ctx.Spawn<Traveller>("Odo", VillagePlan.At(6.5, 3.5));
        ctx.Spawn<Traveller>("Ysolde", VillagePlan.At(-6.5, 3.5));
        return (smith, traveller);
    }

    /// <summary>For operators and tests: moves the village's clock forward to an hour of the day.</summary>
    [Reducer(Internal = true)]
    private void SetHour(ReducerContext ctx, int hour)
    {
        var village = Villages.Find(0) ?? throw ctx.Reject("This world has no village.");
        if (hour is < 0 or > 23)
            throw ctx.Reject("The hour must be 0 to 23.");
        var nowMs = (ctx.WorldTimeMs - village.MidnightMs) % village.DayMs;
        var aheadMs = ((hour * village.DayMs / 24) - nowMs + village.DayMs) % village.DayMs;
        Villages.Put(village with { MidnightMs = village.MidnightMs - aheadMs });
    }

    /// <summary>A villager at a plot restores some of it, or a farmer plants one crop.</summary>
    [Reducer]
    private void Mend(ReducerContext ctx, int index)
    {
        RequireNpc(ctx, "mason", "farmer");
        if ((uint)index >= VillagePlan.Plots.Length || VillagePlan.Plots[index].Porch.DistanceTo(ctx.Here) > 4)
            throw ctx.Reject("That is too far away.");
        var plot = VillagePlan.Plots[index];
        var left = MendedBlocksMax;
        var hasSeeds = Farming.Crops(ctx) < Farming.CropsMax - Farming.LostCrops(ctx) + Farming.SeedsPerDay;
        foreach (var (at, kind) in plot.Blocks(landscape.Terrain, isNew: false))
        {
            var lacksSeed = kind == BlockKind.Leaves && !hasSeeds;
            if (left <= 0 || landscape.KindAt(at) == kind || lacksSeed || IsOccupied(ctx, at))
                continue;
            landscape.SetVillageBlock(ctx, at, kind);
            left -= kind == BlockKind.Leaves ? MendedBlocksMax : 1;
        }

        farming.CountCrops();
        if (left < MendedBlocksMax)
            EmitSound(ctx, CueKind.Hammer, ctx.Sender);
        else if (Villages.Find(0) is { } village && (village.Damaged & (1 << index)) != 0)
            Villages.Put(village with { Damaged = village.Damaged & ~(1 << index) });
    }

    [Reducer]
    private void Hammer(ReducerContext ctx)
    {
        RequireNpc(ctx, "smith");
        EmitSound(ctx, CueKind.Hammer, ctx.Sender);
    }

    /// <summary>
    /// Players can trap an NPC with a wall or a pit. It then leaps to where it belongs, or on top of what has been
    /// built there. A player's machine may run a villager's mind, so a villager's destination is checked.
    /// </summary>
    [Reducer]
    private void Escape(ReducerContext ctx, Position to)
    {
        if (ctx.FindNpc(ctx.Sender) is not { } npc || Creatures.Contains(npc.Id))
            throw ctx.Reject("You are not allowed to do that.");
        var isInVillage = to == VillagePlan.Refuge || VillagePlan.Plots.Any(plot => plot.Middle.DistanceTo(to) < 1);
        if (!isInVillage && npc.Kind is not ("guard" or "settler" or "pilgrim"))
            throw ctx.Reject("A villager can escape only to a house or to the plaza.");
        ctx.Log.Info($"{npc.Name} was trapped at {ctx.Here}.");
        var feet = new BlockAt(to.RawX >> 8, to.RawY >> 8, to.RawZ >> 8);
        while (landscape.IsSolid(feet) || landscape.IsSolid(feet with { Y = feet.Y + 1 }))
            feet = feet with { Y = feet.Y + 1 };
        ctx.Teleport(ctx.Sender, Position.At(feet.X + 0.5, feet.Y, feet.Z + 0.5));
    }

    /// <summary>Rejects a player's change of a block that belongs to the village.</summary>
    public void CheckVillageBlock(ReducerContext ctx, BlockAt at, BlockKind kind)
    {
        if (Villages.Count == 0)
            return;
        var isMined = kind == BlockKind.Air && landscape.YieldsStone(at);
        var isQuarried = isMined && at.Y >= VillagePlan.Floor;
        var isProtected = VillagePlan.IsPlaza(at) || VillagePlan.PlotAt(at) is not null;
        if (isProtected && kind != BlockKind.Air && VillagePlan.PlotAt(at, margin: 2)?.Kind == PlotKind.Field)
            throw ctx.Reject("Only the fence can be built on here. Aim at its top.");
        if (VillagePlan.IsPlaza(at))
            throw ctx.Reject("The plaza is protected. Dig and build outside of it.");
        if (VillagePlan.PlotAt(at) is { } plot && !(isQuarried && plot.Kind == PlotKind.Quarry))
            throw ctx.Reject("That belongs to the village.");
        if (isMined && Adventurers.Find(ctx.Sender) is not { HasPickaxe: true })
            throw ctx.Reject("Stone needs a pickaxe. The smith sells them.");
    }

    public static bool IsBlastProof(BlockAt at) => Villages.Count > 0 && VillagePlan.IsPlaza(at);
}
