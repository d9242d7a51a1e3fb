using System.Buffers.Binary;
using Egregore.Protocol;
using Egregore.World.Client;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

/// <summary>Players' positions as reducers read them: on the server, in a replay and in a prediction.</summary>
public sealed class PlaceTests : IDisposable
{
    private static readonly PeerId Ann = new(1, 1);
    private static readonly PeerId Bob = new(1, 2);

    private readonly WorldDefinition _game = new PositionGame().Build();
    private readonly MemoryStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public void A_reducer_reads_positions_and_a_replay_reads_the_same_ones()
    {
        var transactor = WorldRecovery.Open(_game, _store, new Output()).Transactor;
        Assert.Equal("You are not in the world yet.", Put(transactor, 1).Text);
        transactor.Simulation.Avatars.Set(Ann, At(100));
        Assert.Equal("", Put(transactor, 2).Text);
        transactor.Simulation.Avatars.Set(Bob, At(110));
        Assert.Equal("", Put(transactor, 3).Text);
        transactor.Simulation.Avatars.Set(Ann, At(-7_000));
        Assert.Equal("", Put(transactor, 4).Text);
        transactor.Simulation.Avatars.Remove(Ann);
        Assert.Equal("You are not in the world yet.", Put(transactor, 5).Text);
        Assert.Equal(["100 near 1", "100 near 2", "-7000 near 1"], Items(transactor.Db));

        Persist(transactor);
        var report = JournalReplay.Run(_game, _store);
        Assert.True(report.IsEqual);
        Assert.Equal(3, report.Transactions);
        var again = WorldRecovery.Open(_game, _store, new Output());
        Assert.Null(again.Damage);
        Assert.Equal(transactor.Db.StateHash(), again.Transactor.Db.StateHash());
    }

    [Fact]
    public void A_call_carries_its_tick_and_its_prediction_stays_where_the_sender_was()
    {
        var cache = new ClientCache(_game, Ann);
        cache.States.Set(Ann, At(100));
        var request = cache.Act("put-item", new PutItem { Id = 1 }, 0, tick: 7)!;
        Assert.Equal(7u, request.Tick);
        cache.States.Set(Ann, At(900));
        // A delta from the server, here a first one without rows, reruns the prediction.
        Assert.Equal(RefusalCode.None, cache.Receive(Kind.Delta, [1, 0, 1, 0]));
        Assert.Equal(["100 near 1"], Items(cache.Db));
    }

    [Fact]
    public void A_transaction_can_read_only_a_limited_number_of_positions()
    {
        var transactor = WorldRecovery.Open(_game, _store, new Output()).Transactor;
        for (uint i = 1; i <= WorldLimits.PlayersReadMax; i++)
            transactor.Simulation.Avatars.Set(new PeerId(1, i), At(0));
        Assert.Equal("", Put(transactor, 1).Text);
        transactor.Simulation.Avatars.Set(new PeerId(2, 1), At(0));
        Assert.Equal("more than 32000 players' positions in one transaction", Put(transactor, 2).Text);
    }

    [Fact]
    public void Golden_bytes_of_a_group_with_positions()
    {
        var transactor = new Transactor(_game, new TransactorOptions(), new Output());
        transactor.Simulation.Avatars.Set(Ann, At(100));
        transactor.Simulation.Avatars.Set(Bob, At(-7));
        Put(transactor, 1);
        Put(transactor, 2);
        Assert.Equal(
            Golden("group-v4-states.hex"),
            Convert.ToHexStringLower(transactor.Journal.TakeGroup()!.Bytes.Span)
        );
    }

    [Fact]
    public void Golden_journal_with_positions_is_read_by_every_later_version()
    {
        _store.Append(1, Convert.FromHexString(Golden()));
        var report = JournalReplay.Run(_game, _store);
        Assert.True(report.IsEqual);
        Assert.Equal(2, report.Transactions);
        var recovered = WorldRecovery.Open(_game, _store, new Output());
        Assert.Null(recovered.Damage);
        Assert.Equal(["100 near 2", "100 near 2"], Items(recovered.Transactor.Db));
    }

    private static string Golden(string name = "group-v2.hex") =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "golden", name)).ReplaceLineEndings("");

    private static CallOutcome Put(Transactor transactor, ulong id) =>
        transactor.Run("put-item", new PutItem { Id = id }, Ann, 1_000_000);

    private static string[] Items(Database db) => [.. db.Table<Item, ulong>().Rows.Select(item => item.Name)];

    private static byte[] At(int x)
    {
        var state = new byte[PositionGame.StateBytes];
        BinaryPrimitives.WriteInt32LittleEndian(state, x);
        return state;
    }

    private void Persist(Transactor transactor)
    {
        while (transactor.Journal.TakeGroup() is { } group)
        {
            _store.Append(group.Number, group.Bytes.Span);
            transactor.Journal.Persisted(group);
        }
    }

    /// <summary>
    /// Players move on a line. An item records its creator's position, and the number of nearby players.
    /// </summary>
    private sealed class PositionGame : IMotionRules
    {
        public const int StateBytes = 4;

        public int StateSizeBytes => StateBytes;

        public int TickRateHz => 20;

        public WorldDefinition Build() => WorldBuilder.Define("place-game", 1, Define);

        private void Define(WorldBuilder world)
        {
            var items = world.Table<Item, ulong>("item", item => item.Id);
            world
                .Reducer<PutItem>("put-item", (ctx, args) =>
                {
                    var name = $"{ctx.Here.RawX} near {ctx.PeersNear(ctx.Here, 1).Count}";
                    ctx.Db.Table(items).Put(new Item { Id = args.Id, Name = name });
                })
                .Predicted();
            world.Motion(this);
        }

        public Position Position(ReadOnlySpan<byte> state) =>
            Egregore.Position.FromRaw(BinaryPrimitives.ReadInt32LittleEndian(state), 0, 0);

        public int Reach(ReadOnlySpan<byte> state) => 0;

        public int InputSizeBytes => 0;

        public void Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, in StepContext step, Span<byte> next) =>
            state.CopyTo(next);
    }
}
