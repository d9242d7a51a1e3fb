using System.ComponentModel.Design;
using Egregore.Internal;
using Egregore.Tasks;
using Egregore.Tasks.Work;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests.Tasks;

/// <summary>A task that may contain hidden data reaches no player's machine.</summary>
public sealed class SecretTaskTests
{
    private TestWorld _world = new TestWorld<Vault>();

    private TestHelpers Helpers => _world.Service<TestHelpers>();

    [Theory]
    [InlineData("private", false)]
    [InlineData("owned", false)]
    [InlineData("ruled", false)]
    [InlineData("shared", false)]
    [InlineData("declared secret", false)]
    [InlineData("declared public", true)]
    [InlineData("public", true)]
    [InlineData("position", true)]
    public void A_helper_gets_a_task_only_if_its_reducer_has_used_nothing_hidden(string source, bool isSent)
    {
        var helper = Helpers.Add();
        Solve(source, results: 1);

        Assert.Equal(isSent ? 1 : 0, helper.Tasks);
        var report = JournalReplay.Run(WorldDefinition.Of(new Vault()), _world.Journal(""));
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
    }

    [Fact]
    public void Under_fog_of_war_a_position_is_hidden()
    {
        _world = new TestWorld(() => new Vault { HasFog = true });
        var helper = Helpers.Add();
        Solve("position", results: 1);
        Assert.Equal(0, helper.Tasks);
    }

    [Fact]
    public void A_task_that_is_made_from_a_secret_result_is_secret_and_the_next_call_is_not()
    {
        var helper = Helpers.Add();
        Solve("private", results: 2, again: true);
        Assert.Equal(0, helper.Tasks);

        Solve("public", results: 3);
        Assert.Equal(1, helper.Tasks);
    }

    [Fact]
    public void A_stored_task_is_still_secret_after_a_restart()
    {
        var helper = Helpers.Add();
        _world.Call(Vault.Calls.Solve("private", false));
        _world.AdvanceUntil(() => Helpers.ServerRuns == 1);
        _world.Restart();
        _world.AdvanceUntil(() => _world.Rows<Vault.Note>().Count == 1);
        Assert.Equal((2, 0), (Helpers.ServerRuns, helper.Tasks));
    }

    [Fact]
    public void If_the_server_cannot_run_a_secret_task_only_a_cloud_worker_gets_it()
    {
        Start(new WorkOptions { LocalRunsMax = 0 });
        var (peer, cloud) = (Helpers.Add(), Helpers.Add(isCloud: true));
        _world.Call(Vault.Calls.Solve("private", false));
        _world.Advance(seconds: 5);
        Assert.Equal((0, 1), (peer.Tasks, cloud.Tasks));
    }

    private void Start(WorkOptions options)
    {
        var services = new ServiceContainer();
        services.AddService(typeof(WorkOptions), options);
        _world = new TestWorld<Vault>(options: new() { Services = services });
    }

    private void Solve(string source, int results, bool again = false)
    {
        _world.Join($"Ada {results}").Call(Vault.Calls.Solve(source, again));
        _world.AdvanceUntil(() => _world.Rows<Vault.Note>().Count == results);
        Assert.All(_world.Rows<Vault.Note>(), note => Assert.True(note.IsFound));
    }
}

/// <summary>Starts a task after it has read one kind of data.</summary>
internal sealed partial class Vault : Game
{
    [Table]
    public partial record Note([Key(Auto = true)] int Id, bool IsFound);

    [Table(Private = true)]
    public partial record Board([Key] int Id);

    [Table]
    public partial record Hand([Key, Owner] PeerId Player);

    [Table]
    public partial record Plan([Key] int Id);

    [Table(Scope = Scope.Game)]
    public partial record Pouch([Key, Owner] PeerId Player);

    public bool HasFog { get; init; }

    protected override VisibilityRule? Visibility => HasFog ? (_, _, _, _) => false : null;

    [Visibility]
    private static bool Sees(PeerId viewer, Plan plan) => plan.Id > 0;

    [Reducer]
    private void Solve(ReducerContext ctx, string source, bool again)
    {
        var start = source switch
        {
            "private" or "declared public" => Boards.Count,
            "owned" => Hands.Contains(ctx.Sender) ? 1 : 0,
            "ruled" => Plans.Rows.Count,
            "shared" => Pouches.Contains(ctx.Sender) ? 1 : 0,
            "position" => ctx.Here.RawX,
            _ => Notes.Count,
        };
        bool? isSecret = source.StartsWith("declared", StringComparison.Ordinal) ? source == "declared secret" : null;
        ctx.Compute(GridPath.Find(Level.Grid, (start, 0), (127, 0)) with { IsSecret = isSecret }, Calls.Solved(again));
    }

    [Reducer]
    private void Solved(ReducerContext ctx, bool again, TaskResult<GridPath> result)
    {
        Notes.Insert(new(0, result.IsSuccess && result.Value.IsFound));
        if (again)
            ctx.Compute(GridPath.Find(Level.Grid, result.Value.Cells[1], (127, 0)), Calls.Solved(false));
    }
}
