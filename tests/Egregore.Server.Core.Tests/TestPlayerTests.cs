using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>What a game developer's test can do as a player, besides reducer calls and movement.</summary>
public sealed partial class TestPlayerTests
{
    private readonly TestWorld<Lobby> _world = new();

    [Fact]
    public void It_runs_queries_on_its_own_rows()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob", network: new TestNetwork { LatencyMs = 500 }));
        ada.Call(Lobby.Calls.Sit(3));
        Assert.Equal(ada.Id, ada.Query<PeerId?>("OwnerOf", 3));
        Assert.Null(bob.Query<PeerId?>("OwnerOf", 3));
        Assert.Equal(1, ada.Query<int>("Taken"));
        Assert.Contains("no query Owner", Error(() => ada.Query<int>("Owner")), StringComparison.Ordinal);
        Assert.Contains(
            "takes (System.Int32)",
            Error(() => ada.Query<PeerId?>("OwnerOf", "3")),
            StringComparison.Ordinal
        );
        Assert.Contains("returns System.Int32", Error(() => ada.Query<string>("Taken")), StringComparison.Ordinal);

        static string Error(Action query) => Assert.Throws<ArgumentException>(query).Message;
    }

    [Fact]
    public void It_exchanges_messages_with_both_parts_of_a_module()
    {
        var ada = _world.Join("Ada", "red");
        var received = new List<string>();
        ada.ModuleMessageReceived += (module, bytes) => received.Add($"{module} {bytes.Span[0]}");
        ada.ModuleEmitted += (module, bytes) => received.Add($"page {bytes.Span[0]}");
        Assert.Equal([1], ada.RequestModule("echo", [1]));
        Assert.True(ada.SendToModule("echo", [2]));
        _world.Advance(seconds: 1);
        Assert.Equal(["page 1", "echo 2"], received);
        ada.Leave();
        Assert.False(ada.SendToModule("echo", [3]));
    }

    [Fact]
    public void A_locked_room_refuses_it()
    {
        _world.Join("Ada", "red").Call(Lobby.Calls.Begin());
        var refused = Assert.Throws<InvalidOperationException>(() => _world.Join("Bob", "red"));
        Assert.Contains("This room is locked", refused.Message, StringComparison.Ordinal);
    }

    public sealed partial class Lobby : Game
    {
        [Table]
        public partial record Seat([Key] int Number, PeerId Owner);

        public override IReadOnlyList<Module> Modules => [new EchoModule()];

        [Reducer]
        private void Sit(ReducerContext ctx, int number) => Seats.Put(new Seat(number, ctx.Sender));

        [Reducer]
        private void Begin(ReducerContext ctx) => ctx.LockRoom();

        [Query]
        private PeerId? OwnerOf(int number) => Seats.Find(number)?.Owner;

        [Query]
        private int Taken() => Seats.Count;
    }

    private sealed class EchoModule : Module
    {
        public override WorldModule CreateWorld(IWorldModuleContext world) => new EchoWorld(world);

        public override ClientModule CreateClient() => new EchoClient();
    }

    private sealed class EchoWorld(IWorldModuleContext world) : WorldModule
    {
        public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs) =>
            world.Send(player, message);
    }

    private sealed class EchoClient : ClientModule
    {
        public override byte[] HandleRequest(ReadOnlySpan<byte> request)
        {
            Context.Emit(request);
            return request.ToArray();
        }
    }
}
