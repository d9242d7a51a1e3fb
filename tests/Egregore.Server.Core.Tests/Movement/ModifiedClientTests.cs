using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Server.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Immunity;
using Egregore.World.Replication;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>Mallory's own client abuses connections, calls and acknowledgements.</summary>
public sealed class ModifiedClientTests
{
    private const string Attacker = "203.0.113.1";

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(false, 15)]
    public void Neither_reconnecting_nor_using_many_keys_dodges_shots(bool isReload, int keys)
    {
        var moves = new TopDown { Speed = 6, RewindMs = 250 };
        var world = Yard.Start(
            () => new() { Moves = moves, Spawn = Position.At(50, 50) },
            false,
            new() { LatencyMs = 40 }
        );
        var (ada, mallory) = (world.Join("Ada"), new Bot(world));
        mallory.Play(tick => tick / 16 % 2 == 0 ? Right : Left, tick => tick % 20 == 0, isReload);
        for (var i = 0; i < keys; i++)
            new Bot(world).Play(_ => default, _ => false);
        world.Advance(seconds: 4);
        List<Position> aimed = [];
        // The arguments of a shot at an angle do not name the target, so it is not listed first.
        ada.Client.Filter = (_, message, send) =>
        {
            var sent = Received.Of(message);
            if (sent.Kind == Kind.Call && keys > 0 && sent.As<CallRequest>() is var call)
                message = Envelopes.Write(Kind.Call, 0, (call with { Seen = call.Seen.RemoveAt(1) }).ToArray());
            send(message);
        };

        for (var shot = 0; shot < 100; shot++, world.Advance(seconds: 0.107))
        {
            aimed.Add(ada.Draws(mallory.Id)!.Value);
            ada.BeginCall(Yard.Calls.Shoot(mallory.Id));
        }

        world.Advance(seconds: 1);
        var hits = aimed.Zip(world.Rows<Yard.Note>()).Count(shot => Math.Abs(shot.First.RawX - shot.Second.X) <= 128);
        Assert.InRange(mallory.Welcomes, 15, 19);
        Assert.InRange(hits, 98, 100);
    }

    [Fact]
    public void A_key_joins_once_a_second_after_a_burst()
    {
        var world = Yard.Start(() => new());
        var mallory = new Bot(world);

        mallory.Play(_ => default, _ => true, isReload: true);
        world.Advance(seconds: 20);

        Assert.InRange(mallory.Welcomes, 35, 42);
    }

    [Fact]
    public void Held_calls_wait_for_their_addresss_share_of_the_loop_and_keep_their_order()
    {
        var world = Yard.Start(() => new(), hasLinks: false);
        var (ada, mallory) = (world.Join("Ada"), new Bot(world));
        var services = world.Server!.Services;
        services.Slots.Take(Attacker);
        services.Slots.Take("198.18.0.0");
        for (var x = 1; x <= 3; x++)
            mallory.Call(Yard.Calls.Send(mallory.Id, x, 1, fails: false), mallory.Tick + 4);
        world.Advance(seconds: 0.05);

        services.Budgets.ChargeLoopTime(Attacker, ms: 500);
        world.Advance(seconds: 0.3);
        ada.Call(Yard.Calls.Mark());
        Assert.Equal(["mark"], world.Texts());

        world.Advance(seconds: 2);
        Assert.Equal([1, 2, 3], world.Rows<Yard.Note>().Skip(1).Select(note => note.X / 256));
    }

    [Fact]
    public void Staying_away_after_a_restart_earns_neither_steps_nor_triggers()
    {
        var gate = new Area("gate", Position.At(20, 0), Position.At(22, 100));
        var world = Yard.Start(() => new() { Spawn = Position.At(10, 50), Triggers = [gate] }, hasLinks: false);
        var mallory = new Bot(world);
        world.Advance(seconds: 2);
        world.Restart(downSeconds: 1);
        var upTick = mallory.Tick;
        world.Advance(seconds: 12);

        mallory.Connect(resumes: true);
        world.AdvanceUntil(() => mallory.Welcomes == 2);
        mallory.Inputs(mallory.Tick, Right, ticks: (int)(mallory.Tick - upTick));
        world.Advance(seconds: 0.1);

        // She was stored where OnJoin put her, and is owed five seconds after the start.
        Assert.InRange(mallory.OnServer.X, 49, 52);
        Assert.Empty(world.Texts());
    }

    [Fact]
    public void Reports_do_not_reveal_whether_a_hidden_player_is_near()
    {
        var world = Yard.Start(() => new() { Fog = (_, _, _, _) => false, Spawn = Position.At(50, 50) }, false);
        var (ada, mallory) = (world.Join("Ada"), new Bot(world));
        var vote = new Vote { Peer = ada.Id, Offence = (byte)Offence.Reported };

        for (var i = 0; i < 10; i++, world.Advance(seconds: 0.2))
            mallory.Send(Kind.Vote, vote.ToArray());

        Assert.Empty(mallory.Refusals);
    }

    [Fact]
    public void Claiming_that_every_snapshot_was_lost_does_not_get_far_players_more_often()
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(50, 20) }, hasLinks: false);
        var mallory = world.Join("Mallory");
        var others = Enumerable.Range(0, 8).Select(_ => new Bot(world)).ToList();
        mallory.Call(Yard.Calls.Send(others[^1].Id, 50, 75, fails: false));
        others.ForEach(other => other.Play(tick => tick / 13 % 2 == 0 ? Right : Left, _ => false));
        world.Advance(seconds: 3);
        var forged = Envelopes.Write(Kind.SnapshotAck, 0, MemoryMarshal.AsBytes([new SnapshotSet(int.MaxValue, 0)]));
        HashSet<long> ticks = [];

        mallory.Client.Connection!.SendDatagram(forged);
        for (var i = 0; i < 200; i++, world.Advance(seconds: 0.05))
            ticks.Add(mallory.ClientCore.FindNeighbour(others[^1].Id)!.Track.HeardTick);

        Assert.InRange(ticks.Count, 10, 20);
    }

    [Fact]
    public void A_call_is_refused_as_a_datagram()
    {
        var world = Yard.Start(() => new());
        var mallory = world.Join("Mallory");
        world.Advance(seconds: 2);
        var call = new CallRequest
        {
            Request = 1,
            Reducer = Yard.Calls.Mark().Reducer,
            Arguments = Yard.Calls.Mark().Arguments,
        };

        mallory.Client.Connection!.SendDatagram(Envelopes.Write(Kind.Call, 0, call.ToArray()));
        world.Advance(seconds: 1);

        Assert.Empty(world.Texts());
    }

    /// <summary>A client that opens its next connection while the previous one is still open.</summary>
    private sealed class Bot : IVirtualClient
    {
        private static readonly MotionClock Clock = new(20);

        private readonly TestWorld _world;
        private readonly EcdsaP256 _key;
        private VirtualConnection _connection = null!;
        private ulong _session;
        private uint _request;

        public Bot(TestWorld world)
        {
            (_world, _key) = (world, world.Random.NextKey());
            Connect(resumes: false);
            world.AdvanceUntil(() => Welcomes > 0);
        }

        public TestNetwork Network { get; } = new() { LatencyMs = 10 };

        public int Welcomes { get; private set; }

        public List<string> Refusals { get; } = [];

        public PeerId Id => _key.Peer;

        public long Tick => Clock.TickAt(_world.NowMs);

        public Position OnServer =>
            _world.World(null).Definition.Motion!.Position(_world.Sessions().Find(Id)!.Seat.State);

        public void Connect(bool resumes)
        {
            _connection = new(
                _world.World(null).Router,
                _world.Server!.Port,
                this,
                Attacker,
                _world.Clock,
                _world.Random
            );
            var ticket = _world.Server!.Services.Tickets.IssueFor(Id);
            Send(Kind.Hello, new Hello { Ticket = ticket, Session = resumes ? _session : 0 }.ToArray());
        }

        public void Send(Kind kind, byte[] payload, long sequence = 0) =>
            _connection.SendToServer(Envelopes.Write(kind, (uint)sequence, payload));

        public void Call(ReducerCall call, long tick) =>
            Send(
                Kind.Call,
                new CallRequest
                {
                    Request = ++_request,
                    Reducer = call.Reducer,
                    Arguments = call.Arguments,
                    Tick = (uint)tick,
                }.ToArray()
            );

        public void Inputs(long last, TopDownInput input, int ticks = 1) =>
            Send(Kind.Inputs, [0, 0, 0, 0, (byte)ticks, (byte)input.X, (byte)input.Y, 0, 0], last);

        /// <summary>Sends each input just in time, and reconnects just after the tick before.</summary>
        public void Play(Func<long, TopDownInput> input, Func<long, bool> reconnects, bool isReload = false)
        {
            Prepare(Tick + 2);

            void Prepare(long tick)
            {
                if (reconnects(tick))
                    ArriveAt(tick - 1, 5, () => Connect(resumes: !isReload));
                ArriveAt(tick, -8, () =>
                {
                    Inputs(tick, input(tick));
                    Prepare(tick + 1);
                });
            }

            void ArriveAt(long tick, int afterMs, Action send) =>
                _world.Clock.After(Clock.TimeOf(tick) + afterMs - Network.LatencyMs - _world.NowMs, send);
        }

        void IVirtualClient.Received(VirtualConnection connection, byte[] message)
        {
            var received = Received.Of(message);
            if (received.Kind == Kind.Welcome)
                (_session, Welcomes) = (received.As<Welcome>().Session, Welcomes + 1);
            if (received.Kind == Kind.Refusal)
                Refusals.Add(received.As<Refusal>().Text);
        }

        public void Closed(VirtualConnection connection) { }
    }
}
