using System.ComponentModel.DataAnnotations;
using Egregore.Server.Core;

namespace Egregore.Hosts.Server;

/// <summary>How friends find and reach each other. Every player can read these settings.</summary>
public sealed class HostsOptions : IValidatableObject
{
    internal const string Section = "Hosts";

    /// <summary>
    /// The MQTT brokers that introduce friends if the game has no server, each <c>wss://HOST[:PORT][/PATH]</c>.
    /// </summary>
    public IReadOnlyList<string> Relays { get; set; } = [];

    /// <summary>
    /// The STUN and TURN servers for links among friends, each <c>stun:HOST[:PORT]</c> or <c>turn:HOST[:PORT]</c>.
    /// </summary>
    public IReadOnlyList<string> IceServers { get; set; } = [];

    /// <summary>The user name for these TURN servers.</summary>
    public string TurnUsername { get; set; } = "";

    /// <summary>The password for these TURN servers.</summary>
    public string TurnPassword { get; set; } = "";

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        foreach (var relay in Relays.Where(relay => !IsRelay(relay)))
        {
            yield return new(
                $"Relays contains '{relay}'; it must be an MQTT broker's WebSocket, such as wss://relay.example/mqtt",
                [nameof(Relays)]
            );
        }

        foreach (var server in IceServers)
        {
            var problem =
                IceAddress.Problem(server, hasTurnLogin: true) is not null
                    ? "an address must be stun:HOST[:PORT] or turn:HOST[:PORT]"
                : IceAddress.Problem(server, TurnUsername.Length > 0 && TurnPassword.Length > 0) is not null
                    ? "a TURN server needs Hosts:TurnUsername and Hosts:TurnPassword"
                : null;
            if (problem is not null)
                yield return new($"IceServers contains '{server}'; {problem}", [nameof(IceServers)]);
        }
    }

    private static bool IsRelay(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var uri) && uri.Scheme is "wss" or "ws";
}
