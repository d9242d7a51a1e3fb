using System.Text.Json;

namespace Egregore.Tests;

/// <summary>An effect sends the engine's values to other services without custom serializer options.</summary>
public sealed class JsonTests
{
    private const string Id = "0000000000000001000000000000000a";

    [Fact]
    public void Players_and_positions_round_trip_in_the_format_that_pages_use()
    {
        const string Json =
            $$$"""{"winner":"{{{Id}}}","loser":null,"at":{"x":1.5,"y":2,"z":0},"wins":{"{{{Id}}}":3}}""";
        var ada = new PeerId(1, 10);
        var sent = new Result(ada, default, Position.At(1.5, 2), new() { [ada] = 3 });

        Assert.Equal(Json, JsonSerializer.Serialize(sent, JsonSerializerOptions.Web));
        var read = JsonSerializer.Deserialize<Result>(Json, JsonSerializerOptions.Web)!;
        Assert.Equal((sent.Winner, sent.Loser, sent.At, 3), (read.Winner, read.Loser, read.At, read.Wins[ada]));
        Assert.Equal(Rating.New, JsonSerializer.Deserialize<Rating>(JsonSerializer.Serialize(Rating.New)));
    }

    [Theory]
    [InlineData("\"ada\"")]
    [InlineData("7")]
    public void Any_other_value_is_not_a_valid_player_id(string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<PeerId>(json));

    private sealed record Result(PeerId Winner, PeerId Loser, Position At, Dictionary<PeerId, int> Wins);
}
