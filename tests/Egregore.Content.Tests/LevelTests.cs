using System.Collections.Immutable;
using System.Text.Json;
using Egregore.Content.Maps.Levels;

namespace Egregore.Content.Tests;

public sealed class LevelTests
{
    private static readonly JsonSerializerOptions _s_json = new(JsonSerializerDefaults.Web);

    public static TheoryData<string> Problems => new(LevelProblem.CreateAll().Select(problem => problem.Name));

    /// <summary>Levels/*.json holds good and bad levels with what the benchmark's own code says of them.</summary>
    [Theory]
    [MemberData(nameof(Problems))]
    public void The_measures_agree_with_the_official_ones(string name)
    {
        var problem = Find(name);
        var file = Path.Combine(AppContext.BaseDirectory, "Levels", $"{name}.json");
        var official = JsonSerializer.Deserialize<Judgements>(File.ReadAllText(file), _s_json)!;
        foreach (var each in official.Levels)
        {
            var judged = problem.Judge(each.ToLevel());
            Assert.Equal((each.Quality >= 1, each.Controlability >= 1), (judged.IsGood, judged.MeetsControl));
        }
        var score = LevelScore.Of(problem, [.. official.Levels.Select(each => each.ToLevel())]);
        Assert.Equal(official.Diversity, score.Diversity, 1e-6);
    }

    [Theory]
    [MemberData(nameof(Problems))]
    public void Levels_are_good_and_different_and_as_asked(string name)
    {
        var problem = Find(name);
        ImmutableArray<Level> levels = [.. problem.Make(seed: 3, count: 20)];
        var score = LevelScore.Of(problem, levels);
        Assert.Equal(1, score.Quality);
        Assert.InRange(score.Control, 0.8, 1);
        Assert.InRange(score.Diversity, 0.8, 1);

        var again = Find(name).Make(seed: 3, count: 2);
        Assert.All(again.Zip(levels), pair => Assert.Equal(pair.First.Tiles.ToArray(), pair.Second.Tiles.ToArray()));
    }

    /// <summary>Sokoban has the fewest ways to play, so its levels are the first to repeat themselves.</summary>
    [Fact]
    public void A_hundred_levels_of_Sokoban_differ_and_have_exactly_the_crates_asked_for()
    {
        const byte Crate = 3;
        var problem = Find("sokoban");
        ImmutableArray<Level> levels = [.. problem.Make(seed: 1, count: 100)];
        var score = LevelScore.Of(problem, levels);
        Assert.Equal((1, 1), (score.Quality, score.Control));
        Assert.InRange(score.Diversity, 0.95, 1);
        Assert.All(levels, level => Assert.Equal(level.Control[0], level.Tiles.AsSpan().Count(Crate)));
    }

    private static LevelProblem Find(string name) => LevelProblem.CreateAll().Single(problem => problem.Name == name);

    private sealed record Judgements(double Diversity, Judgement[] Levels);

    private sealed record Judgement(double Quality, double Controlability, int[] Control, string[] Content)
    {
        public Level ToLevel() => new([.. Control], [.. string.Concat(Content).Select(tile => (byte)(tile - '0'))]);
    }
}
