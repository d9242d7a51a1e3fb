using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Egregore.EndToEnd.Tests;

/// <summary>A game with its own kernel, built only from the packages.</summary>
[Trait("Suite", "Full")]
public sealed class KernelTemplateTests
{
    private const string Rules = """
        using Egregore.Tasks;

        public sealed partial class MyGame : Game
        {
            [Reducer(Internal = true)]
            private void Start(ReducerContext ctx, int id, ushort steps)
            {
                byte[] cells = [.. Enumerable.Repeat((byte)9, 10_000)];
                ctx.Compute(Erosion.Of(100, cells, steps) with { DeadlineMs = 30_000 }, Calls.Done(id));
            }

            [Reducer]
            private void Done(ReducerContext ctx, int id, TaskResult<Erosion> result) =>
                ctx.Log.Info($"task {id} gave {result.Value.Cells.Span[0]}, from a helper: {result.IsFromHelper}");
        }
        """;

    private const string Test = """
        public class Tests
        {
            [Xunit.Fact]
            public void The_kernel_runs()
            {
                var world = new Egregore.Testing.TestWorld<MyGame>();
                world.Call(MyGame.Calls.Start(1, 1));
                world.Advance(seconds: 1);
                Xunit.Assert.Contains("task 1 gave 9", Xunit.Assert.Single(world.GameLog));
            }
        }
        """;

    [Fact]
    public async Task Its_task_runs_in_a_test_survives_a_kill_and_is_computed_by_a_helper()
    {
        using var maker = new Maker();
        await maker.NewGameAsync("Egregore.Helpers");
        await maker.RunAsync("new", "egregore-kernel", "-n", "Erosion", "-o", "MyGame");
        await maker.ChangeAsync("MyGame.cs", _ => Rules);
        await File.WriteAllTextAsync(Directory.GetFiles(Path.Combine(maker.Game, "tests"), "*.cs").Single(), Test);
        await File.WriteAllTextAsync(
            Path.Combine(maker.Game, "appsettings.json"),
            $$"""{ "Egregore": { "Url": "{{maker.Address}}" } }"""
        );
        await maker.RunAsync("test", "MyGame/tests", "-warnaserror");

        // A server that computes nothing itself keeps the task pending until it is killed.
        using (var first = maker.Start("run", "--no-build", "--", "--set", "Helpers:Coordinator:LocalRunsMax=0"))
        {
            await first.WaitForOutputAsync(maker.Address);
            await StartAsync(1);
        }

        using var server = maker.Start("run", "--no-build");
        await server.WaitForOutputAsync("task 1 gave 9, from a helper: False");
        using var lend = maker.Start("run", "--no-build", "--", "lend", maker.Address, "--json", "--busy", "100");
        await lend.WaitForOutputAsync("\"ready\"");
        await StartAsync(2);
        await server.WaitForOutputAsync("task 2 gave 9, from a helper: True");

        using var http = new HttpClient { BaseAddress = new Uri(maker.Address) };
        using var image = new PEReader(new MemoryStream(await http.GetByteArrayAsync("/_egregore/game/MyGame.dll")));
        var metadata = image.GetMetadataReader();
        Assert.DoesNotContain(
            "Egregore.Tasks",
            metadata.AssemblyReferences.Select(one => metadata.GetString(metadata.GetAssemblyReference(one).Name))
        );

        async Task StartAsync(int id)
        {
            using var call = maker.Start("run", "--no-build", "--", "call", "start", $"id={id}", "steps=20");
            await call.EndsAsync();
        }
    }
}
