using Egregore;
using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Protocol;
using Xunit.Abstractions;
using static VoxelArena.Creations;
using static VoxelArena.Farming;
using static VoxelArena.Landscape;
using static VoxelArena.Settling;
using Npc = Egregore.Npcs.NpcsModule.Npc;

namespace VoxelArena.Tests;

/// <summary>Trade and quests, from a new player's first goal on, and characters from the studio.</summary>
public sealed class QuestTests(ITestOutputHelper output)
{
    private static readonly string[] Accept = ["Do you have work?", "I will do it."];

    [Fact]
    public void A_player_walks_to_the_smith_buys_a_pickaxe_digs_stone_and_is_paid_once()
    {
        var world = new VillageWorld();
        Assert.Equal(world.Named("Mira"), world.Goal.Npc);
        world.Walk(() => VillagePlan.At(5, -5));
        world.Walk(() => world.PositionOfNpc("Mira"));
        world.Say("Mira", "Buy a pickaxe (5 gold).");
        Assert.Equal("It costs 15 gold, and you have 3.", world.Refusal(world.Choice("Buy a sword")));

        world.Restart();
        world.AdvanceUntil(() => world.Ada.IsConnected);
        world.Say("Mira");
        Assert.Equal("How is the pickaxe, Ada?", world.Talk.Lines[0]);
        Assert.Equal(world.Named("Odo"), world.Goal.Npc);
        world.Say("Odo", Accept);
        world.Say("Odo");
        Assert.Empty(world.Talk.Options);

        world.Walk(() => VillagePlan.At(10.5, 4.5), within: 0.5);
        world.Dig(new(13, 21, 6));
        world.Dig(new(13, 22, 6));
        Assert.Equal((2, 3), (world.Goal.Progress, world.Goal.Count));
        world.Dig(new(13, 22, 7));
        world.Say("Odo");
        var done = world.Choice("It is done.");
        Assert.False(HasVote());
        world.Ada.Call(done);
        Assert.Equal("The conversation has moved on.", world.Refusal(done));
        Assert.True(world.Purse is { Gold: 15, Stone: 0, QuestsDone: 1 });
        Assert.Equal("Buy a sword from Mira.", world.Goal.Text);
        world.AdvanceUntil(HasVote);
        world.AssertSound();

        bool HasVote()
        {
            var question = new StudioRequest { Request = Request.ListContests(new()) };
            StudioResponse.TryRead(world.Ada.RequestModule("content", question.ToArray()), out var answer);
            return answer!.IsEstablished;
        }
    }

    [Fact]
    public void Stone_and_building_cannot_be_farmed()
    {
        var world = new VillageWorld();
        world.Put(10.5, 4.5);
        Assert.StartsWith(
            "Stone needs a pickaxe",
            world.Refusal(Digging.Calls.DigBlock(13, 21, 6)),
            StringComparison.Ordinal
        );
        world.Say("Mira", "Buy a pickaxe", "Goodbye");

        // Stone that is put back into its hole yields nothing the second time.
        world.Put(0.5, 20.5);
        for (var i = 0; i < 5; i++)
            world.Dig(world.Above(1, 20) with { Y = world.Above(1, 20).Y - 1 });
        Assert.Equal(1, world.Purse.Stone);
        var hole = world.Above(1, 20);
        world.Place(hole, BlockKind.Stone);
        world.Dig(hole);
        Assert.Equal(1, world.Purse.Stone);

        world.Say("Mira", "Sell 1 stone", "Goodbye");
        world.Say("Odo", Accept);
        Do(world);
        world.Put(10.5, 6.5);
        world.Dig(new(14, 22, 7));
        world.Say("Mira");
        Assert.DoesNotContain(world.Talk.Options, option => option.StartsWith("Sell", StringComparison.Ordinal));

        // The next quest is offered in the same conversation.
        world.Say("Odo", ["It is done.", .. Accept]);
        world.Put(VillagePlan.Fields[1].Porch);
        Assert.Equal((VillagePlan.At(7.5, 11.5), false), (world.Goal.At, world.Goal.IsSite));
        Assert.All([10, 13], z =>
            Assert.EndsWith(
                "Aim at its top.",
                world.Refusal(Digging.Calls.PlaceBlock(z == 10 ? 7 : 8, 21, z, BlockKind.Dirt)),
                StringComparison.Ordinal
            )
        );
        for (var i = 0; i < 3; i++)
        {
            world.Place(new(7, 22, 11));
            Assert.Equal(1, world.Goal.Progress);
            world.Dig(new(7, 22, 11));
        }

        // The marker moves on to the next gap, and a block that is not in a gap does not count.
        world.Place(new(7, 22, 11));
        world.Place(new(7, 23, 11));
        world.Advance(seconds: 0.5);
        Assert.Equal((1, 1), (world.Goal.Progress, world.Goal.At!.Value.DistanceTo(VillagePlan.At(7.5, 11.5))));

        world.Ada.Call(Questing.Calls.AbandonQuest());
        Assert.Equal((16, false), (world.Purse.Gold, world.Goal.IsQuest));
    }

    [Fact]
    public void The_goals_lead_through_all_quests_and_then_there_is_one_a_day()
    {
        var world = new VillageWorld();
        var (startMs, titles) = (world.NowMs, new List<string>());
        while (world.Purse.QuestsDone <= 6)
        {
            Assert.True(titles.Count < 50, string.Join(", ", titles));
            titles.Add(world.Goal.Title);
            output.WriteLine($"{(world.NowMs - startMs) / 1_000} s: {world.Goal.Text} {world.Purse.Gold} gold");
            if (world.Goal.Title == "Defend the field")
                world.SkipTo(hour: 6);
            else if (world.Goal.Npc == world.Named("Mira"))
                world.Say("Mira", world.Goal.Text.Split(" from")[0], "Goodbye");
            else if (!world.Goal.IsQuest)
                world.Say("Odo", Accept);
            else if (world.Goal.Npc != default)
                world.Say("Ysolde", "It is done.");
            else
                Do(world);
        }

        Assert.True(world.Purse is { HasSword: true, HasArmour: true, HasBlade: true });
        Assert.Contains("Gold for a steel blade", titles);
        Assert.Contains("Save the harvest", titles);
        world.Say("Odo");
        Assert.StartsWith("I have nothing more", world.Talk.Lines[0], StringComparison.Ordinal);
        Assert.DoesNotContain(world.Rows<Npc>(), npc => npc.Kind == "pilgrim");

        // Odo's quest has finished one fence, and Mira sells the rest.
        Assert.InRange(world.Gaps, 24, 24 + TornGaps);
        world.Say("Mira", "Have both fences raised");
        Assert.Equal(0, world.Gaps);
        world.AssertSound();
    }

    [Fact]
    public void A_character_from_the_studio_lives_talks_and_gives_its_quest_as_deeds()
    {
        var world = new VillageWorld(hasVillage: false);
        Assert.Empty(world.Rows<Block>());
        Bring(AssetDataType.Character, "class:bard");
        var (character, npc) = (world.Rows<Creations.Thing>()[0], Assert.Single(world.Ada.Rows<Npc>()));
        Assert.Equal("settler", npc.Kind);
        world.Say(npc.Name);
        Assert.Contains(character.Name.Split(' ')[0], world.Talk.Speakers);
        var own = world.Talk.Lines;
        Bring(AssetDataType.Dialog, "topic:riddle");
        world.Say(npc.Name);
        Assert.NotEqual<string>(own, world.Talk.Lines);

        Bring(AssetDataType.Quest, "difficulty:heroic");
        world.Say(npc.Name, Accept);
        for (var steps = 0; steps < 24 && world.Goal.Npc != npc.Id; steps++)
            Do(world);
        Assert.NotEqual(character.At.X / 4096.0, world.PositionOfNpc(npc.Name).X);
        world.Say(npc.Name, "It is done.");
        Assert.InRange(world.Purse.Gold - 8, 4, 25);
        Assert.Null(ContentValidator.Check(Assert.Single(world.Rows<Belonging>()).Creation.Span, out _));
        world.Say(npc.Name);
        Assert.DoesNotContain(Accept[0], world.Talk.Options);

        for (var i = 1; i < InhabitantsPerPlayerMax; i++)
            Bring(AssetDataType.Character, "class:warrior");
        Assert.Equal(3, world.Rows<Npc>().Count(one => one.Kind == "guard"));
        Assert.StartsWith(
            "You have brought 4",
            world.Refusal(Creations.Calls.PutThing(character.Creation)),
            StringComparison.Ordinal
        );
        world.Ada.Call(Creations.Calls.RemoveThing(character.Id));
        world.Advance(seconds: 0.5);
        Assert.Equal((3, 3), (world.Rows<Npc>().Count, world.Rows<Creations.Thing>().Count));
        world.AssertSound();

        void Bring(AssetDataType kind, string tag)
        {
            world.Ada.Call(
                Creations.Calls.PutThing(ContentGenerator.Make(new Recipe(kind, 3) { Wanted = [tag] }).ToArray())
            );
            world.Advance(seconds: 0.5);
        }
    }

    /// <summary>Does the current step of Ada's quest, as its text says.</summary>
    private static void Do(VillageWorld world)
    {
        var (goal, at) = (world.Goal, world.Goal.At!.Value);
        var spots =
            from ring in Enumerable.Range(0, 8)
            from i in Enumerable.Range(0, 49)
            let spot = (X: (i % 7) - 3, Z: (i / 7) - 3)
            where Math.Max(Math.Abs(spot.X), Math.Abs(spot.Z)) >= 2
            select world.Above(at.X + spot.X, at.Z + spot.Z);
        if (goal.Text.StartsWith("Lead", StringComparison.Ordinal))
        {
            world.AdvanceUntil(() => world.Rows<Npc>().Any(npc => npc.Kind == "pilgrim"));
            for (var i = 1; i <= 4; i++)
            {
                world.Put(at.X * i / 4, at.Z * i / 4);
                world.AdvanceUntil(() =>
                    IsDone() || VillagePlan.Across(world.PositionOfNpc("Pilgrim"), world.Ada.Position) < 4
                );
            }
        }
        else if (goal.Text.StartsWith("Dig stone", StringComparison.Ordinal))
        {
            world.Put(11.5, 7.5);
            Try(
                Enumerable.Range(0, 18).Select(i => Digging.Calls.DigBlock(13 + (i / 6), 21 + (i & 1), 6 + (i / 2 % 3)))
            );
        }
        else if (goal.Title == "A higher fence")
        {
            world.Put(VillagePlan.Fields[1].Middle);
            Try(
                VillagePlan
                    .Fields[1]
                    .FenceTops.Select(top => Digging.Calls.PlaceBlock(top.X, top.Y, top.Z, BlockKind.Dirt))
            );
        }
        else
        {
            world.Put(at.X, at.Z);
            if (goal.Text.StartsWith("Def", StringComparison.Ordinal))
                world.Fight(IsDone);
            else if (goal.Text.StartsWith("Dig", StringComparison.Ordinal))
                Try(spots.Select(spot => Digging.Calls.DigBlock(spot.X, spot.Y - 1, spot.Z)));
            else if (goal.Count > 0)
                Try(spots.Select(spot => Digging.Calls.PlaceBlock(spot.X, spot.Y, spot.Z, BlockKind.Cobble)));
        }

        world.AdvanceUntil(IsDone, secondsMax: 10);

        bool IsDone() => world.Goal with { Progress = 0 } != goal with { Progress = 0 };

        void Try(IEnumerable<ReducerCall> calls)
        {
            foreach (var call in calls.TakeWhile(_ => !IsDone()))
            {
                world.Refusal(call);
                world.Advance(seconds: 0.1);
            }
        }
    }
}
