namespace Egregore.EndToEnd.Tests;

/// <summary>
/// One Debug build, from the packages, of a game with the constructs that developers have tripped over.
/// </summary>
public sealed class PackagedGame : IAsyncLifetime, IDisposable
{
    // It has no using directives: the package brings them, also the one for ImmutableArray.
    private const string Rules = """
        public sealed partial class MyGame : Game
        {
            public enum Mood { Calm, Angry, Cross = Angry }

            [Table]
            public partial record Tile(
                [Key] Cell Place, ImmutableArray<int> Colours, Mood Mood, double Best = double.PositiveInfinity);

            [Table] public partial record Note([Key] int Id, string Text);

            [Table] public partial record Trap([Key] int Id);

            [Table(Durable = false)] public partial record Bat([Key] int Id, [Smooth] Position At);

            [Event] public partial record BatWoke(int Id, long AtMs);

            [Reducer(EveryMs = 50)]
            private void Fly(ReducerContext ctx)
            {
                foreach (var bat in Bats.Rows)
                    Bats.Put(bat with { At = bat.At with { X = bat.At.X + 0.5 } });
            }

            [Reducer]
            private void Wake(ReducerContext ctx, int count)
            {
                for (var id = 0; id < count; id++)
                    Bats.Put(new(id, default));
                ctx.Emit(new BatWoke(count - 1, ctx.WorldTimeMs));
            }

            protected override void OnJoin(ReducerContext ctx)
            {
                if (Traps.Count > 0)
                    throw new InvalidOperationException("the trap has sprung");
            }

            [Reducer]
            private void Paint(ReducerContext ctx, int colour) => Tiles.Put(new(new Cell(1, 2), [colour], Mood.Angry));

            [Reducer] private void Wipe(ReducerContext ctx) => Tiles.Delete(new Cell(1, 2));

            [Reducer] private void Write(ReducerContext ctx, int id, string text) => Notes.Put(new(id, text));

            [Reducer] private void Arm(ReducerContext ctx) => Traps.Put(new(1));

            [Reducer] private void Then(ReducerContext ctx, int id) => Notes.Put(new(id, "then"));

            [Reducer] private void Stamp(ReducerContext ctx) => Notes.Put(new(DateTime.UtcNow.Year, ""));

            [Reducer(Predicted = true)]
            private void Slip(ReducerContext ctx, int id)
            {
                if (ctx.IsPrediction)
                    throw new InvalidOperationException("only the prediction slips");
            }
        }
        """;

    internal Maker Maker { get; } = new();

    /// <summary>What the build printed.</summary>
    public string Output { get; private set; } = "";

    public string Library => Path.Combine(Maker.Game, "bin/Debug/net11.0/MyGame.dll");

    public async Task InitializeAsync()
    {
        await Maker.NewGameAsync();
        await Maker.ChangeAsync("MyGame.cs", _ => Rules);
        await Maker.ChangeAsync("MyGame.csproj", text =>
            text.Replace(
                "<Nullable>",
                "<EgregoreTypes>new/folder/game.d.ts</EgregoreTypes><Nullable>",
                StringComparison.Ordinal
            )
        );
        // A clock in a reducer is an error by default. As a warning, it lets the other tests have their game.
        await File.WriteAllTextAsync(
            Path.Combine(Maker.Game, ".editorconfig"),
            "[*.cs]\ndotnet_diagnostic.EGGAME101.severity = warning\n"
        );
        using var build = Maker.Start("build");
        await build.EndsAsync();
        Output = build.Output;
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => Maker.Dispose();
}
