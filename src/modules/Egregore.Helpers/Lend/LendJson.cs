using System.Text.Json.Serialization;

namespace Egregore.Helpers.Lend;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LendMetricsLine))]
[JsonSerializable(typeof(LendTaskLine))]
internal sealed partial class LendJson : JsonSerializerContext;
