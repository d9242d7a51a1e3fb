using System.Text.Json.Serialization;
using Egregore.Judges;

namespace Egregore.Authority.Telemetry;

/// <summary>One player is said to have broken the rules: what happened, in order.</summary>
/// <param name="Id">Rises with each incident since the server began.</param>
/// <param name="Peer">The player's id.</param>
/// <param name="Name">The player's name.</param>
/// <param name="Steps">At most 40.</param>
/// <param name="HasEvidence">Whether <c>/api/incidents/ID/evidence</c> has signed states that prove it.</param>
public sealed record IncidentInfo(
    int Id,
    string Peer,
    string Name,
    IReadOnlyList<IncidentStep> Steps,
    bool HasEvidence
);

/// <summary>A step of an incident.</summary>
/// <param name="TimeMs">When, the server's clock.</param>
/// <param name="Type">What it was.</param>
/// <param name="Text">The same for people.</param>
public sealed record IncidentStep(long TimeMs, IncidentType Type, string Text);

/// <summary>What happens in an incident.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<IncidentType>))]
public enum IncidentType : byte
{
    /// <summary>A neighbour says that it has seen it, or the server has.</summary>
    Seen = 0,

    /// <summary>The player's own signature proves it.</summary>
    Proved,

    /// <summary>The server shows everybody the player's true position.</summary>
    Corrected,

    /// <summary>The player has to bear something, and its word weighs less.</summary>
    Penalty,

    /// <summary>The player had to leave.</summary>
    Removed,

    /// <summary>A person reports the player, and what came of it.</summary>
    Reported,

    /// <summary>The player objects to a penalty, and what came of it.</summary>
    Appealed,
}
