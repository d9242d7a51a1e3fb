using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// Declares a node dead at once if its machine refuses connections to it, since its process has ended then. Three
/// failed probes take seconds, and longer on a busy cluster. Probes still detect nodes that hang or are cut off.
/// </summary>
internal sealed partial class CrashDetector(
    IClusterMembershipService membership,
    ILocalSiloDetails here,
    ILogger<CrashDetector> log
)
{
    private const int PauseMs = 250;

    private int _isChecking;

    /// <summary>Checks all other nodes in the background, unless a check has just run. Thread-safe.</summary>
    public void Check()
    {
        if (Interlocked.Exchange(ref _isChecking, 1) == 0)
            _ = CheckAllAsync();
    }

    private async Task CheckAllAsync()
    {
        try
        {
            await Task.WhenAll(
                membership
                    .CurrentSnapshot.Members.Values.Where(member =>
                        member.Status == SiloStatus.Active && !member.SiloAddress.Equals(here.SiloAddress)
                    )
                    .Select(CheckAsync)
                    .Append(Task.Delay(PauseMs))
            );
        }
        // The database may be down as well. The next check, or the probes, will find the node.
#pragma warning disable CA1031
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogFailed(log, e.Message);
        }

        Volatile.Write(ref _isChecking, 0);
    }

    private async Task CheckAsync(ClusterMember node)
    {
        if (await RefusesAsync(node.SiloAddress) && await membership.TryKill(node.SiloAddress))
            LogEnded(log, node.Name);
    }

    private static async Task<bool> RefusesAsync(SiloAddress node)
    {
        using var limit = new CancellationTokenSource(ClusterNodes.CallMs);
        using var socket = new Socket(node.Endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(node.Endpoint, limit.Token);
            return false;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return e is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "node {Node} refuses connections, so it is declared dead")]
    private static partial void LogEnded(ILogger log, string node);

    [LoggerMessage(Level = LogLevel.Warning, Message = "a crashed node could not be declared dead: {Why}")]
    private static partial void LogFailed(ILogger log, string why);
}
