using System.Text.Json.Serialization;

namespace Egregore.Server.Api;

/// <summary>Asks for a challenge.</summary>
/// <param name="PublicKey">Raw P-256 point, 65 bytes, base64url (base64 is also accepted).</param>
public sealed record ChallengeRequest(string PublicKey);

/// <summary>A challenge to sign: ECDSA P-256 with SHA-256 over <c>egregore login 2\nHOST\n</c> and its bytes.</summary>
/// <param name="Challenge">Base64url. The bytes start with <c>egregore ticket 1\n</c>; sign nothing else.</param>
public sealed record ChallengeResponse(string Challenge);

/// <summary>Asks for a ticket.</summary>
/// <param name="PublicKey">As in the challenge's request.</param>
/// <param name="Challenge">The challenge, exactly as the server returned it.</param>
/// <param name="Signature">64 bytes r||s, base64url (base64 is also accepted).</param>
/// <param name="Host">The server's host name as the client signed it.</param>
public sealed record TicketRequest(string PublicKey, string Challenge, string Signature, string Host);

/// <summary>A ticket for one Hello.</summary>
/// <param name="Ticket">The ticket. Send it only in the first message on <c>/ws</c>.</param>
/// <param name="Expires">The server's clock, in milliseconds since the Unix epoch.</param>
/// <param name="Peer">The peer's id: 32 hexadecimal digits.</param>
public sealed record TicketResponse(string Ticket, long Expires, string Peer);

/// <summary>The result of a health check.</summary>
/// <param name="Status"><c>ok</c> or a description of the problem.</param>
public sealed record HealthResponse(string Status)
{
    /// <summary>What the operator should look into, although the server works; absent if there is nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }
}

/// <summary>A player's request to view or appeal against its penalty.</summary>
/// <param name="Ticket">From <c>/api/session/ticket</c>; works once.</param>
/// <param name="Appeal">Why the penalty is a mistake, 1 to 500 characters; null to only view the penalty.</param>
public sealed record PenaltyRequest(string? Ticket, string? Appeal = null);

/// <summary>The operator's answer to an appeal.</summary>
/// <param name="IsGranted">Whether the penalty ends.</param>
public sealed record AppealDecision([property: JsonRequired] bool IsGranted);
