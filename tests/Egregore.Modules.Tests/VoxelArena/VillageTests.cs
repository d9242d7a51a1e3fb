using Egregore;
using static VoxelArena.Cues;
using static VoxelArena.Farming;
using static VoxelArena.Fighting;
using static VoxelArena.Landscape;
using static VoxelArena.Law;
using static VoxelArena.Progression;
using Npc = Egregore.Npcs.NpcsModule.Npc;
using NpcStatus = Egregore.Npcs.NpcsModule.NpcStatus;

namespace VoxelArena.Tests;

/// <summary>The village's routines, its land, its guards and its nights.</summary>
public sealed class VillageTests
{
    private const string NotForPlayers = "You are not allowed to do that.";

    [Fact]
    public void Villagers_work_lunch_and_sleep_while_goblins_raid_and_nobody_gets_stuck()
    {
        var world = new VillageWorld();
        Dictionary<string, Plot> homes = new()
        {
            ["Mira"] = VillagePlan.Smithy,
            ["Bruno"] = VillagePlan.Bakery,
            ["Edda"] = VillagePlan.Houses[0],
            ["Finn"] = VillagePlan.Houses[1],
            ["Greta"] = VillagePlan.Houses[2],
        };
        var villagers = world.Rows<Npc>().Select(npc => npc.Id).ToHashSet();

        Until(hour: 12);
        Assert.True(world.PositionOfNpc("Mira").DistanceTo(VillagePlan.Smithy.Porch) < 4, world.Statuses());
        Until(hour: 14);
        Assert.All(homes.Keys, name => Assert.True(world.PositionOfNpc(name).DistanceTo(VillagePlan.Well) < 5, name));
        Until(hour: 18);
        Assert.Equal(
            homes.Count,
            world.Rows<Egregore.Npcs.NpcsModule.NpcMemory>().Count(memory => memory.Topic == "buy bread")
        );
        Until(hour: 23);
        Assert.All(homes, home =>
            Assert.True(world.PositionOfNpc(home.Key).DistanceTo(home.Value.Middle) < 1.5, world.Statuses())
        );
        Assert.NotEmpty(world.Ada.Rows<Creature>());
        Until(hour: 24 + 5);
        var crops = world.Village.Crops;
        Assert.InRange(crops, 0, 8);
        Until(hour: 24 + 7);
        Assert.Equal(villagers, world.Rows<Npc>().Select(npc => npc.Id).ToHashSet());
        Assert.True(world.Village.Crops > crops, "The farmers plant again.");

        // Ada has stood at the spawn all night: she is neither hurt nor paid.
        Assert.Equal((8, HealthMax), (world.Purse.Gold, world.Purse.Health));
        Assert.DoesNotContain(world.Ada.Events<Cue>(), cue => cue.Kind == CueKind.Hurt);
        Assert.Empty(world.GameLog);
        world.AssertSound();

        void Until(int hour)
        {
            while (world.Village.HoursAt(world.NowMs) < hour)
            {
                world.Advance(seconds: 0.5);
                var stuck = world
                    .Rows<NpcStatus>()
                    .Where(one => villagers.Contains(one.Id) && one.Problem.Contains("no path"));
                Assert.False(stuck.Any(), stuck.Any() ? world.Statuses() : "");
            }
        }
    }

    [Fact]
    public void The_village_fits_on_the_land_of_any_seed()
    {
        for (ulong seed = 1; seed <= 40; seed++)
        {
            var terrain = new Terrain.TerrainCache(new Terrain.TerrainGenerator(seed), 1 << 20);
            var blocks = VillagePlan.Plots.SelectMany(plot => plot.Blocks(terrain, isNew: true));
            Assert.InRange(
                blocks.Count(block => terrain.At(block.At.X, block.At.Y, block.At.Z) != block.Kind),
                500,
                3_500
            );
            foreach (var porch in VillagePlan.Plots.Select(plot => plot.Porch))
                Assert.Equal(VillagePlan.Floor - 1, terrain.Generator.GroundAt(porch.RawX >> 8, porch.RawZ >> 8));
        }
    }

    [Fact]
    public void Players_cannot_change_the_spawn_or_the_houses_or_do_what_npcs_do()
    {
        var world = new VillageWorld();
        var blocks = world.Rows<Block>();
        world.Put(-6.5, -9.5);
        Assert.StartsWith(
            "The plaza is protected",
            world.Refusal(Digging.Calls.DigBlock(-6, 20, -9)),
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "The plaza is protected",
            world.Refusal(Digging.Calls.PlaceBlock(-8, 21, -11, BlockKind.Sand)),
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "The plaza is protected",
            world.Refusal(Blasting.Calls.Blast(0, 20, 0, 4)),
            StringComparison.Ordinal
        );
        Assert.Equal("That belongs to the village.", world.Refusal(Digging.Calls.DigBlock(-6, 21, -12)));
        Assert.Equal(blocks, world.Rows<Block>());

        var ada = world.Ada.Id;
        ReducerCall[] calls =
        [
            VillageLife.Calls.Mend(3),
            VillageLife.Calls.Hammer(),
            VillageLife.Calls.Escape(default),
            Farming.Calls.Steal(),
            Fighting.Calls.Bite(ada),
            Law.Calls.Arrest(ada),
        ];
        Assert.All(calls, call => Assert.Equal(NotForPlayers, world.Refusal(call)));
        Assert.Equal("There is no goblin.", world.Refusal(Fighting.Calls.Strike(world.Named("Mira"))));
        calls =
        [
            VillageLife.Calls.SetHour(0),
            VillageLife.Calls.CrowdVillage(1),
            Attendance.Calls.MovePlayer(ada, VillagePlan.Well),
        ];
        Assert.All(calls, call => Assert.NotEqual("", world.Refusal(call)));
    }

    [Fact]
    public void Guards_catch_a_player_who_blasts_a_house_and_the_mason_repairs_it()
    {
        var world = new VillageWorld();
        var smithy = VillagePlan.Smithy;
        world.Advance(seconds: 2);
        world.Put(0.5, -30.5);
        world.Ada.Call(Blasting.Calls.Blast(smithy.X, 22, smithy.Z, 3));
        Assert.Equal(world.Ada.Id, Assert.Single(world.Ada.Rows<Outlaw>()).Player);
        Assert.False(IsIntact());

        world.Advance(seconds: 1);
        Assert.Equal("chase", world.Rows<NpcStatus>().Single(one => one.Id == world.Named("Hakon")).Goal);
        world.AdvanceUntil(() => world.Ada.Rows<Outlaw>().Count == 0, secondsMax: 15);
        world.Advance(seconds: 1);
        Assert.Equal(0, world.Purse.Gold);
        Assert.True(VillagePlan.IsSafe(world.Ada.Position));
        world.Say("Mira", "Buy a pickaxe", "Goodbye");
        Assert.True(world.Purse is { HasPickaxe: true, Gold: 0 });

        world.Put(0.5, 5.5);
        for (var seconds = 0; !IsIntact(); seconds++)
        {
            Assert.True(seconds < 30, world.Statuses());
            world.Advance(seconds: 1);
        }

        world.AssertSound();

        bool IsIntact() => world.KindAt(smithy.X, 24, smithy.Z) == BlockKind.Lamp;
    }

    [Fact]
    public void A_villager_in_a_crater_is_back_at_work_in_the_morning()
    {
        var world = new VillageWorld();
        var smithy = VillagePlan.Smithy;
        world.Call(VillageLife.Calls.SetHour(4));
        world.Put(-6.5, -8.5);
        world.Ada.Call(Blasting.Calls.Blast(smithy.X, 19, smithy.Z, 3));
        world.Advance(seconds: 2);
        Assert.True(world.PositionOfNpc("Mira").Y < VillagePlan.Floor - 2, world.Statuses());

        world.Call(VillageLife.Calls.SetHour(6));
        world.AdvanceUntil(() => world.PositionOfNpc("Mira").DistanceTo(smithy.Porch) < 1, secondsMax: 10);
        Assert.Contains(world.GameLog, line => line.Contains("Mira was trapped", StringComparison.Ordinal));
        world.AssertSound();
    }

    [Fact]
    public void A_fence_of_two_blocks_saves_the_crops_and_the_builder_is_paid_at_dawn()
    {
        // This land has no hill beside a field, from which a goblin could drop over the fence.
        var world = new VillageWorld(seed: 562);
        foreach (var plot in VillagePlan.Fields)
        {
            world.Put(plot.Middle);
            for (var i = 0; i < 49; i++)
            {
                if (new BlockAt(plot.X - 3 + (i % 7), 22, plot.Z - 3 + (i / 7)) is var at && plot.RingOf(at) == 3)
                    world.Place(at);
            }
        }

        // She stays behind the fence, next to it.
        world.Put(VillagePlan.At(8.5, 16.6));
        world.Call(VillageLife.Calls.SetHour(3));
        world.AdvanceUntil(() => world.Village.IsNight);
        world.AdvanceUntil(() => !world.Village.IsNight);
        world.Advance(seconds: 0.5);
        Assert.Equal(CropsMax, world.Village.Crops);
        Assert.DoesNotContain(world.Ada.Events<Cue>(), cue => cue.Kind == CueKind.Hurt);
        Assert.True(world.Purse is { Gold: 8 + CropsMax, HasSavedHarvest: true, HasHelped: false });
        Assert.Equal(2 * TornGaps, world.Gaps);
        world.AssertSound();
    }

    [Fact]
    public void Goblins_bite_and_all_who_strike_one_are_paid_once()
    {
        var world = new VillageWorld();
        var bob = world.Join("Bob");
        world.Put(VillagePlan.Fields[1].Middle);
        world.Put(VillagePlan.Fields[1].Middle, bob);
        world.Call(VillageLife.Calls.SetHour(21));
        world.AdvanceUntil(() => world.Rows<Creature>().Count == 3);
        var goblin = world.Rows<Creature>()[0].Id;
        world.Advance(seconds: 0.2);
        Assert.Equal("That is too far away.", world.Refusal(Fighting.Calls.Strike(goblin)));

        world.AdvanceUntil(() => world.Ada.Events<Cue>().Any(cue => cue.Kind == CueKind.Hurt));
        goblin = world.Rows<Creature>().MinBy(one => world.PositionOf(one.Id)!.Value.DistanceTo(bob.Position))!.Id;
        var calls = Enumerable.Range(0, 6).Select(_ => bob.BeginCall(Fighting.Calls.Strike(goblin))).ToArray();
        world.AdvanceUntil(() => calls[^1].IsDone);
        Assert.Equal([null, .. Enumerable.Repeat("Not so fast.", 5)], calls.Select(call => call.Error));
        for (var i = 0; i < 40 && world.Refusal(Fighting.Calls.Strike(goblin)) != "There is no goblin."; i++)
        {
            world.Refusal(Fighting.Calls.Strike(goblin), bob);
            world.Advance(seconds: 0.4);
        }

        Assert.All([world.Ada, bob], player =>
            Assert.Single(player.Events<Cue>(), cue => cue.Text == "2 gold for a goblin.")
        );

        // A player who does not fight back faints, and wakes at the well with less gold.
        bob.Leave();
        world.Put(VillagePlan.Fields[1].Middle);
        world.AdvanceUntil(() => world.Ada.Events<Cue>().Any(cue => cue.Kind == CueKind.Fainted), secondsMax: 80);
        world.Advance(seconds: 1);
        Assert.True(VillagePlan.IsSafe(world.Ada.Position));
        Assert.Equal((8, HealthMax), (world.Purse.Gold, world.Purse.Health));
        world.AssertSound();
    }
}
