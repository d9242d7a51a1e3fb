using System.Text.Json.Serialization;

namespace Egregore.Server.Core.Telemetry;

/// <summary>The timeline of one player's suspected offence.</summary>
/// <param name="Id">Increases with each incident since the server started.</param>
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
/// <param name="TimeMs">The time, on the server's clock.</param>
/// <param name="Type">The type of the step.</param>
/// <param name="Text">A description for people.</param>
public sealed record IncidentStep(long TimeMs, IncidentType Type, string Text);

/// <summary>What happens in an incident.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<IncidentType>))]
public enum IncidentType : byte
{
    /// <summary>A neighbour or the server has observed the offence.</summary>
    Seen = 0,

    /// <summary>The player's own signature proves it.</summary>
    Proved,

    /// <summary>The server shows everybody the player's true position.</summary>
    Corrected,

    /// <summary>The player has a penalty, and has lost reputation.</summary>
    Penalty,

    /// <summary>The player was removed from the game.</summary>
    Removed,

    /// <summary>A person has reported the player.</summary>
    Reported,

    /// <summary>The player has appealed, or the operator has decided the appeal.</summary>
    Appealed,
}
