namespace Egregore.Hosts.Server;

/// <summary>How friends find and reach each other. Every player can read these settings.</summary>
public sealed class HostsOptions
{
    internal const string Section = "Hosts";

    /// <summary>
    /// The public relays that introduce friends if the game has no server, each <c>wss://HOST[:PORT][/PATH]</c>.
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
}
