using Egregore.Protocol;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World.Journal;
using Brittle = Egregore.Faults.Tests.Brittle;

namespace Egregore.Server.Core.Tests;

/// <summary>A world that faults restarts alone, from its journal.</summary>
public sealed class WorldFaultTests
{
    private const string Shared = "203.0.113.7";

    private readonly TestWorld<Brittle> _world = new() { WorldFaulted = (_, _) => { } };

    private int Faults => _world.Log.Count(line => line.Contains("has faulted", StringComparison.Ordinal));

    private bool HasGivenUp => _world.Log.Any(line => line.Contains("cannot recover", StringComparison.Ordinal));

    [Theory]
    [InlineData(null)]
    [InlineData("still")]
    [InlineData("rollback")]
    public void The_running_call_is_dropped_and_all_players_resume(string? room)
    {
        var (ada, bob, eve) = (_world.Join("Ada", room), _world.Join("Bob", room), _world.Join("Eve", "attic"));
        var (session, attic) = (_world.World(room).Sessions.Find(bob.Id)!.Id, eve.Client.Connection);
        ada.Call(Brittle.Calls.Count(1));

        TestCall[] others = [ada.BeginCall(Brittle.Calls.Count(2)), bob.BeginCall(Brittle.Calls.Count(3))];
        var smash = bob.BeginCall(Brittle.Calls.Smash());
        others = [.. others, bob.BeginCall(Brittle.Calls.Count(4)), ada.BeginCall(Brittle.Calls.Count(5))];
        _world.AdvanceUntil(() => smash.IsDone && others.All(call => call.IsDone), secondsMax: 2);

        Assert.Contains("was dropped", smash.Error, StringComparison.Ordinal);
        Assert.All(others, call => Assert.Null(call.Error));
        Assert.Equal(Enumerable.Range(1, 5).Select(id => new Brittle.Mark(id, 1)), _world.Rows<Brittle.Mark>(room));
        Assert.Equal(session, _world.World(room).Sessions.Find(bob.Id)!.Id);
        Assert.Same(attic, eve.Client.Connection);
        Assert.Matches(
            $"call 2 of smash from player {bob.Id}\n.*{Brittle.Bug}",
            Assert.Single(_world.Log, line => line.Contains("has faulted", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void A_guests_call_does_not_end_a_room_on_a_device()
    {
        var device = new TestDevice(() => new Brittle());
        var bob = device.World.Join("Bob", TestDevice.Room);
        device.Owner.Call(Brittle.Calls.Count(1));

        var smash = bob.BeginCall(Brittle.Calls.Smash());
        device.World.AdvanceUntil(() => smash.IsDone || device.Failure is not null);

        Assert.Null(device.Failure);
        Assert.Contains("was dropped", smash.Error, StringComparison.Ordinal);
        device.Owner.Call(Brittle.Calls.Count(2));
        device.Start(bob.Id);
        Assert.Equal([new(1, 1), new(2, 1)], device.Rows<Brittle.Mark>());
    }

    [Fact]
    public void A_fault_fails_a_test_that_does_not_expect_it()
    {
        var world = new TestWorld<Brittle>();
        world.Join("Ada").BeginCall(Brittle.Calls.Smash());

        Assert.Equal(Brittle.Bug, Assert.Throws<InvalidOperationException>(() => world.Advance(1)).Message);
    }

    [Fact]
    public void A_player_who_keeps_causing_faults_is_kept_out_for_some_minutes()
    {
        var (mallory, neighbour) = (_world.Random.NextKey(), _world.Random.NextKey());
        RawClient.Join(_world, neighbour, address: Shared);
        for (var fault = 0; fault < FaultHistory.FaultsPerPlayerMax; fault++)
            Smash(mallory);

        Assert.Matches("^Your messages .* 5 minutes", RefusalOf(mallory, "198.51.100.1"));
        RawClient.Join(_world, neighbour, address: Shared);
        RawClient.Join(_world, address: Shared);
        _world.Advance(FaultHistory.KeptOutMs / 1_000.0);
        Smash(mallory);
        Assert.StartsWith("Your messages", RefusalOf(mallory, Shared), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(FaultHistory.FaultsPerPlayerMax)]
    public void An_address_with_many_such_keys_admits_only_players_who_are_there_already(int faultsPerKey)
    {
        var (neighbour, sleeper) = (_world.Random.NextKey(), _world.Random.NextKey());
        var ada = _world.Join("Ada");
        for (var faults = 0; faults < FaultHistory.FaultsPerAddressMax; faults += faultsPerKey)
        {
            RawClient.Join(_world, neighbour, address: Shared);
            RawClient.Join(_world, sleeper, address: Shared);
            var key = _world.Random.NextKey();
            for (var fault = 0; fault < faultsPerKey; fault++)
            {
                Smash(key);
                _world.AdvanceUntil(() => ada.IsConnected, secondsMax: 3);
            }
        }

        Assert.StartsWith("Messages from your", RefusalOf(_world.Random.NextKey(), Shared), StringComparison.Ordinal);
        Smash(sleeper);
        Assert.StartsWith("Messages from your", RefusalOf(sleeper, Shared), StringComparison.Ordinal);
        RawClient.Join(_world, neighbour, address: Shared);
        _world.Join("Bob").Call(Brittle.Calls.Count(1));
    }

    [Fact]
    public void A_hello_that_faults_counts_against_its_sender()
    {
        var mallory = _world.Random.NextKey();
        for (var fault = 1; fault <= FaultHistory.FaultsPerPlayerMax; fault++)
        {
            // A second connection of the player drops the first one, with its seats.
            var session = _world.World(null).Sessions.Find(RawClient.Join(_world, mallory).Id)!;
            session.GetType().GetProperty(nameof(session.LocalPlayers))!.SetValue(session, null);
            Assert.Throws<InvalidOperationException>(() => RawClient.Join(_world, mallory));
            AwaitRestart();
        }

        Assert.StartsWith("Your messages", RefusalOf(mallory, Shared), StringComparison.Ordinal);
    }

    [Fact]
    public void A_world_that_faults_without_any_player_is_given_up()
    {
        var (ada, eve) = (_world.Join("Ada"), _world.Join("Eve", "attic"));

        ada.BeginCall(Brittle.Calls.Doom());
        _world.AdvanceUntil(() => HasGivenUp, secondsMax: 15);

        var faults = Faults;
        _world.Advance(120);
        Assert.Equal(faults, Faults);
        Assert.False(ada.IsConnected);
        eve.Call(Brittle.Calls.Count(1));
    }

    [Fact]
    public void Scheduled_calls_that_fault_are_dropped_and_never_end_the_world()
    {
        const int Count = 2 * FaultHistory.RecoveriesMax;
        var ada = _world.Join("Ada");
        for (var i = 0; i < Count; i++)
            ada.Call(Brittle.Calls.SmashLater());

        _world.Advance(seconds: 60);

        Assert.Equal((Count, false), (Faults, HasGivenUp));
        Assert.Contains(_world.Log, line => line.Contains("a scheduled call of smash", StringComparison.Ordinal));
        ada.Call(Brittle.Calls.Count(1));
    }

    [Fact]
    public void Faults_that_players_cause_in_a_later_tick_never_end_the_world()
    {
        var ada = _world.Join("Ada");
        for (var fault = 1; fault <= 4 * FaultHistory.RecoveriesMax; fault++)
        {
            _world.World(null).Transactor.Journal.BeforeGroup = () => throw new InvalidOperationException("a bug");
            var call = ada.BeginCall(Brittle.Calls.Count(fault));
            _world.AdvanceUntil(() => call.IsDone, secondsMax: 5);
            Assert.Equal((null, fault), (call.Error, Faults));
        }
    }

    [Fact]
    public void A_bug_on_the_journals_thread_restarts_the_world()
    {
        var ada = _world.Join("Ada");
        _world.Disk = (_, write) =>
        {
            _world.Disk = (_, next) => next();
            write();
            throw new InvalidOperationException("a bug");
        };

        ada.Call(Brittle.Calls.Count(1));

        Assert.Equal(1, Faults);
        Assert.Equal([new(1, 1)], _world.Rows<Brittle.Mark>());
    }

    [Fact]
    public void A_call_that_the_journal_may_have_is_not_refused()
    {
        var ada = _world.Join("Ada");
        _world.Disk = (_, write) =>
        {
            _world.Disk = (_, _) => throw new JournalStoreException("the database is out of reach");
            write();
            throw new JournalStoreException("the confirmation was lost") { MayBeStored = true };
        };

        var doubtful = Assert.Throws<InvalidOperationException>(() => ada.Call(Brittle.Calls.Count(1)));
        var refused = Assert.Throws<InvalidOperationException>(() => ada.Call(Brittle.Calls.Count(2)));
        _world.Disk = (_, write) => write();
        _world.Restart();

        Assert.Contains("(Replayed)", doubtful.Message, StringComparison.Ordinal);
        Assert.Contains("(StorageUnavailable)", refused.Message, StringComparison.Ordinal);
        Assert.Equal([new(1, 1)], _world.Rows<Brittle.Mark>());
    }

    [Theory]
    [InlineData(0.1, 1, 1)]
    [InlineData(10, 0, 2)]
    public void A_snapshot_waits_until_a_group_in_doubt_is_replaced(double seconds, int marks, int snapshots)
    {
        var ada = _world.Join("Ada");
        _world.Disk = (_, write) =>
        {
            _world.Disk = (_, next) => next();
            write();
            throw new JournalStoreException("the confirmation was lost") { MayBeStored = true };
        };
        Assert.Throws<InvalidOperationException>(() => ada.Call(Brittle.Calls.Count(1)));
        // The game's loop uses up the numbers of that group's transactions, without a record.
        _world.Advance(seconds: 1);

        _world.World(null).Transactor.Journal.RequestSnapshot();
        _world.Advance(seconds);
        _world.StopServer(kill: true);
        _world.StartServer();

        Assert.Equal(marks, _world.Rows<Brittle.Mark>().Count);
        Assert.Equal(snapshots, _world.Journal("").Snapshots().Count);
    }

    [Fact]
    public void The_next_instance_waits_for_the_last_write_of_the_one_that_has_faulted()
    {
        var ada = _world.Join("Ada", "still");
        _world.Advance(1);
        var faulty = _world.World("still");
        var call = ada.BeginCall(Brittle.Calls.Count(1));
        _world.AdvanceUntil(() => _world.Rows<Brittle.Mark>("still").Count == 1);
        var groups = faulty.Loop.Statistics.Groups;
        var outcome = default(CallOutcome);

        faulty.Requests.Call(Brittle.Calls.Smash(), done => outcome = done);
        _world.AdvanceUntil(() => faulty.HasFaulted);

        Assert.Equal(groups + 1, faulty.Loop.Statistics.Groups);
        Assert.Equal(RefusalCode.Overloaded, outcome.Code);
        call.Wait();
        Assert.Equal([new(1, 1)], _world.Rows<Brittle.Mark>("still"));
    }

    [Fact]
    public void A_world_that_another_process_has_taken_does_not_restart()
    {
        var (ada, taken) = (_world.Join("Ada"), _world.World(null));
        _world.Disk = (_, _) => throw new JournalStoreException("another node has it") { IsTaken = true };

        ada.BeginCall(Brittle.Calls.Count(1));
        _world.Advance(60);

        Assert.True(taken.HasFaulted);
        Assert.Same(taken, _world.World(null));
        // A connection that was being opened meanwhile must not linger.
        Assert.Equal(RefusalCode.Stopping, new RawClient(_world).ReceiveUntilClosed().Code);
    }

    private void Smash(EcdsaP256 key)
    {
        var client = RawClient.Join(_world, key, address: Shared);
        var call = Brittle.Calls.Smash();
        client.SendCall(1, call.Reducer, call.Arguments.ToArray());
        Assert.Equal(RefusalCode.Stopping, client.ReceiveUntilClosed().Code);
        AwaitRestart();
    }

    private void AwaitRestart() => _world.AdvanceUntil(() => _world.Server!.IsRunning(""), secondsMax: 1);

    private string RefusalOf(EcdsaP256 key, string address)
    {
        var client = new RawClient(_world, key, address: address);
        client.Send(Kind.Hello, new Hello { Ticket = client.Ticket() });
        var refusal = client.ReceiveUntilClosed();
        Assert.Equal(RefusalCode.Removed, refusal.Code);
        return refusal.Text;
    }
}
