using Egregore.Npcs.Protocol;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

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
        ada.Call(Calls.HostNpcs(4));
        var mira = world.Hire("doer");
        world.Advance(3);
        Assert.Equal($"player {ada.Id}", world.Status(mira).Host);
        bob.Call(Calls.HostNpcs(4));

        if (isSilent)
            ada.Network = new TestNetwork { LatencyMs = 3_000 };
        else
            ada.Drop();
        world.AdvanceUntil(() => world.Status(mira).Host == "server", secondsMax: 1.5);
        world.AdvanceUntil(() => world.Status(mira).Host == $"player {bob.Id}", secondsMax: 12);
        world.Advance(2);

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
        var world = new TestWorld<Forge>();
        var ada = world.Join("Ada");
        ada.Call(Calls.HostNpcs(8));
        var smiths = Enumerable.Range(0, 4).Select(_ => world.Hire("smith")).ToArray();
        foreach (var smith in smiths)
            world.Call(Forge.Calls.Teach(smith, "order", 3, 0));
        world.AdvanceUntil(() => smiths.All(smith => world.Bag(smith).Tools == 3), secondsMax: 30);

        Assert.InRange(world.Counter("hostThoughts"), 20 * world.Counter("serverThoughts"), long.MaxValue);
        Assert.InRange(world.Counter("audits"), 10, 40);
        Assert.Empty(world.Log);

        ada.Call(Calls.HostNpcs(0));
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
        world.Join("Ada").Call(Calls.HostNpcs(1));
        world.Hire("doer");
        world.Advance(3);
        var before = world.Counter("serverThoughts");
        world.Advance(26);

        Assert.Equal(before, world.Counter("serverThoughts"));
        Assert.Equal(["npc Mira sees 1"], world.Diary().Skip(2).Distinct());
        Assert.Empty(world.Log);
    }

    [Fact]
    public void A_player_gets_only_the_kinds_that_may_run_on_untrusted_hosts()
    {
        var world = new TestWorld(() =>
            new Forge(() => [new Smith(), new Doer(_ => true) { Hosts = NpcHosts.Anyone }])
        );
        world.Join("Ada").Call(Calls.HostNpcs(8));
        var (smith, doer) = (world.Hire("smith"), world.Hire("doer"));
        world.Advance(1);
        Assert.Equal("server", world.Status(smith).Host);
        Assert.StartsWith("player", world.Status(doer).Host, StringComparison.Ordinal);

        var ada = ForgeWorlds.With(() => new Smith()).Join("Ada");
        Assert.Throws<ReducerRejectedException>(() => ada.Call(Calls.HostNpcs(1)));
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
    [InlineData("idle", 7.5)]
    [InlineData("gives up", 1)]
    [InlineData("plan", 1)]
    [InlineData("input", 1)]
    [InlineData("note", 1)]
    public void A_host_that_lies_is_dismissed_for_good_and_the_npc_continues(string lie, double seconds)
    {
        var (world, eve, mira) = Attack(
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
        world.ExpectsExceptions = true;
        world.AdvanceUntil(() => world.Log.Count > 0, seconds);
        Assert.Contains($"The player {eve.Id} no longer hosts NPCs", world.Log.Single(), StringComparison.Ordinal);
        eve.Call(Calls.HostNpcs(0));
        eve.Call(Calls.HostNpcs(2));
        world.AdvanceUntil(() => world.PositionOf(mira)!.Value.DistanceTo(Forge.Mine) < 2, secondsMax: 5);
        world.Advance(12);
        Assert.Equal("server", world.Status(mira).Host);
    }

    [Theory]
    [InlineData("old token")]
    [InlineData("other npc")]
    [InlineData("twice")]
    public void A_decision_counts_once_and_only_for_the_thought_that_was_asked_for(string trick)
    {
        PeerId other = default;
        var tell = Request(Forge.Calls.Tell("forged"));
        var (world, _, _) = Attack(
            (_, decision) =>
                trick switch
                {
                    "old token" => decision with { Token = decision.Token - 1, Calls = [tell] },
                    "other npc" => decision with { Npc = other.ToActor(), Calls = [tell] },
                    _ => decision,
                },
            npc => npc.Call(Forge.Calls.Tell($"{npc.TimeMs}")),
            copies: 2,
            tellsPerMinute: 600
        );
        other = world.Hire("doer", "Other");
        world.Advance(3);
        Assert.DoesNotContain(world.Diary(), entry => entry.EndsWith("forged", StringComparison.Ordinal));
        Assert.Distinct(world.Diary());
        Assert.InRange(world.Counter("fenced"), 1, 100);
    }

    private static Request Request(ReducerCall call) => new() { Reducer = call.Reducer, Arguments = call.Arguments };

    /// <summary>
    /// Eve's client changes each honest decision. Her own game has no client part that would answer too.
    /// </summary>
    private static (TestWorld World, TestPlayer Eve, PeerId Npc) Attack(
        Func<PeerId, Decision, Decision> change,
        Func<Mind, bool>? run = null,
        int copies = 1,
        int tellsPerMinute = 2
    )
    {
        var world = new TestWorld(() => Game(NpcHosts.Anyone));
        var eve = world.Add("Eve", "", null, world.Random.NextKey(), Game(NpcHosts.Server)).WaitUntilJoined();
        var minds = new MindHost(new Database(WorldDefinition.Of(Game(NpcHosts.Anyone))));
        eve.ModuleMessageReceived += (_, bytes) =>
        {
            Percepts.TryRead(bytes.Span, out var percepts);
            var answer = minds.Answer(percepts!);
            var items = answer.Items.SelectMany(decision => Enumerable.Repeat(change(eve.Id, decision), copies));
            world.Clock.After(1, () => eve.SendToModule("npcs", (answer with { Items = [.. items] }).ToArray()));
        };
        eve.Call(Calls.HostNpcs(1));
        return (world, eve, world.Hire("doer"));

        // Unless the test supplies a function, audits are rare, so that the other limits have to hold alone.
        Forge Game(NpcHosts hosts) =>
            new(() => [new Doer(run ?? (_ => true), tellsPerMinute) { Hosts = hosts, GiftsPerHourMax = 5 }])
            {
                AuditEveryMs = run is null ? 3_600_000 : 3_500,
            };
    }
}
