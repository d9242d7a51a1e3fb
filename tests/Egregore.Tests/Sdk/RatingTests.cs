using System.Text.Json;
using Egregore.Protocol;

namespace Egregore.Tests;

public sealed partial class RatingTests
{
    /// <summary>Each line has teams, ranks, and what <c>rate</c> of npm openskill 5.0.1 returns for them.</summary>
    [Fact]
    public void Updates_agree_with_openskill()
    {
        var lines = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "openskill.jsonl"));
        Assert.Equal(40, lines.Length);
        foreach (var line in lines.Select(line => JsonSerializer.Deserialize<JsonElement[]>(line)!))
        {
            var actual = Rating.UpdateTeams(Teams(line[0]), line[1].Deserialize<int[]>());
            Assert.Equal(Teams(line[2]).SelectMany(team => team), actual.SelectMany(team => team), (one, other) =>
                Math.Abs(one.Mu - other.Mu) + Math.Abs(one.Sigma - other.Sigma) < 1e-10
            );
        }

        static Rating[][] Teams(JsonElement teams) =>
            [
                .. teams
                    .Deserialize<double[][][]>()!
                    .Select(team => team.Select(player => new Rating(player[0], player[1])).ToArray()),
            ];
    }

    [Fact]
    public void The_bits_of_an_update_never_change_and_default_is_a_new_player()
    {
        var after = Rating.Update([default, Rating.New, new Rating(31.5, 2)]);
        Assert.Equal(
            [new(28.58927354364679, 8.153896389929695), new(26.67102379192539, 7.936510754722084)],
            after[..2]
        );
    }

    [Fact]
    public void Extreme_ratings_stay_finite_and_bad_input_is_refused()
    {
        var after = Rating.Update([new Rating(-1e9, 1), new Rating(-2e9, 1), new Rating(1e9, 1)], [1, 3, 2]);
        Assert.All(after, rating => Assert.True(double.IsFinite(rating.Ordinal)));
        Assert.Throws<ArgumentException>(() => Rating.Update([Rating.New, new Rating(double.NaN, 1)]));
        Assert.Throws<ArgumentException>(() => Rating.Update([Rating.New, Rating.New], [1]));
        Assert.Throws<ArgumentException>(() =>
            Rating.UpdateTeams([
                [Rating.New],
                [],
            ])
        );
    }

    [Fact]
    public void A_rating_is_a_field_of_a_row()
    {
        var row = new Ladder.Profile(1, new Rating(27.25, 6.5));
        Assert.Equal(row, Read<Ladder.Profile>(row.ToArray()));

        static T? Read<T>(byte[] bytes)
            where T : class, IFlatTable<T> => T.TryRead(bytes, out var read) == VerifyError.None ? read : null;
    }

    internal sealed partial class Ladder : Game
    {
        [Table]
        public partial record Profile([Key] int Id, Rating Rating);
    }
}
