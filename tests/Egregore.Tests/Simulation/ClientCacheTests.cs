using Egregore.Protocol;
using Egregore.World.Client;
using Egregore.World.Journal;
using Egregore.World.Replication;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

public sealed class ClientCacheTests
{
    private readonly World _world = new();
    private readonly ClientCache _cache;
    private readonly List<(Block? Before, Block? After)> _changes = [];
    private readonly List<CallResult> _settled = [];
    private readonly ulong _session;

    public ClientCacheTests()
    {
        _session = _world.Open(1);
        _cache = new ClientCache(_world.Definition, new PeerId(1, 1)) { Settled = _settled.Add };
        _cache.Watch(_world.Game.Blocks, (before, after) => _changes.Add((before, after)));
        _world.Output.Caches[_session] = _cache;
        _world.Settle();
    }

    [Fact]
    public void A_correct_prediction_shows_once_and_is_provisional_until_its_rows_arrive()
    {
        Send(_cache.Act("put-block", new PutBlock { Key = 1, Kind = 2 }, _world.Now)!);
        Assert.Equal((null, new Block { Key = 1, Kind = 2 }), Assert.Single(_changes));
        Assert.True(_cache.IsProvisional(_world.Game.Blocks, 1));
        _world.Persist();
        Assert.Empty(_settled);
        Assert.True(_cache.IsProvisional(_world.Game.Blocks, 1));
        _world.Transactor.Replicator.Flush();
        Assert.Equal(RefusalCode.None, Assert.Single(_settled).Code);
        Assert.False(_cache.IsProvisional(_world.Game.Blocks, 1));
        Assert.Single(_changes);
        Assert.Equal(0, _cache.PendingCount);
    }

    [Fact]
    public void A_refusal_rolls_back_with_its_reason()
    {
        var request = _cache.Act("put-block", new PutBlock { Key = 1, Kind = 2 }, _world.Now)!;
        // Another peer was faster.
        var other = _world.Open(2);
        _world.Call(other, 1, "put-block", new PutBlock { Key = 1, Kind = 3 });
        Send(request);
        _world.Settle();
        Assert.Equal((RefusalCode.Rejected, "occupied"), (_settled[0].Code, _settled[0].Text));
        Assert.Equal((byte)3, _cache.Db.Table(_world.Game.Blocks).Find(1)!.Kind);
        Assert.False(_cache.IsProvisional(_world.Game.Blocks, 1));
        Assert.Equal(
            [(null, (byte?)2), ((byte?)2, null), (null, (byte?)3)],
            _changes.Select(change => (change.Before?.Kind, change.After?.Kind))
        );
    }

    [Fact]
    public void Pending_calls_are_replayed_on_top_of_the_servers_rows()
    {
        var first = _cache.Act("put-block", new PutBlock { Key = 1, Kind = 2 }, _world.Now)!;
        var second = _cache.Act("take-block", new TakeBlock { Key = 1 }, _world.Now)!;
        var third = _cache.Act("put-block", new PutBlock { Key = 1, Kind = 4 }, _world.Now)!;
        _changes.Clear();
        Send(first);
        _world.Settle();
        Send(second);
        _world.Settle();
        Assert.Equal((byte)4, _cache.Db.Table(_world.Game.Blocks).Find(1)!.Kind);
        Assert.Empty(_changes);
        Send(third);
        _world.Settle();
        Assert.Empty(_changes);
        Assert.Equal(0, _cache.PendingCount);
    }

    [Fact]
    public void Reducers_that_are_not_predicted_wait_for_the_server()
    {
        var request = _cache.Act("take-item", new TakeItem { Id = 1 }, _world.Now)!;
        Assert.Equal("take-item", request.Reducer);
        Assert.Throws<ArgumentException>(() => _cache.Act("take-item", new Later(), 0));
    }

    [Fact]
    public void A_lost_result_is_requested_again_and_the_call_runs_once()
    {
        Send(_cache.Act("put-item", World.Item(3, 1), _world.Now)!);
        _world.Output.Caches.Clear();
        _world.Settle();
        _world.Transactor.Sessions.Disconnected(_session, _world.Now);
        _world.Connect(1, _session, _cache);
        Send(Next()!);
        _world.Settle();
        Assert.Equal(RefusalCode.None, Assert.Single(_settled).Code);
        Assert.Equal(1, _world.Transactor.Calls.Repeated);
        Assert.Equal(0, _cache.PendingCount);
    }

    [Fact]
    public void After_a_server_restart_the_cache_is_compared_and_only_the_difference_shows()
    {
        for (uint i = 1; i <= 10; i++)
        {
            _world.Call(_session, i, "put-block", new PutBlock { Key = i, Kind = 1 });
        }
        _world.Settle();
        _world.Output.Caches.Clear();
        _world.Call(_session, 11, "take-block", new TakeBlock { Key = 4 });
        _world.Call(_session, 12, "put-block", new PutBlock { Key = 40, Kind = 1 });
        _world.Persist();
        _changes.Clear();
        var again = _world.Restart();
        again.Connect(1, _session, _cache);
        again.Settle();
        Assert.Equal(
            [(4L, false), (40L, true)],
            _changes.Select(change => ((change.Before ?? change.After)!.Key, change.After is not null))
        );
    }

    [Fact]
    public void In_a_new_session_unanswered_calls_are_settled_as_unknown()
    {
        _cache.Act("put-block", new PutBlock { Key = 1, Kind = 2 }, _world.Now);
        Next();
        _cache.Connected(sameSession: false);
        Assert.Equal(RefusalCode.Unauthenticated, Assert.Single(_settled).Code);
        Assert.Null(_cache.Db.Table(_world.Game.Blocks).Find(1));
    }

    [Fact]
    public void Malformed_bytes_change_nothing()
    {
        _world.Call(_session, 1, "put-block", new PutBlock { Key = 1, Kind = 2 });
        _world.Settle();
        var good = _world.Output.Sent.Last(message => message.Kind == Kind.Delta).Payload;
        var first = _world.Output.Sent.First(message => message.Kind == Kind.Delta).Payload;
        var random = new DeterministicRandom(5);
        for (var i = 0; i < 5000; i++)
        {
            // After a refused delta, the cache reads only a first one.
            Assert.Equal(RefusalCode.None, _cache.Receive(Kind.Delta, first));
            var before = _cache.Db.StateHash();
            byte[] bytes = [.. i % 2 == 0 ? good : first];
            bytes[random.Next(bytes.Length)] ^= (byte)(1 + random.Next(255));
            var length = random.Chance(1, 2) ? bytes.Length : random.Next(bytes.Length + 1);
            if (_cache.Receive(Kind.Delta, bytes.AsSpan(0, length)) != RefusalCode.None)
            {
                Assert.Equal(before, _cache.Db.StateHash());
            }
        }
        Assert.Equal(RefusalCode.Malformed, _cache.Receive(Kind.CallResult, new byte[5]));
        Assert.Equal(RefusalCode.UnknownTarget, _cache.Receive(Kind.Hello, good));
        var other = new ClientCache(_world.Definition, default);
        Assert.Equal(RefusalCode.None, other.Receive(Kind.Delta, EmptyTable("block")));
        Assert.Equal(RefusalCode.Malformed, other.Receive(Kind.Delta, EmptyTable("$scheduled")));

        static byte[] EmptyTable(string name)
        {
            var writer = new PartWriter();
            new DeltaHeader(IsReset: true, Ack: 0, Transaction: 9, TimeMs: 0).Write(writer);
            writer.Varint((ulong)SectionParts.Layout);
            writer.Text(name);
            new RowLayout([], [], 0).Write(writer);
            // No removals and no rows.
            writer.Varint(0);
            writer.Varint(0);
            return writer.Written.ToArray();
        }
    }

    [Fact]
    public void Unsent_calls_are_sent_in_the_next_session_at_the_given_rate()
    {
        for (var i = 0; i < 4; i++)
        {
            _cache.Act("take-item", new TakeItem(), _world.Now);
        }
        _cache.Connected(sameSession: false);
        Assert.Empty(_settled);
        var rate = new TokenBucket(1, 1, 0);
        var bytes = new TokenBucket(65_536, 65_536, 0);
        Assert.Equal(1u, _cache.NextToSend(2, ref rate, ref bytes, 0)!.Request);
        Assert.Null(_cache.NextToSend(2, ref rate, ref bytes, 999));
        Assert.Equal(2u, _cache.NextToSend(2, ref rate, ref bytes, 1_000)!.Request);
        Assert.Null(_cache.NextToSend(2, ref rate, ref bytes, 9_000));
    }

    [Fact]
    public void Calls_are_paced_by_their_size()
    {
        var size = _cache.Act("take-item", new TakeItem(), _world.Now)!.Arguments.Length;
        _cache.Act("take-item", new TakeItem(), _world.Now);
        var rate = new TokenBucket(0, 2, 0);
        var bytes = new TokenBucket(size, size, 0);
        Assert.Equal(1u, _cache.NextToSend(9, ref rate, ref bytes, 0)!.Request);
        Assert.Null(_cache.NextToSend(9, ref rate, ref bytes, 999));
        Assert.Equal(2u, _cache.NextToSend(9, ref rate, ref bytes, 1_000)!.Request);
    }

    private CallRequest? Next()
    {
        var rate = new TokenBucket(1, 1, 0);
        var bytes = new TokenBucket(65_536, 65_536, 0);
        return _cache.NextToSend(1, ref rate, ref bytes, 0);
    }

    private void Send(CallRequest request) => _world.Transactor.Calls.Submit(_session, request.ToArray(), _world.Now);
}
