using Egregore.Npcs.Protocol;
using Egregore.Protocol;
using Egregore.Tasks;
using Egregore.Testing;
using static Egregore.Npcs.NpcsModule;
using Decisions = Egregore.Npcs.Protocol.Decisions;

namespace Egregore.Npcs.Tests;

/// <summary>NPC minds that run on players' machines, which may disconnect or lie.</summary>
public sealed class HostTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void When_its_host_dies_an_NPC_continues_within_two_seconds_with_its_memory(bool isSilent)
    {
        var world = ForgeWorlds.Doing(Count, NpcHosts.Anyone);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var helper = world.Help(ada);
        var mira = world.Hire("doer");
        world.Advance(3);
        Assert.Equal($"player {ada.Id}", world.Status(mira).Host);

        if (isSilent)
            helper.RoundTripUs = 6_000_000;
        else
            helper.Leave();
        world.AdvanceUntil(() => world.Status(mira).Host == "server", secondsMax: 1.5);
        world.Help(bob);
        world.AdvanceUntil(() => world.Status(mira).Host == $"player {bob.Id}", secondsMax: 2);
        world.Advance(12);

        // No thought was applied twice, although Ada's late answer has arrived.
        var counts = world.Diary().Skip(3).ToArray();
        Assert.Equal(Enumerable.Range(0, counts.Length).Select(count => $"npc Mira {count}"), counts);
        Assert.InRange(counts.Length, 55, 70);
        Assert.Empty(world.Log);

        static bool Count(Mind npc)
        {
            var count = npc.Recall("count")?.Value ?? 0;
            return npc.Call(Forge.Calls.Tell($"{count}")) && npc.Remember("count", value: count + 1);
        }
    }

    [Fact]
    public void An_honest_player_runs_nearly_all_thoughts_and_passes_every_audit()
    {
        var world = ForgeWorlds.SendingAll(() => new Forge());
        var helper = world.Help(world.Join("Ada"));
        var smiths = Enumerable.Range(0, 4).Select(_ => world.Hire("smith")).ToArray();
        foreach (var smith in smiths)
            world.Call(Forge.Calls.Teach(smith, "order", 3, 0));
        world.AdvanceUntil(() => smiths.All(smith => world.Bag(smith).Tools == 3), secondsMax: 30);
        world.Advance(60);

        Assert.InRange(world.Counter("hostThoughts"), 20 * world.Counter("serverThoughts"), long.MaxValue);
        Assert.InRange(world.Counter("audits"), 10, world.Counter("hostThoughts") / 5);
        Assert.Equal(0, WrongAnswers(world));
        Assert.InRange(helper.Credits, 1, long.MaxValue);
        Assert.Empty(world.Log);

        helper.Leave();
        world.Advance(0.5);
        Assert.All(smiths, smith => Assert.Equal("server", world.Status(smith).Host));
    }

    [Fact]
    public void A_host_is_sent_the_neighbours_once_the_mind_has_asked_for_them()
    {
        var world = ForgeWorlds.Doing(
            npc => npc.Wait(2) && npc.Call(Forge.Calls.Tell($"sees {npc.Nearby.Count}")),
            NpcHosts.Anyone
        );
        world.Help(world.Join("Ada"));
        world.Hire("doer");
        world.Advance(3);
        var before = world.Counter("serverThoughts");
        world.Advance(26);

        // Eleven of these thoughts look around. The server runs one in fifty of all, to measure their cost.
        Assert.InRange(world.Counter("serverThoughts") - before, 0, 5);
        Assert.Equal(["npc Mira sees 1"], world.Diary().Skip(2).Distinct());
        Assert.Empty(world.Log);
    }

    [Fact]
    public void A_player_gets_only_the_kinds_that_may_run_on_untrusted_hosts()
    {
        var world = ForgeWorlds.SendingAll(() =>
            new Forge(() => [new Smith(), new Doer(_ => true) { Hosts = NpcHosts.Anyone }])
        );
        world.Help(world.Join("Ada"));
        var (smith, doer) = (world.Hire("smith"), world.Hire("doer"));
        world.Advance(2);
        Assert.Equal("server", world.Status(smith).Host);
        Assert.StartsWith("player", world.Status(doer).Host, StringComparison.Ordinal);

        world.Service<TestHelpers>().Add(isCloud: true);
        world.AdvanceUntil(() => world.Status(smith).Host == "cloud worker", secondsMax: 2);
    }

    [Fact]
    public void A_helper_gets_no_thought_of_a_room_that_its_player_is_not_in()
    {
        var world = ForgeWorlds.Doing(_ => true, NpcHosts.Anyone);
        var (inside, outside) = (world.Help(world.Join("Ada")), world.Help(world.Join("Eve", room: "other")));
        var stranger = world.Service<TestHelpers>().Add();
        world.Hire("doer");
        world.Advance(30);
        Assert.Equal((true, 0, 0), (inside.Tasks > 100, outside.Tasks, stranger.Tasks));
    }

    [Fact]
    public void By_default_a_player_gets_the_arenas_villagers_and_the_cheap_minds_stay_on_the_server()
    {
        var world = new TestWorld<VoxelArena.VoxelArenaGame>();
        var ada = world.Join("Ada");
        var helper = world.Help(ada);
        world.Service<TestHelpers>().Add(isCloud: true);
        world.Advance(20);

        var hosted = world.Rows<Npc>().Where(npc => world.Status(npc.Id).Host != "server").ToArray();
        Assert.Equal(["baker", "farmer", "farmer", "mason", "smith"], hosted.Select(npc => npc.Kind).Order());
        Assert.All(hosted, npc => Assert.Equal($"player {ada.Id}", world.Status(npc.Id).Host));
        Assert.Equal(0, WrongAnswers(world));

        Falsify(helper, decision =>
            [decision with { Calls = [Request(VoxelArena.VillageLife.Calls.Escape(Position.At(90, 40, 90)))] }]
        );
        world.AdvanceUntil(() => world.Status(hosted[0].Id).Problem.Contains("only to a house"), secondsMax: 5);
    }

    [Fact]
    public void A_host_can_give_away_no_more_than_the_cap()
    {
        var (world, eve, mira) = Attack(
            (eve, decision) => decision with { Calls = [Request(Forge.Calls.Give(eve, 2))] }
        );
        world.Advance(10);
        Assert.Equal((104, 96), (world.Bag(eve.Id).Gold, world.Bag(mira).Gold));
        eve.Call(Forge.Calls.Give(mira, 50));
    }

    [Theory]
    [InlineData("unlisted", "blast: Its kind may run on untrusted hosts, so it has to list the reducer with Allow.")]
    [InlineData("often", "tell: Its kind allows 2 calls a minute.")]
    public void A_host_can_make_only_the_calls_that_the_kind_allows(string how, string problem)
    {
        var call = how == "often" ? Forge.Calls.Tell("spam") : Forge.Calls.Blast(1);
        var (world, _, mira) = Attack((_, decision) => decision with { Calls = [Request(call)] });
        world.AdvanceUntil(() => world.Status(mira).Problem == problem, secondsMax: 3);
        Assert.Equal(how == "often" ? 2 : 0, world.Diary().Count(entry => entry == "npc Mira spam"));
    }

    [Fact]
    public void A_host_can_neither_plant_nor_erase_a_memory_that_the_rules_rely_on()
    {
        var topics = (string[])["robbed", "a", "b", "c", "d", "paid"];
        var (world, _, mira) = Attack(
            (_, decision) =>
                decision with
                {
                    Notes = [.. topics.Select(topic => new Note { Topic = topic, About = default })],
                }
        );
        world.Call(Forge.Calls.Teach(mira, "robbed", 5, 0));
        world.Advance(1.5);
        Assert.Equal(4, world.Rows<NpcMemory>().Count);
        Assert.Equal("robbed=5", world.Call(Forge.Calls.Ask(mira)));
    }

    [Theory]
    [InlineData("idle")]
    [InlineData("gives up")]
    [InlineData("plan")]
    [InlineData("input")]
    [InlineData("note")]
    public void A_trusted_host_that_starts_to_lie_is_banned_and_the_npc_continues(string lie)
    {
        var (world, _, mira) = Attack(
            (_, decision) =>
                lie switch
                {
                    "idle" => decision with { Route = default },
                    "gives up" => decision with { Plan = Mind.Failed(decision.Plan, decision.Plan.ActionMs) },
                    "plan" => decision with { Plan = decision.Plan with { Actions = 200 } },
                    "input" => decision with { Input = new byte[9] },
                    _ => decision with
                    {
                        Notes =
                        [
                            new Note
                            {
                                Topic = "x",
                                About = default,
                                Value = double.NaN,
                            },
                        ],
                    },
                },
            npc => npc.WalkTo(Forge.Mine) && npc.WalkTo(Forge.Start)
        );
        world.AdvanceUntil(() => world.Service<TestHelpers>().Coordinator.Counters.Bans == 1, secondsMax: 30);
        world.AdvanceUntil(() => world.PositionOf(mira)!.Value.DistanceTo(Forge.Mine) < 2, secondsMax: 5);
        world.Advance(12);
        Assert.Equal("server", world.Status(mira).Host);
    }

    [Fact]
    public void No_lie_of_two_new_helpers_is_applied_although_they_agree()
    {
        var world = ForgeWorlds.Doing(_ => true, NpcHosts.Anyone);
        var forged = Request(Forge.Calls.Tell("forged"));
        foreach (var name in (string[])["Eve", "Mallory"])
            Falsify(world.Help(world.Join(name)), decision => [decision with { Calls = [forged] }]);
        world.Hire("doer");
        world.Advance(5);
        Assert.DoesNotContain("npc Mira forged", world.Diary());
        Assert.Equal(8, WrongAnswers(world));
    }

    [Fact]
    public void An_answer_with_more_decisions_than_thoughts_is_dropped()
    {
        var (world, _, _) = Attack(
            (_, decision) => decision with { Calls = [Request(Forge.Calls.Tell("forged"))] },
            copies: 2
        );
        world.AdvanceUntil(() => WrongAnswers(world) > 0, secondsMax: 30);
        Assert.DoesNotContain("npc Mira forged", world.Diary());
    }

    private static long WrongAnswers(TestWorld world) => world.Service<TestHelpers>().Coordinator.Counters.Wrong;

    private static Request Request(ReducerCall call) => new() { Reducer = call.Reducer, Arguments = call.Arguments };

    /// <summary>Eve's helper earns trust, so that few of its answers are audited. Then it changes each one.</summary>
    private static (TestWorld World, TestPlayer Eve, PeerId Npc) Attack(
        Func<PeerId, Decision, Decision> change,
        Func<Mind, bool>? run = null,
        int copies = 1
    )
    {
        var world = ForgeWorlds.With(() =>
            new Doer(run ?? (_ => true), tellsPerMinute: 2) { Hosts = NpcHosts.Anyone, GiftsPerHourMax = 5 }
        );
        var eve = world.Join("Eve");
        var (helper, npc) = (world.Help(eve), world.Hire("doer"));
        world.Advance(125);
        Falsify(helper, decision => Enumerable.Repeat(change(eve.Id, decision), copies));
        return (world, eve, npc);
    }

    private static void Falsify(TestHelper helper, Func<Decision, IEnumerable<Decision>> change) =>
        helper.Intercept = think =>
        {
            var honest = think();
            Decisions.TryRead(honest.Output, out var answer);
            return honest with { Output = new Decisions { Items = [.. answer!.Items.SelectMany(change)] }.ToArray() };
        };
}
