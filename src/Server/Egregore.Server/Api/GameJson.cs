using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Egregore.Wire;

namespace Egregore.Server.Api;

/// <summary>The types of a game's fields as JSON.</summary>
public static class GameJson
{
    /// <summary>Writes rows as the HTTP API does: players, enums and 64-bit numbers as strings.</summary>
    public static readonly JsonSerializerOptions Options = new(JsonSerializerOptions.Web)
    {
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Converters =
        {
            new JsonStringEnumConverter(),
            new AsText<PlayerRef>(player => new PeerId(player.High, player.Low).ToString()),
            // JSON parsers may keep only 53 bits of a number.
            new AsText<long>(number => number.ToString(CultureInfo.InvariantCulture), long.TryParse),
            new AsText<ulong>(number => number.ToString(CultureInfo.InvariantCulture), ulong.TryParse),
        },
    };

    private delegate bool Parser<T>(ReadOnlySpan<char> text, out T value);

    private sealed class AsText<T>(Func<T, string?> write, Parser<T>? parse = null) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            parse is not null && parse(JsonElement.ParseValue(ref reader).ToString(), out var value)
                ? value
                : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue(write(value));
    }
}
