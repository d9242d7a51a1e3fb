using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Tools.Scenarios.Immunity;

/// <summary>The metrics of several runs of <c>simulate immunity</c>.</summary>
/// <param name="Kinds">The honest players, whose cheat is <c>None</c>, and each kind of cheater.</param>
/// <param name="HonestHours">The simulated hours of all honest players together.</param>
/// <param name="Runs">The number of runs.</param>
/// <param name="Command">The command of the first run.</param>
public sealed record ImmunityReport(IReadOnlyList<PlayerFigures> Kinds, double HonestHours, int Runs, string Command)
{
    /// <summary>One line of JSON.</summary>
    public string ToJsonLine() => JsonSerializer.Serialize(this, ImmunityReportJson.Default.ImmunityReport);

    /// <summary>Formats the report as a table.</summary>
    public override string ToString() =>
        string.Join(
            '\n',
            [
                $"immunity, {Runs} runs, {HonestHours} hours of honest play",
                "cheat         players  direct  voted out  reported  flagged  proved  sanctioned"
                    + "  after ms  lost weight",
                .. Kinds.Select(kind =>
                    $"{kind.Cheat, -13} {kind.All, 7} {kind.Direct, 7:P0} {kind.VotedOut, 10} {kind.Reported, 9} "
                    + $"{kind.Flagged, 8} {kind.Proved, 7} {kind.Sanctioned, 11} {kind.SanctionedP50Ms, 9:0} "
                    + $"{kind.LostWeight, 12}"
                ),
                Command,
            ]
        );
}

/// <summary>The outcomes for one kind of player. The integers are player counts.</summary>
/// <param name="Cheat">The cheat that they used.</param>
/// <param name="All">How many there were.</param>
public sealed record PlayerFigures(string Cheat, int All)
{
    /// <summary>
    /// The share of the time in which honest neighbours drew them from their direct streams, from 10 s after the
    /// cheating began.
    /// </summary>
    public double Direct { get; init; }

    /// <summary>Players whom an honest player removed after a vote, while the server was down.</summary>
    public int VotedOut { get; init; }

    /// <summary>Players against whom an honest player sent the server a vote.</summary>
    public int Reported { get; init; }

    /// <summary>Players for whom the server opened an incident, or whose messages it refused.</summary>
    public int Flagged { get; init; }

    /// <summary>Players against whom the server has proof with their own signature.</summary>
    public int Proved { get; init; }

    /// <summary>Players that the server sanctioned.</summary>
    public int Sanctioned { get; init; }

    /// <summary>The median time from the start of the cheating until the sanction.</summary>
    public double? SanctionedP50Ms { get; init; }

    /// <summary>Players whose voting weight is lower at the end than at the start.</summary>
    public int LostWeight { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ImmunityReport))]
internal sealed partial class ImmunityReportJson : JsonSerializerContext;
