using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Xunit.Abstractions;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>A player joins a world with a large public table, which the server sends over several flushes.</summary>
public sealed partial class LargeJoinTests(ITestOutputHelper output)
{
    private readonly TestWorld _world = new TestWorld<Quarry>();

    [Fact]
    public void No_flush_encodes_more_than_a_slice_and_players_who_join_together_share_it()
    {
        const int Rows = 100_000;
        Fill(Rows);
        var replicator = _world.World(null).Transactor.Replicator;
        var players = Enumerable.Range(0, 4).Select(_ => new Reader(_world)).ToArray();
        var (encoded, most) = (0L, 0L);

        _world.AdvanceUntil(() =>
        {
            most = Math.Max(most, replicator.RecordCounts.Encoded - encoded);
            encoded = replicator.RecordCounts.Encoded;
            return players.All(player => player.HasLoaded);
        });

        Assert.InRange(most, 1, 2_050);
        Assert.InRange(encoded, Rows, 1.5 * Rows);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_player_starts_with_a_whole_state_while_rows_change_and_others_come_and_go(int seed)
    {
        var random = new Random(seed);
        Fill(30_000);
        List<TestPlayer> players = [];
        for (var round = 0; round < 4; round++)
        {
            _world.Call(Quarry.Calls.Stir(random.Next(), flushes: 40));
            var player = _world.Join($"Player {round}");
            Assert.Equal(
                player.Sees<Quarry.Tally>(0)!.Weight,
                player.Rows<Quarry.Stone>().Sum(stone => (long)stone.Weight)
            );
            players.Add(player);
            if (random.Next(3) > 0)
                continue;
            players.ForEach(one => one.Leave());
            players.Clear();
        }

        _world.Advance(seconds: 5);
        Assert.All(players, player => Assert.Equal(_world.Rows<Quarry.Stone>(), player.Rows<Quarry.Stone>()));
    }

    [Fact]
    public void A_large_answer_waits_for_the_rows_and_a_broken_load_starts_again()
    {
        Fill(60_000);
        var ada = _world.Join("Ada");
        _world.StopServer();
        _world.StartServer();
        AwaitSlices();
        ada.IsOffline = true;
        _world.Advance(seconds: 30);
        ada.IsOffline = false;
        AwaitSlices();

        var answer = ada.BeginCall(Quarry.Calls.Describe(40_000));
        _world.AdvanceUntil(() => answer.IsDone);

        Assert.Null(answer.Error);
        Assert.Equal(60_000, ada.Rows<Quarry.Stone>().Count);

        void AwaitSlices()
        {
            var replicator = _world.World(null).Transactor.Replicator;
            var sent = replicator.RecordCounts.Sent;
            _world.AdvanceUntil(() => replicator.RecordCounts.Sent > sent && ada.IsConnected);
            Assert.InRange(replicator.RecordCounts.Sent - sent, 1, 30_000);
        }
    }

    [Fact]
    public void A_rooms_table_of_more_rows_than_a_call_may_change_is_cleared_for_good()
    {
        Fill(70_000);
        var ada = _world.Join("Ada");

        _world.Call(Quarry.Calls.Empty());

        _world.AdvanceUntil(() => ada.Rows<Quarry.Stone>().Count == 0);
        _world.Restart();
        Assert.Empty(_world.Rows<Quarry.Stone>());
    }

    /// <summary>The heap holds the world, its virtual disk and its network too.</summary>
    [Fact]
    [Trait("Suite", "Soak")]
    public void Four_players_join_a_million_rows_in_little_memory_and_short_slices()
    {
        // A smaller join compiles the code first.
        Fill(10_000);
        Reader[] earlier = [new(_world), new(_world)];
        _world.AdvanceUntil(() => earlier.All(player => player.HasLoaded));
        Array.ForEach(earlier, player => player.Leave());
        Fill(1_000_000);
        _world.Advance(seconds: 30);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var players = Enumerable.Range(0, 4).Select(_ => new Reader(_world)).ToArray();
        var (startMs, cpuMs) = (_world.NowMs, ThreadMs());
        List<double> steps = [];

        _world.AdvanceUntil(() =>
        {
            steps.Add(ThreadMs() - cpuMs);
            cpuMs += steps[^1];
            return players.All(player => player.HasLoaded);
        });

        var grownMiB = (GC.GetTotalMemory(forceFullCollection: true) - before) >> 20;
        var longest = steps.OrderDescending().Take(5).Select(ms => $"{ms:0.0}");
        output.WriteLine($"heap: {before >> 20} + {grownMiB} MiB; join: {_world.NowMs - startMs} ms");
        output.WriteLine($"CPU: {steps.Sum():0} ms; longest steps: {string.Join(", ", longest)} ms");
        Assert.InRange(grownMiB, long.MinValue, 32);
        Assert.InRange(steps.Max(), 0, 20);
    }

    /// <summary>The CPU time of this thread, on Linux.</summary>
    private static double ThreadMs()
    {
        const int ThreadCpuClock = 3;
        var time = new long[2];
        Assert.Equal(0, ReadClock(ThreadCpuClock, time));
        return (time[0] * 1e3) + (time[1] / 1e6);
    }

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int ReadClock(int clock, long[] secondsAndNanoseconds);

    private void Fill(int count)
    {
        for (var from = 0; from < count; from += 10_000)
            _world.Call(Quarry.Calls.Fill(from, 10_000));
    }

    /// <summary>A client that reads its rows, and keeps none.</summary>
    private sealed class Reader : IVirtualClient
    {
        private const int MessagesPerPing = 100;

        private readonly VirtualConnection _connection;
        private uint _sent;
        private int _received;

        public Reader(TestWorld world)
        {
            var server = world.Server!;
            var ticket = server.Services.Tickets.IssueFor(world.Random.NextKey().Peer);
            _connection = new(
                world.World(null).Router,
                server.Port,
                this,
                world.NextAddress(),
                world.Clock,
                world.Random
            );
            Send(Kind.Hello, new Hello { Ticket = ticket, Protocol = ProtocolLimits.Version }.ToArray());
        }

        public bool HasLoaded { get; private set; }

        public TestNetwork Network { get; } = new();

        public void Leave() => _connection.Break();

        /// <summary>The last part of a message begins with that message's kind.</summary>
        void IVirtualClient.Received(VirtualConnection connection, byte[] message)
        {
            HasLoaded |= Received.Of(message) is { Kind: Kind.Part, Payload: [(byte)Kind.Delta, ..] };
            if (++_received % MessagesPerPing == 0)
                Send(Kind.Ping, new Ping().ToArray());
        }

        void IVirtualClient.Closed(VirtualConnection connection) =>
            Assert.True(HasLoaded, "The server has closed the connection.");

        private void Send(Kind kind, byte[] payload)
        {
            var message = new byte[EnvelopeCodec.SizeMax(payload.Length)];
            _connection.SendToServer(message[..EnvelopeCodec.Write(message, kind, ++_sent, payload)]);
        }
    }

    internal sealed partial class Quarry : Game
    {
        [Table]
        public partial record Stone([Key] int Id, int Weight, string Mark = "");

        /// <summary>The sum of all weights.</summary>
        [Table]
        public partial record Tally([Key] int Id, long Weight);

        [Reducer(Internal = true)]
        private void Fill(ReducerContext ctx, int from, int count)
        {
            for (var id = from; id < from + count; id++)
                Stones.Put(new(id, Weight: 1));
            Tallies.Put(new(0, from + count));
        }

        /// <summary>Changes, deletes and inserts rows in each of the next flushes, many of them repeatedly.</summary>
        [Reducer(Internal = true)]
        private void Stir(ReducerContext ctx, int seed, int flushes)
        {
            var weight = Tallies.Find(0)!.Weight;
            for (var i = 0; i < 200; i++)
            {
                var id = (ctx.Random.Next(330) * 100) - 1_000;
                weight -= Stones.Find(id)?.Weight ?? 0;
                if (ctx.Random.Next(3) == 0)
                    Stones.Delete(id);
                else
                    Stones.Put(new(id, ctx.Random.Next(1_000), $"{seed}"));
                weight += Stones.Find(id)?.Weight ?? 0;
            }

            Tallies.Put(new(0, weight));
            if (flushes > 1)
                ctx.Schedule(Calls.Stir(seed, flushes - 1), ctx.WorldTimeMs + 30);
        }

        [Reducer(Internal = true)]
        private void Empty(ReducerContext ctx) => Stones.Clear();

        [Reducer(BytesMax = 100_000)]
        private string Describe(ReducerContext ctx, int length) => new('x', length);
    }
}
