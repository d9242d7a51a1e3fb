using static VoxelArena.Cues;
using static VoxelArena.Farming;
using static VoxelArena.Fighting;
using static VoxelArena.Progression;
using Npc = Egregore.Npcs.NpcsModule.Npc;

namespace VoxelArena.Tests;

/// <summary>What a lone player can win and lose in a night.</summary>
public sealed class NightTests
{
    [Fact]
    public void A_newcomer_is_sent_to_the_field_saves_it_with_fists_and_can_then_buy_help()
    {
        var world = new VillageWorld();
        world.Say("Mira", "Buy a pickaxe", "Goodbye");
        world.Say("Odo", "Do you have work?", "I will do it.");
        world.SkipTo(hour: 21);
        Assert.Equal(("Defend the field", true), (world.Goal.Title, world.Goal.IsQuest));
        world.Put(world.Goal.At!.Value);
        world.Fight(until: () => !world.Village.IsNight);
        world.Advance(seconds: 1);
        Assert.DoesNotContain(world.Ada.Events<Cue>(), cue => cue.Kind == CueKind.Fainted);
        Assert.InRange(world.Village.Crops, 12, CropsMax);
        Assert.Contains(world.Ada.Events<Cue>(), cue =>
            cue.Text == $"{CropsMax - world.Village.Lost} gold for guarding the crops."
        );
        Assert.Equal("Stone for the road", world.Goal.Title);

        // A hired guard saves the next harvest while she rests at the well.
        world.SkipTo(hour: 8);
        world.Say("Mira", "Buy a sword", "Hire a guard");
        Assert.DoesNotContain(world.Talk.Options, option => option.StartsWith("Hire", StringComparison.Ordinal));
        world.Put(0.5, 4.5);
        var (gold, crops) = (world.Purse.Gold, world.Village.Crops);
        world.SkipTo(hour: 21);
        world.AdvanceUntil(() => !world.Village.IsNight, secondsMax: 110);
        world.Advance(seconds: 1);
        Assert.InRange(world.Purse.Gold - gold, crops - 3, CropsMax);
        Assert.DoesNotContain(world.Rows<Npc>(), npc => npc.Name == "Torvald");
        world.AssertSound();
    }

    [Fact]
    public void A_newcomer_lasts_against_a_crowd_and_a_lost_harvest_is_felt_for_a_day()
    {
        var world = new VillageWorld();
        world.SkipTo(hour: 21);
        world.AdvanceUntil(() => world.Village.Crops == 0, secondsMax: 95);
        Assert.Equal(4, world.Rows<Creature>().Count);
        world.SkipTo(hour: 6);
        Assert.Contains(world.Ada.Events<Cue>(), cue =>
            cue.Text.Contains("Bread now costs 6", StringComparison.Ordinal)
        );
        world.Say("Bruno", "Buy bread (6 gold)", "Goodbye");
        world.Put(0.5, 4.5);
        world.AdvanceUntil(() => world.Village.Crops == SeedsPerDay, secondsMax: 90);
        world.Advance(seconds: 25);
        Assert.Equal(SeedsPerDay, world.Village.Crops);

        world.SkipTo(hour: 21);
        world.AdvanceUntil(() => world.Rows<Creature>().Count == 4, secondsMax: 40);
        world.Put(VillagePlan.Fields[Math.Max(0, world.Village.Target)].Middle);
        world.AdvanceUntil(() => world.Purse.Health < HealthMax);
        world.Advance(seconds: 20);
        Assert.InRange(world.Purse.Health, 1, 7);
        Assert.DoesNotContain(world.Ada.Events<Cue>(), cue => cue.Kind == CueKind.Fainted);
        world.AssertSound();
    }
}
