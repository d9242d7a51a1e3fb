using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Egregore.Server;
using Egregore.Server.Pages;

namespace Egregore.EndToEnd.Tests;

/// <summary>What the last step of a game's build accepts and refuses.</summary>
[Trait("Suite", "Full")]
public sealed partial class BuildCheckTests
{
    [Theory]
    [InlineData(typeof(Football))]
    [InlineData(typeof(Labyrinth))]
    [InlineData(typeof(VoxelArena.VoxelArenaGame))]
    public async Task A_sample_passes(Type game)
    {
        Assert.Empty(new BrowserCheck(game).Problems);
        TrialStart.Define(Create);
        await TrialStart.OpenAsync(Create());

        Game Create() => (Game)Activator.CreateInstance(game)!;
    }

    [Fact]
    public void Only_calls_that_browsers_make_are_refused()
    {
        var check = new BrowserCheck(typeof(Careless));
        Assert.Equal(
            [
                "File.ReadAllText",
                "JsonArray.Add",
                "JsonSerializer.Deserialize",
                "Monitor.Wait",
                "RSA.Create",
                "Task.Run",
            ],
            check.Problems.Select(problem => problem.Split("It calls ")[1].Split(',')[0]).Order()
        );
        Assert.True(check.Reflects);
    }

    [Fact]
    public async Task A_module_that_cannot_start_is_refused()
    {
        var error = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => TrialStart.OpenAsync(new Careless()));
        Assert.Contains("Gravity is -1", error.Message, StringComparison.Ordinal);
    }

    internal sealed partial class Careless : Game
    {
        private static readonly int Speed = JsonSerializer.Deserialize<int>("8");

        public override IReadOnlyList<Module> Modules => [new Physics.PhysicsModule { Gravity = -1 }];

        [Reducer(Predicted = true)]
        private void Predict(ReducerContext ctx)
        {
            _ = Task.Run(() => File.ReadAllText("level.txt"));
            _ = new JsonArray { Speed, GetType().GetFields().Length };
            _ = RSA.Create();
            Monitor.Wait(this);
            if (!ctx.IsPrediction)
                Erase();
        }

        [Reducer]
        private string Decide(ReducerContext ctx) => JsonSerializer.Serialize(Name);

        [ServerOnly]
        private static void Erase() => File.Delete("level.txt");
    }
}
