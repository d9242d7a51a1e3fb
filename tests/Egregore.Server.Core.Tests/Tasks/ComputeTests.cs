using System.ComponentModel.Design;
using Egregore.Effects;
using Egregore.Internal;
using Egregore.Tasks;
using Egregore.Tasks.Work;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests.Tasks;

/// <summary>A task starts after its commit, and its verified result arrives exactly once, through a reducer.</summary>
public sealed class ComputeTests
{
    // 63 and 62 diagonal steps, 63 and 64 straight ones, and two through the gap.
    private const string Cost = "cost 3040";

    private TestWorld _world = new TestWorld<Maze>();

    private TestHelpers Helpers => _world.Service<TestHelpers>();

    private IReadOnlyList<Maze.Note> Notes => _world.Rows<Maze.Note>();

    [Fact]
    public void The_result_arrives_with_its_sender_and_a_replay_repeats_it_without_the_kernel()
    {
        var ada = _world.Join("Ada");
        ada.Call(Maze.Calls.Route(7));
        _world.Advance(seconds: 0.2);

        Assert.Equal(new Maze.Note(1, 7, Cost, ada.Id, IsFromHelper: false), Assert.Single(Notes));
        Assert.Empty(_world.Log);
        AssertEndedAndReplays();
        Assert.Equal(1, Helpers.ServerRuns);
    }

    [Fact]
    public void A_transaction_that_is_rejected_or_cannot_be_stored_starts_nothing()
    {
        var ada = _world.Join("Ada");
        Assert.Throws<ReducerRejectedException>(() => ada.Call(Maze.Calls.Route(0)));
        _world.IsDiskFull = true;
        Assert.Throws<InvalidOperationException>(() => ada.Call(Maze.Calls.Route(1)));
        _world.IsDiskFull = false;
        _world.Advance(seconds: 5);
        Assert.Equal(0, Helpers.ServerRuns);
    }

    [Fact]
    public void A_player_cannot_forge_a_result()
    {
        var ada = _world.Join("Ada");
        var forged = ada.BeginCall(new ReducerCall("flooded", Maze.Calls.Flood().Arguments));
        _world.AdvanceUntil(() => forged.IsDone);
        Assert.Equal("no such reducer", forged.Error);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("den")]
    public void A_kill_at_any_moment_leaves_exactly_one_result(string? room)
    {
        for (var number = 1; number <= 40; number++)
        {
            _world.Call(Maze.Calls.Route(number, toX: 60), room);
            _world.Advance(number * 0.003);
            _world.Restart(downSeconds: 0.1);
            _world.Advance(seconds: 0.3);
            Assert.Equal(Enumerable.Range(1, number), _world.Rows<Maze.Note>(room).Select(note => note.Number));
        }

        Assert.True(Helpers.ServerRuns > 40, "No kill fell between a run and its result.");
    }

    [Fact]
    public void An_input_and_a_result_larger_than_a_row_survive_a_kill_and_a_renewal()
    {
        var silent = Helpers.Add(TestHelperKind.Silent);
        _world.Call(Maze.Calls.Flood());
        _world.AdvanceUntil(() => silent.Tasks == 1);
        _world.Restart(downSeconds: 90);
        _world.Advance(seconds: 2);

        Assert.Equal("cost 52", Assert.Single(Notes).Text);
        AssertEndedAndReplays();
    }

    [Fact]
    public void A_trusted_helper_does_most_of_the_work_and_is_paid()
    {
        var helper = Helpers.Add();
        for (var number = 1; number <= 60; number++)
        {
            _world.Call(Maze.Calls.Route(number));
            _world.AdvanceUntil(() => Notes.Count == number);
        }

        Assert.All(Notes, note => Assert.Equal((Cost, true), (note.Text, note.IsFromHelper)));
        Assert.InRange(Helpers.ServerRuns, 10, 25);
        Assert.True(helper.Credits > 0);
        AssertEndedAndReplays();
    }

    [Fact]
    public void A_task_fails_over_from_peers_to_a_cloud_worker_and_to_the_server()
    {
        TestHelper[] liars = [Helpers.Add(TestHelperKind.Lying), Helpers.Add(TestHelperKind.Lying)];
        var cloud = Helpers.Add(isCloud: true);
        _world.Call(Maze.Calls.Route(1));
        _world.Advance(seconds: 2);
        Assert.Equal([1, 1, 1], liars.Append(cloud).Select(helper => helper.Tasks));
        Assert.All(liars, liar => Assert.Equal(0, liar.Credits));

        Array.ForEach(liars, liar => liar.Leave());
        cloud.Kind = TestHelperKind.Silent;
        _world.Call(Maze.Calls.Route(2));
        _world.Advance(seconds: 2);
        Assert.Equal(2, cloud.Tasks);
        Assert.Equal([(Cost, true), (Cost, false)], Notes.Select(note => (note.Text, note.IsFromHelper)));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(127, true)]
    public void A_cheap_or_critical_task_runs_on_the_server_at_once(int toX, bool isCritical)
    {
        var helper = Helpers.Add();
        _world.Call(Maze.Calls.Route(1, toX, isCritical));
        _world.Advance(seconds: 0.12);
        Assert.Equal((1, 0), (Notes.Count, helper.Tasks));
    }

    [Fact]
    public void A_player_beyond_its_allowance_gets_an_error_and_others_do_not()
    {
        var services = new ServiceContainer();
        services.AddService(typeof(WorkOptions), new WorkOptions { PlayerFuelPerSecond = 100_000 });
        _world = new TestWorld<Maze>(options: new() { Services = services });
        var (mallory, ada) = (_world.Join("Mallory"), _world.Join("Ada"));

        mallory.Call(Maze.Calls.Route(1));
        mallory.Call(Maze.Calls.Route(2));
        ada.Call(Maze.Calls.Route(3));
        _world.Call(Maze.Calls.Route(4));
        _world.Advance(seconds: 150);
        mallory.Call(Maze.Calls.Route(5));
        _world.Advance(seconds: 1);

        Assert.Equal(
            [Cost, "the budget for tasks is used up", Cost, Cost, Cost],
            Notes.OrderBy(note => note.Number).Select(note => note.Text)
        );
        Assert.Contains("routed: its task has failed: the budget", Assert.Single(_world.GameLog));
        AssertEndedAndReplays();
    }

    [Fact]
    public void A_reducer_that_throws_is_reported_and_its_task_is_discarded()
    {
        _world.ExpectsExceptions = true;
        _world.Call(Maze.Calls.Route(-1));
        _world.Advance(seconds: 1);

        Assert.Empty(Notes);
        Assert.Contains(_world.Log, line => line.Contains("a bug", StringComparison.Ordinal));
        Assert.Contains("routed did not accept the result of its task", _world.Log.Last());
        AssertEndedAndReplays();
    }

    [Fact]
    public void A_game_runs_its_own_kernel_and_learns_why_a_task_has_failed()
    {
        foreach (var call in (ReducerCall[])[Maze.Calls.Heat(3), Maze.Calls.Heat(2), Maze.Calls.Miss()])
        {
            _world.Call(call);
            _world.Advance(seconds: 1);
        }

        Assert.Equal("20 60 20", Notes[0].Text);
        Assert.StartsWith("the kernel has refused the input", Notes[1].Text);
        Assert.Contains("has no kernel Nothing: add Nothing.kernel.ts", Notes[2].Text);
        var error = Assert.Throws<ReducerRejectedException>(() => _world.Call(Maze.Calls.Heat(1, cells: 1 << 20)));
        Assert.Equal("the task for heated takes 1048580 bytes; the limit is 1048576", error.Message);
        AssertEndedAndReplays();
    }

    [Fact]
    public void A_trusted_helper_cannot_lie_about_a_kernel_without_a_check()
    {
        var helper = Helpers.Add();
        for (var number = 1; number <= 43; number++)
        {
            helper.Kind = number <= 40 ? TestHelperKind.Honest : TestHelperKind.Lying;
            _world.Call(Maze.Calls.Guess());
            _world.AdvanceUntil(() => Notes.Count == number);
        }

        Assert.All(Notes, note => Assert.Equal("20 60 20", note.Text));
        Assert.True(helper.Tasks >= 43);
    }

    private void AssertEndedAndReplays()
    {
        Assert.Empty(Outbox.Calls(_world.World(null).Transactor.Db).Rows);
        var report = JournalReplay.Run(WorldDefinition.Of(new Maze()), _world.Journal(""));
        Assert.True(report is { IsEqual: true, Transactions: > 1 }, string.Join('\n', report.Mismatches));
    }
}
