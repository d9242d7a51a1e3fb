using Egregore.Wire;
using Egregore.World.Client;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

/// <summary>A row that a session already has is sent as a patch of its changed bytes.</summary>
public sealed class PatchTests
{
    private static readonly string Name = new('n', 60);

    private readonly World _world = new();
    private readonly ClientCache _cache;
    private readonly ulong _session;
    private readonly ulong _other;
    private uint _request;

    public PatchTests()
    {
        _session = _world.Open(1);
        _other = _world.Open(2);
        _cache = new ClientCache(_world.Definition, new PeerId(1, 1));
        _world.Output.Caches[_session] = _cache;
        Subscribe(new Subscribe { Id = 1, TableName = "item" });
        Put(7, 1, Name);
        _world.Settle();
        _world.Output.Sent.Clear();
    }

    private OrderedMap<ulong, Item> Rows => _cache.Db.Table(_world.Game.Items).Rows;

    [Fact]
    public void A_known_row_arrives_as_a_patch_of_its_changed_bytes()
    {
        Put(7, 2, Name);
        Put(7, 3, Name);
        var table = Settled();
        Assert.Empty(table.Upserts);
        // The key shares no prefix, so all eight bytes follow. Then comes one run with one changed byte of the row.
        Assert.Equal("0008" + "0000000000000007", Convert.ToHexString(table.Patches.Span[..10]));
        Assert.Equal(3, table.Patches.Span[^2]);
        Assert.InRange(table.Patches.Length, 13, 17);
        Assert.Equal(3, Rows.Find(7)!.Count);
    }

    [Fact]
    public void Keys_are_encoded_relative_to_the_previous_key()
    {
        Put(8, 1, Name);
        _world.Settle();
        _world.Output.Sent.Clear();
        Put(7, 2, Name);
        Put(8, 2, Name);
        var table = Settled();
        Assert.InRange(table.Patches.Span.IndexOf([(byte)7, (byte)1, (byte)8]), 12, table.Patches.Length);
        Assert.Equal([2, 2], new[] { Rows.Find(7)!.Count, Rows.Find(8)!.Count });
    }

    [Fact]
    public void A_resized_row_and_a_new_row_are_sent_whole()
    {
        Put(7, 2, Name + "!");
        Put(9, 1, Name);
        var table = Settled();
        Assert.Equal(2, table.Upserts.Length);
        Assert.Equal(0, table.Patches.Length);
        Assert.Equal(Name + "!", Rows.Find(7)!.Name);
    }

    [Fact]
    public void A_client_with_no_schema_or_a_different_one_gets_whole_rows()
    {
        _world.Subscribe(_other, new Subscribe { Id = 1, TableName = "item" });
        var third = _world.Open(3);
        _world.Subscribe(
            third,
            new Subscribe
            {
                Id = 1,
                TableName = "item",
                RowSchema = Item.Schema.Hash + 1,
            }
        );
        _world.Settle();
        _world.Output.Sent.Clear();
        Put(7, 2, Name);
        _world.Settle();
        foreach (var session in new[] { _other, third })
        {
            var table = Assert.Single(Deltas(session).SelectMany(delta => delta.Tables));
            Assert.Single(table.Upserts);
            Assert.Equal(0, table.Patches.Length);
        }
        Assert.Empty(Deltas(_session).SelectMany(delta => delta.Tables).SelectMany(table => table.Upserts));
        Assert.Equal(2, Rows.Find(7)!.Count);
    }

    [Fact]
    public void A_row_that_leaves_one_subscription_and_stays_in_another_stays()
    {
        var key = new byte[8];
        key[7] = 2;
        Subscribe(
            new Subscribe
            {
                Id = 2,
                TableName = "item",
                Index = "owner",
                Key = key,
            }
        );
        _world.Settle();
        Call(
            new PutItem
            {
                Id = 7,
                Owner = 3,
                Count = 5,
                Name = Name,
            }
        );
        _world.Settle();
        Assert.Equal(_world.Transactor.Db.Table(_world.Game.Items).Rows, Rows);
        Assert.Equal(0, _cache.Subscriptions.UnreadTables);
    }

    [Theory]
    [InlineData(31)]
    [InlineData(32)]
    public void Random_changes_give_the_same_rows_on_the_client(int seed)
    {
        var random = new DeterministicRandom((ulong)seed);
        var patches = 0;
        for (var i = 0; i < 300; i++)
        {
            var count = random.Next(6) + 1;
            for (var k = 0; k < count; k++)
            {
                var id = (ulong)random.Next(5) * 255;
                var name = (
                    Rows.Find(id)?.Name ?? new string('a', 1 + (random.Next(50) * random.Next(50)))
                ).ToCharArray();
                for (var n = random.Next(8); n > 0; n--)
                {
                    var at = random.Next(name.Length);
                    name.AsSpan(at, Math.Min(1 + random.Next(40), name.Length - at))
                        .Fill((char)('a' + random.Next(26)));
                }
                Call(
                    new PutItem
                    {
                        Id = id,
                        Owner = 2,
                        Count = random.Next(3) == 0 ? random.Next(int.MaxValue) : 1,
                        Name = new string(name),
                    }
                );
            }
            _world.Output.Sent.Clear();
            _world.Settle();
            patches += Deltas(_session).Sum(delta => delta.Tables.Count(table => table.Patches.Length > 0));
            Assert.Equal(_world.Transactor.Db.Table(_world.Game.Items).Rows, Rows);
        }
        Assert.InRange(patches, 200, int.MaxValue);
        Assert.Equal(0, _cache.Subscriptions.UnreadTables);
    }

    [Fact]
    public void Patches_that_do_not_fit_change_nothing_and_whole_rows_are_requested()
    {
        Put(7, 2, Name);
        _world.Output.Caches.Remove(_session);
        _world.Settle();
        var delta = Assert.Single(Deltas(_session));
        var table = Assert.Single(delta.Tables);
        delta = delta with { Tables = [table with { Patched = table.Patched + 1 }] };
        Assert.Equal(RefusalCode.None, _cache.Receive(Kind.Delta, delta.ToArray()));
        Assert.Equal(1, Rows.Find(7)!.Count);
        Assert.Equal(1, _cache.Subscriptions.UnreadTables);

        _world.Output.Caches[_session] = _cache;
        var again = Assert.Single(_cache.Subscriptions.TakeAgain());
        Assert.Empty(_cache.Subscriptions.TakeAgain());
        Assert.Equal((1u, 0ul), (again.Id, again.RowSchema));
        _world.Subscribe(_session, again);
        _world.Output.Sent.Clear();
        var reset = Settled();
        Assert.True(reset.Reset);
        Assert.Equal(_world.Transactor.Db.Table(_world.Game.Items).Rows, Rows);

        _world.Output.Sent.Clear();
        Put(7, 3, Name);
        Assert.Single(Settled().Upserts);
        Assert.Equal(3, Rows.Find(7)!.Count);
    }

    [Fact]
    public void Damaged_patches_never_break_a_cache()
    {
        var random = new DeterministicRandom(5);
        Put(7, 2, Name);
        var table = Settled();
        for (var i = 0; i < 20_000; i++)
        {
            var patches = table.Patches.ToArray();
            for (var n = 1 + random.Next(3); n > 0; n--)
            {
                patches[random.Next(patches.Length)] = (byte)random.Next(256);
            }
            if (random.Chance(1, 3))
            {
                patches = patches[..random.Next(patches.Length)];
            }
            // A malicious server can send a matching checksum.
            var delta = new Delta
            {
                Transaction = _cache.Transaction,
                Tables =
                [
                    table with
                    {
                        Patches = patches,
                        Patched = random.Chance(1, 2) ? table.Patched : (uint)random.NextUInt64(),
                    },
                ],
            };
            var code = _cache.Receive(Kind.Delta, delta.ToArray());
            Assert.Equal(RefusalCode.None, code);
            Assert.Equal((2, Name), (Rows.Find(7)!.Count, Rows.Find(7)!.Name));
        }
    }

    [Fact]
    public void Changes_are_applied_while_a_cache_waits_for_its_initial_rows()
    {
        Put(8, 1, Name);
        _world.Settle();
        Subscribe(new Subscribe { Id = 2, TableName = "block" });
        _world.Settle();
        // In a new session, the second subscription arrives later than the first. Rows change or are deleted in
        // between.
        _world.Transactor.Sessions.End(_session, _world.Now);
        _world.Settle();
        var session = _world.Open(1);
        _world.Output.Caches[session] = _cache;
        byte[][] subscribes =
        [
            .. _cache.Connected(sameSession: false, resumed: false).Select(message => message.Payload),
        ];
        Assert.Equal(2, subscribes.Length);
        _world.Transactor.Replicator.Subscribe(session, subscribes[0]);
        _world.Settle();
        Put(7, 2, Name);
        _world.Call(_other, ++_request, "take-item", new TakeItem { Id = 8 });
        _world.Settle();
        Assert.Equal(1, Rows.Find(7)!.Count);
        _world.Transactor.Replicator.Subscribe(session, subscribes[1]);
        _world.Settle();
        Assert.Equal(_world.Transactor.Db.Table(_world.Game.Items).Rows, Rows);
        Assert.Equal(0, _cache.Subscriptions.UnreadTables);
    }

    private void Subscribe(Subscribe subscribe) =>
        Assert.Equal(RefusalCode.None, _world.Subscribe(_session, _cache.Subscriptions.Add(subscribe)));

    private void Put(ulong id, int count, string name) =>
        Call(
            new PutItem
            {
                Id = id,
                Owner = 2,
                Count = count,
                Name = name,
            }
        );

    private void Call(PutItem item) => _world.Call(_other, ++_request, "put-item", item);

    private TableDelta Settled()
    {
        _world.Settle();
        return Assert.Single(Deltas(_session).SelectMany(delta => delta.Tables));
    }

    private List<Delta> Deltas(ulong session) =>
        [
            .. _world
                .Output.Sent.Where(message => message.Session == session && message.Kind == Kind.Delta)
                .Select(message =>
                {
                    Assert.Equal(VerifyError.None, Delta.TryRead(message.Payload, out var delta));
                    return delta!;
                }),
        ];
}
