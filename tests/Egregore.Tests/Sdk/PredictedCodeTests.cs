using System.Text.RegularExpressions;
using Egregore.Internal;
using Egregore.World;
using Egregore.World.Journal;
using Microsoft.CodeAnalysis;

namespace Egregore.Tests;

/// <summary>Which edits of a game make the server refuse the C# and native clients of the version before.</summary>
public sealed class PredictedCodeTests
{
    private const string Code = """
        public partial class G : Game
        {
            public enum Surface { Grass, Ice }
            [Table] public partial record Ball([Key] int Id, Spin Spin, Surface On, int Score);
            [Table] public partial record Kart([Key] int Id, [Controlled] PeerId Driver, int X);
            protected override Netcode Netcode => Netcode.Rollback;
            protected override IMotion Motion => new TopDown { Width = 40, Height = 40 };
            [Step] static Kart Drive(Kart kart, TopDownInput input) => kart with { X = kart.X + Tuning.Speed() };
            protected override void OnTick(ReducerContext ctx)
            {
                if (Balls.Find(11) is { Score: 0, On: Surface.Ice } ball)
                    Balls.Put(ball with { Spin = -ball.Spin });
                ctx.OnServer(Calls.Score());
            }
            [Reducer(Predicted = true)] void Honk(ReducerContext ctx) => throw ctx.Reject(@"two
                lines");
            [Reducer(Internal = true)] void Score(ReducerContext ctx) => Balls.Delete(12 + Tuning.Prize);
            protected override void OnJoin(ReducerContext ctx) => Balls.Delete(13);
            // More
        }
        public readonly record struct Spin(int Rate) { public static Spin operator -(Spin a) => new(14 - a.Rate); }
        static class Tuning
        {
            public const int Gear = 15, Prize = 16;
            public static int Speed() => Gear;
        }
        """;

    [Theory]
    [InlineData("kart.X +", "kart.X -", true, true)]
    [InlineData("Gear = 15", "Gear = 1", true, true)]
    [InlineData("two", "three", true, true)]
    [InlineData("Width = 40", "Width = 41", true, true)]
    [InlineData("Find(11)", "Find(1)", false, true)]
    [InlineData("new(14", "new(1", false, true)]
    [InlineData("Grass, Ice", "Ice, Grass", false, true)]
    [InlineData("Delete(12", "Delete(1", false, false)]
    [InlineData("Delete(13", "Delete(1", false, false)]
    [InlineData("Prize = 16", "Prize = 1", false, false)]
    [InlineData("// More", "[Table(Private = true)] partial record Note([Key] int Id, int X);", false, false)]
    [InlineData("// More", "} partial class G { [Reducer] void Wave(ReducerContext ctx) { }", false, false)]
    [InlineData(" => ", " /* why */\n=> ", false, false)]
    [InlineData("\n", "\r\n", false, false)]
    public void Only_predicted_code_counts(string before, string after, bool ifReplicated, bool ifRollback)
    {
        Assert.Contains(before, Code);
        var old = Hashes(GameCompilation.Of(Code));
        var edited = Hashes(GameCompilation.Of(Code.Replace(before, after)));
        Assert.Equal(
            (ifReplicated, ifRollback),
            (old.Replicated != edited.Replicated, old.Rollback != edited.Rollback)
        );
    }

    [Theory]
    [InlineData("Rollback", "Find(11)", "Find(1)", "the predicted code")]
    [InlineData("Rollback", "int X)", "int X, int Y = 0)", "the predicted code")]
    [InlineData("Replicated", "kart.X +", "kart.X -", "the predicted code")]
    [InlineData("Replicated", "int X)", "int X, int Y = 0)", null)]
    public void The_server_names_the_mismatch(string netcode, string before, string after, string? mismatch)
    {
        var code = Code.Replace("Rollback", netcode);
        Assert.Equal(mismatch, Layouts(code.Replace(before, after)).FindMismatch(Layouts(code).Bytes.Span));

        static GameLayouts Layouts(string code) => new(WorldDefinition.Of(GameCompilation.Load(code)));
    }

    [Fact]
    public void A_library_of_rules_counts_without_its_server_code()
    {
        const string Library = """
            [assembly: Egregore.Modules.Rules]
            public class Wind : GameSystem
            {
                public static int Force() => 11;
                protected override void OnJoin(ReducerContext ctx) => throw ctx.Reject("closed");
            }
            """;
        var old = With(Library, OptimizationLevel.Debug);
        Assert.NotEqual(old, With(Library.Replace("11", "1"), OptimizationLevel.Debug));
        Assert.Equal(old, With(Library.Replace("closed", "full"), OptimizationLevel.Release));

        static (string, string) With(string code, OptimizationLevel level)
        {
            var library = GameCompilation.Of(code, "wind");
            var image = GameCompilation.Emit(library.WithOptions(library.Options.WithOptimizationLevel(level)));
            return Hashes(GameCompilation.Of(Code).AddReferences(MetadataReference.CreateFromImage(image)));
        }
    }

    private static (string Replicated, string Rollback) Hashes(Compilation game)
    {
        var generated = GameCompilation.Driver().RunGenerators(game).GetRunResult().GeneratedTrees.Single();
        var call = Regex.Match(generated.ToString(), @"isRollback \? (\w+) : (\w+);");
        Assert.True(call.Success);
        return (call.Groups[2].Value, call.Groups[1].Value);
    }
}
