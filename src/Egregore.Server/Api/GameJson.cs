using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Egregore.Protocol;
using Egregore.Server.Pages;

namespace Egregore.Server.Api;

/// <summary>The types of a game's fields as JSON.</summary>
public static class GameJson
{
    /// <summary>Writes rows as the HTTP API does: players, enums and 64-bit numbers as strings.</summary>
    public static readonly JsonSerializerOptions Options = new(JsonSerializerOptions.Web)
    {
        IncludeFields = true,
        MaxDepth = 4 * VerifyLimits.Default.DepthMax,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Converters =
        {
            new Rows(),
            new JsonStringEnumConverter(),
            new AsText<PlayerRef>(player => new PeerId(player.High, player.Low).ToString()),
            // JSON parsers may keep only 53 bits of a number.
            new AsText<long>(number => number.ToString(CultureInfo.InvariantCulture), long.TryParse),
            new AsText<ulong>(number => number.ToString(CultureInfo.InvariantCulture), ulong.TryParse),
        },
    };

    private delegate bool Parser<T>(ReadOnlySpan<char> text, out T value);

    /// <summary>Writes the stored fields of a row, without its computed properties.</summary>
    private sealed class Rows : JsonConverter<object>
    {
        private readonly System.Runtime.CompilerServices.ConditionalWeakTable<Type, StructType> _types = [];

        public override bool CanConvert(Type typeToConvert) =>
            typeToConvert.GetInterface(typeof(IFlatTable<>).Name) is not null;

        public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
        {
            var type = _types.GetValue(value.GetType(), static type => new ApiTypes().OfRecord(type));
            JsonSerializer.Serialize(writer, JsonValues.ToPlain(type, value), options);
        }
    }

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
