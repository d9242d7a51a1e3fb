using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Tools.Scenarios.Sharing;

/// <summary>The metrics of several runs of <c>simulate content</c>. Times are milliseconds.</summary>
public sealed record SharingReport
{
    /// <summary>
    /// From sharing an asset until a peer has it in its library: the median over all assets and peers.
    /// </summary>
    public double ContentConsensusP50Ms { get; init; }

    /// <summary>The 99th percentile of the same time.</summary>
    public double ContentConsensusP99Ms { get; init; }

    /// <summary>From a write to the shared state until a peer has it: the median over all writes and peers.</summary>
    public double ContentStateP50Ms { get; init; }

    /// <summary>From a write until the last peer has it: the median over all writes.</summary>
    public double ContentStateAllP50Ms { get; init; }

    /// <summary>
    /// The number of assets in honest libraries that no honest player has shared, summed over all peers.
    /// </summary>
    public int ContentInvalidAccepted { get; init; }

    /// <summary>Honest assets that some honest follower of their kind still lacks at the end.</summary>
    public int ContentValidBlocked { get; init; }

    /// <summary>Searches for assets that the seeker's library had no room for.</summary>
    public int Seeks { get; init; }

    /// <summary>Of these, the ones that found it within ten seconds.</summary>
    public int Found { get; init; }

    /// <summary>From a search until the asset is in the library: the median.</summary>
    public double SeekP50Ms { get; init; }

    /// <summary>The 99th percentile of that time, over successful searches.</summary>
    public double SeekP99Ms { get; init; }

    /// <summary>The mean number of hops of a query or response.</summary>
    public double SeekLinks { get; init; }

    /// <summary>The mean bytes per second that a player sent during the searches and churn.</summary>
    public double BytesPerSecond { get; init; }

    /// <summary>The load of ordinary peers, specialists and super-peers.</summary>
    public IReadOnlyList<SharingRole> Roles { get; init; } = [];

    /// <summary>The total number of honest assets.</summary>
    public int Assets { get; init; }

    /// <summary>Proposals by malicious players, and certificates that they sent.</summary>
    public int Attacks { get; init; }

    /// <summary>Spearman's correlation of the contest's ranking with the true order; null without a contest.</summary>
    public double? ContestCorrelation { get; init; }

    /// <summary>Players whose winner is not the one that the established players' votes alone give.</summary>
    public int ContestWinnersChanged { get; init; }

    /// <summary>The number of runs.</summary>
    public int Runs { get; init; }

    /// <summary>Broken invariants of the mesh, at most 20.</summary>
    public IReadOnlyList<string> Failures { get; init; } = [];

    /// <summary>The command of the first run.</summary>
    public string Command { get; init; } = "";

    /// <summary>No invalid asset was accepted, no valid one blocked, and no invariant broken.</summary>
    [JsonIgnore]
    public bool Passed =>
        ContentInvalidAccepted == 0 && ContentValidBlocked == 0 && ContestWinnersChanged == 0 && Failures.Count == 0;

    /// <summary>One line of JSON.</summary>
    public string ToJsonLine() => JsonSerializer.Serialize(this, SharingReportJson.Default.SharingReport);

    /// <summary>Formats the report as readable text.</summary>
    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"""
            content, {Runs} runs, {Assets} assets, {Attacks} attacks
              in the library  median {ContentConsensusP50Ms} ms, p99 {ContentConsensusP99Ms} ms
              shared state    median {ContentStateP50Ms} ms, everywhere {ContentStateAllP50Ms} ms
              invalid assets accepted {ContentInvalidAccepted}, valid assets blocked {ContentValidBlocked}
              {Command}
            """
        )
        + (
            Seeks == 0
                ? ""
                : string.Create(
                    CultureInfo.InvariantCulture,
                    $"""

                      searches        {Found} of {Seeks} found it, median {SeekP50Ms} ms, p99 {SeekP99Ms} ms
                                      {SeekLinks} links a message; {BytesPerSecond} bytes a second sent by each player
                    """
                )
        )
        + (
            ContestCorrelation is { } correlation
                ? $"\n  contest         correlation {correlation:0.00}, winners changed {ContestWinnersChanged}"
                : ""
        )
        + string.Concat(
            Roles.Select(one =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"\n  {one.Role, -15} {one.Players} players; each accepted {one.Accepted} ({one.Foreign} of other "
                        + $"kinds), keeps {one.Kept} for others, and got {one.Queries} queries"
                )
            )
        )
        + string.Concat(Failures.Select(failure => "\n  FAILED " + failure));
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(SharingReport))]
internal sealed partial class SharingReportJson : JsonSerializerContext;
