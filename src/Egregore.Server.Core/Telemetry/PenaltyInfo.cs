using System.Text.Json.Serialization;
using Egregore.Server.Core.Immunity;

namespace Egregore.Server.Core.Telemetry;

/// <summary>A player's current penalty.</summary>
/// <param name="Penalty">The penalty and its reason; null: there is none.</param>
/// <param name="Minutes">The remaining duration.</param>
/// <param name="Appeal">The state of the appeal against it; null if there is none.</param>
public sealed record PenaltyInfo(string? Penalty, int Minutes, AppealState? Appeal);

/// <summary>An appeal that waits for the operator.</summary>
/// <param name="Peer">The player's id.</param>
/// <param name="Name">The player's name; empty: this node does not know it.</param>
/// <param name="Text">The player's own words.</param>
/// <param name="Penalty">The penalty and its reason.</param>
public sealed record AppealInfo(string Peer, string Name, string Text, string Penalty);

/// <summary>The state of an appeal.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<AppealState>))]
public enum AppealState : byte
{
    /// <summary>It waits for the operator.</summary>
    Open = 0,

    /// <summary>The penalty stays.</summary>
    Refused,

    /// <summary>The penalty has ended.</summary>
    Granted,
}
