using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Protocol;

/// <summary>Converts a <see cref="PeerId"/> to and from JSON. It is public for generated serializers.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PeerIdJsonConverter : JsonConverter<PeerId>
{
    /// <inheritdoc/>
    public override PeerId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString() is not { } text ? default
        : PeerId.TryParse(text, out var id) ? id
        : throw new JsonException($"A PeerId is a string of {PeerId.TextLength} hexadecimal digits.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, PeerId value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.IsNone ? null : value.ToString());

    /// <inheritdoc/>
    public override PeerId ReadAsPropertyName(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) => Read(ref reader, typeToConvert, options);

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, PeerId value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value.ToString());
}
