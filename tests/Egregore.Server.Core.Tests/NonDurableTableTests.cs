using Egregore.Internal;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using Xunit.Abstractions;

namespace Egregore.Server.Core.Tests;

/// <summary>Tables with <c>Durable = false</c>.</summary>
public sealed partial class NonDurableTableTests(ITestOutputHelper output)
{
    private static readonly string[] ReadKinds = ["find", "contains", "count", "index", "all", "mixed"];

    private readonly TestWorld<Horde> _world = new();

    private long JournalBytes => _world.Journal("").SizeBytes;

    [Fact]
    public void Loops_and_calls_that_change_only_such_tables_write_nothing()
    {
        var ada = _world.Join("Ada");
        _world.Advance(seconds: 11);
        var bytes = JournalBytes;
        ada.Call(Horde.Calls.Spawn(100));
        var first = ada.Sees<Horde.Monster>(99)!;
        ada.Call(Horde.Calls.Fire(Horde.Audience.Everybody, "boom"));
        _world.Advance(seconds: 2);
        Assert.InRange((ada.Sees<Horde.Monster>(99)!.At.RawX - first.At.RawX) / Horde.Stride, 40, 43);
        Assert.Equal(bytes, JournalBytes);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public void A_hundred_monsters_at_20_Hz_write_less_than_1_MB_in_an_hour()
    {
        var ada = _world.Join("Ada");
        ada.Call(Horde.Calls.Spawn(100));
        for (var minute = 0; minute < 60; minute++)
        {
            ada.Move(new TopDownInput((sbyte)(minute % 2 == 0 ? 10 : -10), 0));
            ada.Call(Horde.Calls.Record("all", 0));
            _world.Advance(seconds: 60);
        }

        output.WriteLine($"{JournalBytes} bytes");
        Assert.InRange(ada.Sees<Horde.Beat>(0)!.Runs, 72_000, 72_500);
        Assert.All(ada.Rows<Horde.Monster>(), monster => Assert.True(monster.At.RawX >= 72_000 * Horde.Stride));
        Assert.InRange(JournalBytes, 0, 1_000_000);
        Assert.True(Replay().IsEqual);
    }

    [Fact]
    public void They_are_empty_after_a_kill_and_the_replay_matches_for_every_kind_of_read()
    {
        var ada = _world.Join("Ada");
        for (var life = 1; life <= 3; life++)
        {
            ada.Call(Horde.Calls.Spawn(20));
            foreach (var readKind in ReadKinds)
            {
                _world.Advance(seconds: 0.2);
                ada.Call(Horde.Calls.Record(readKind, life));
            }

            // Later runs of the server start from a snapshot, while the replay starts from the previous one.
            if (life == 1)
                _world.World(null).Transactor.Journal.RequestSnapshot();
            _world.Advance(seconds: 0.3);
            var trophies = _world.Rows<Horde.Trophy>();
            _world.Restart();
            Assert.Empty(_world.Rows<Horde.Monster>());
            Assert.Equal(trophies, _world.Rows<Horde.Trophy>());
            _world.AdvanceUntil(() => ada.Rows<Horde.Monster>().Count == 0);
        }

        var report = Replay();
        Assert.Empty(report.Mismatches);
        Assert.Null(report.Damage);
        Assert.True(report is { IsEqual: true, Snapshot: 1, Transactions: >= 18 });
    }

    [Fact]
    public void A_durable_call_journals_only_the_rows_that_it_read()
    {
        _world.Call(Horde.Calls.Spawn(100));
        Assert.InRange(BytesOf("count"), 1, 300);
        Assert.InRange(BytesOf("find"), 1, 350);
        Assert.InRange(BytesOf("index"), 25 * 30, 25 * 70);
        Assert.InRange(BytesOf("all"), 100 * 30, 100 * 60);

        long BytesOf(string readKind)
        {
            var before = JournalBytes;
            _world.Call(Horde.Calls.Record(readKind, 1));
            return JournalBytes - before;
        }
    }

    [Fact]
    public void A_call_after_a_failed_write_is_rolled_back_with_it_and_sends_no_event()
    {
        var ada = _world.Join("Ada");
        ada.Call(Horde.Calls.Spawn(1));
        _world.IsDiskFull = true;
        TestCall[] calls =
        [
            ada.BeginCall(Horde.Calls.Record("find", 0)),
            ada.BeginCall(Horde.Calls.Heal(0, 9)),
            ada.BeginCall(Horde.Calls.Fire(Horde.Audience.Everybody, "boom")),
        ];
        Assert.All(calls, call => Assert.Throws<InvalidOperationException>(call.Wait));
        _world.Advance(seconds: 1);
        Assert.Equal(3, ada.Sees<Horde.Monster>(0)!.Health);
        Assert.Empty(ada.Events<Horde.Bang>());

        // On its own, this call needs no disk write.
        ada.Call(Horde.Calls.Heal(0, 0));
        _world.IsDiskFull = false;
        ada.Call(Horde.Calls.Record("find", 0));
        Assert.Equal(_world.Rows<Horde.Monster>(), ada.Rows<Horde.Monster>());
        Assert.True(Replay() is { IsEqual: true, Damage: null });
    }

    [Fact]
    public void A_player_who_resumes_gets_the_current_rows()
    {
        var ada = _world.Join("Ada");
        ada.Call(Horde.Calls.Spawn(5));
        _world.Advance(seconds: 1);
        var session = ada.ClientCore.Session;
        ada.IsOffline = true;
        _world.AdvanceUntil(() => !ada.IsConnected);
        _world.Call(Horde.Calls.Heal(4, 0));
        _world.Call(Horde.Calls.Record("mixed", 0));
        ada.IsOffline = false;
        _world.AdvanceUntil(() => ada.Rows<Horde.Trophy>().Count == 1);
        Assert.Equal(session, ada.ClientCore.Session);
        Assert.Equal([1, 2, 3, 4, 1_000], ada.Rows<Horde.Monster>().Select(monster => monster.Id));
        Assert.Equal(_world.Rows<Horde.Monster>()[3], ada.Sees<Horde.Monster>(4));
    }

    [Fact]
    public void A_row_that_cannot_be_encoded_fails_its_own_call()
    {
        var world = new TestWorld<Careless>();
        var ada = world.Join("Ada");
        Assert.Throws<InvalidOperationException>(() => ada.Call(Careless.Calls.Write()));
        world.Advance(seconds: 1);
        Assert.True(ada.IsConnected);
    }

    [Fact]
    public void Stored_rows_are_not_lost_when_their_table_stops_being_durable()
    {
        Func<Game> version = () => new Horde();
        var world = new TestWorld(() => version());
        world.Call(Horde.Calls.Record("count", 0));
        world.StopServer();

        version = () => new Forgetful();
        var refusal = Assert.Throws<SchemaRefusedException>(world.StartServer);
        Assert.Contains("1 stored row, and is no longer durable", refusal.Message, StringComparison.Ordinal);

        version = () => new ForgetfulOnPurpose();
        world.StartServer();
        Assert.Empty(world.Rows<ForgetfulOnPurpose.Trophy>());
        world.StopServer();

        version = () => new Horde();
        world.StartServer();
        Assert.Single(world.Rows<Horde.Trophy>());
    }

    private ReplayReport Replay() => JournalReplay.Run(WorldDefinition.Of(new Horde()), _world.Journal(""));

    internal sealed partial class Forgetful : Game
    {
        [Table(Durable = false)]
        public partial record Trophy([Key] int Id, long Value);
    }

    [RemovedTable("Trophies")]
    internal sealed partial class ForgetfulOnPurpose : Game
    {
        [Table(Durable = false)]
        public partial record Trophy([Key] int Id, long Value);
    }

    internal sealed partial class Careless : Game
    {
        [Table(Durable = false)]
        public partial record Note([Key] string Id);

        [Reducer]
        private void Write(ReducerContext ctx) => Notes.Put(new(null!));
    }
}
