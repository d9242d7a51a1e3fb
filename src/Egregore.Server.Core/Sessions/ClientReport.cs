using Egregore.Protocol;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// What a client claims to have measured. Its connection's thread records it, and any thread reads it.
/// </summary>
internal sealed class ClientReport
{
    /// <summary>The round trip to the server, in milliseconds; 0 until the client has measured it.</summary>
    public int RttMs { get; private set; }

    /// <summary>
    /// See <see cref="Ping.ViewMs"/>. The client chooses it, so <c>RewindMs</c> has to bound its use.
    /// </summary>
    public int ViewDelayMs { get; private set; }

    /// <summary>The same for smoothed fields, so with the client's interpolation delay.</summary>
    public int RowDelayMs { get; private set; }

    /// <summary>What to take off <see cref="ViewDelayMs"/> for linked players.</summary>
    public SeenPlayer[] DrawnSooner { get; private set; } = [];

    /// <summary>Its links to other players, for the console.</summary>
    public MeshLink[] Links { get; private set; } = [];

    public void Record(in PingView ping)
    {
        // A probe reports no measurements, and must not change the session's lag compensation.
        if (ping.RttMs > 0)
            RttMs = ping.RttMs;
        if (ping.ViewMs == 0)
            return;
        ViewDelayMs = ping.ViewMs;
        RowDelayMs = ping.ViewMs + ping.DelayMs;
        var linked = new SeenPlayer[Math.Min(ping.Linked.Count, ProtocolLimits.SeenPlayersMax)];
        for (var i = 0; i < linked.Length; i++)
            linked[i] = ping.Linked[i];
        DrawnSooner = linked;
    }

    public void SetLinks(MeshLink[] links) => Links = links;
}
