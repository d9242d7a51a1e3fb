using System.Runtime.CompilerServices;
using System.Text;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>The part of a module that runs in a world on the server.</summary>
public sealed class ModuleTests
{
    private readonly List<Probe> _parts = [];

    [Theory]
    [InlineData(null)]
    [InlineData("red")]
    public void It_gets_messages_calls_reducers_and_learns_of_departures_in_every_world(string? room)
    {
        var world = Start();
        var ada = world.Join("Ada", room);
        Send(ada, "probe", "hide");
        world.Advance(seconds: 1);
        var part = _parts[^1];
        Assert.Equal(room ?? "main", part.World.Name);
        Assert.Equal([ada.Id], part.World.Players);
        Assert.Single(world.Rows<Dice.Secret>(room));

        ada.Leave();
        world.Advance(seconds: 1);
        Assert.False(part.World.Send(ada.Id, [1]));
        world.StopServer();
        Assert.Equal([$"hide from {ada.Id}", $"left {ada.Id}", "stop"], part.Events);
    }

    [Fact]
    public void A_message_that_breaks_it_disconnects_only_its_sender()
    {
        var world = Start();
        world.ExpectsExceptions = true;
        var (ada, eve) = (world.Join("Ada"), world.Join("Eve"));
        Send(eve, "probe", "throw");
        world.AdvanceUntil(() => !eve.IsConnected);
        ada.Call(Dice.Calls.Roll(6));
        Assert.Contains(world.Log, line => line.Contains("module probe failed") && line.Contains("FormatException"));
    }

    [Fact]
    public void Its_messages_are_bounded_in_size_and_rate()
    {
        var world = Start();
        var eve = world.Join("Eve");
        var longest = new string('x', ProtocolLimits.ModuleBytesMax);
        Send(eve, "probe", longest + "x");
        Send(eve, "probe", longest);
        Send(eve, "unknown", "x");
        world.Advance(seconds: 5);
        Assert.Equal($"{longest} from {eve.Id}", Assert.Single(_parts[0].Events));
        Assert.True(_parts[0].World.Send(eve.Id, new byte[ProtocolLimits.ModuleBytesMax]));
        Assert.Throws<ArgumentException>(() =>
            _parts[0].World.Send(eve.Id, new byte[ProtocolLimits.ModuleBytesMax + 1])
        );

        for (var i = 0; i < 100; i++)
            Send(eve, "probe", "x");
        world.Advance(seconds: 1);
        Assert.Equal(1 + (2 * new AuthorityOptions().CallsPerSecond), _parts[0].Events.Count);
    }

    [Fact]
    public void A_busy_module_gets_every_tick()
    {
        var world = Start();
        world.Advance(seconds: 10);
        var part = _parts[0];
        Assert.InRange(part.Ticks, 1, 30);
        (part.IsBusy, part.Ticks) = (true, 0);
        part.World.Wake();
        world.Advance(seconds: 10);
        Assert.InRange(part.Ticks, 200, 201);
    }

    [Theory]
    [InlineData(nameof(WorldModule.Tick))]
    [InlineData(nameof(WorldModule.Poll))]
    [InlineData(nameof(WorldModule.IsIdle))]
    [InlineData(nameof(WorldModule.PlayerLeft))]
    [InlineData(nameof(WorldModule.Report))]
    [InlineData(nameof(WorldModule.Stop))]
    public void An_exception_is_logged_at_a_bounded_rate_and_the_world_and_the_module_continue(string member)
    {
        var world = Start();
        world.ExpectsExceptions = true;
        var (ada, eve) = (world.Join("Ada"), world.Join("Eve"));
        _parts[0].Broken = member;
        eve.Leave();
        world.Advance(seconds: 10);
        Assert.Equal(
            member != nameof(WorldModule.Report),
            world.World(null).Parts.Modules.Reports([], 0, 0).ContainsKey("probe")
        );
        Send(ada, "probe", "hide");
        world.AdvanceUntil(() => world.Rows<Dice.Secret>().Count == 1, secondsMax: 1);
        ada.Call(Dice.Calls.Roll(6));
        world.StopServer();
        Assert.InRange(world.Log.Count(line => line.Contains($"module probe failed in {member}\n")), 1, 22);
    }

    [Fact]
    public void It_is_stopped_if_a_later_module_keeps_the_world_from_opening()
    {
        Assert.Throws<FormatException>(() =>
            new TestWorld(() => new Dice { With = [new ProbeModule(_parts), new BrokenModule()] })
        );
        Assert.Equal(["stop"], _parts[0].Events);
    }

    private static void Send(TestPlayer player, string module, string text)
    {
        var message = new ModuleMessage { Name = module, Body = Encoding.UTF8.GetBytes(text) };
        player.Client.Connection!.SendToServer(Envelopes.Write(Kind.Module, 1, message.ToArray()));
    }

    private TestWorld Start() => new(() => new Dice { With = [new ProbeModule(_parts)] });

    private sealed class BrokenModule : Module
    {
        public override WorldModule CreateWorld(IWorldModuleContext world) => throw new FormatException();
    }

    private sealed class ProbeModule(List<Probe> parts) : Module
    {
        public override WorldModule CreateWorld(IWorldModuleContext world)
        {
            parts.Add(new Probe(world));
            return parts[^1];
        }
    }

    private sealed class Probe(IWorldModuleContext world) : WorldModule
    {
        public IWorldModuleContext World => world;

        public List<string> Events { get; } = [];

        public int Ticks { get; set; }

        public bool IsBusy { get; set; }

        public string? Broken { get; set; }

        public override bool IsIdle => Run(!IsBusy);

        public override void Tick(long nowMs) => Ticks += Run(1);

        public override void Poll(long nowMs) => Run(0);

        public override object Report(long nowMs) => Run(Ticks);

        public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
        {
            var text = Encoding.UTF8.GetString(message);
            Events.Add(text == "throw" ? throw new FormatException() : $"{text} from {player}");
            if (text == "hide")
                world.Call(Dice.Calls.Hide(1));
        }

        public override void PlayerLeft(PeerId player) => Events.Add(Run($"left {player}"));

        public override void Stop() => Events.Add(Run("stop"));

        private T Run<T>(T result, [CallerMemberName] string member = "") =>
            member == Broken ? throw new FormatException() : result;
    }
}
