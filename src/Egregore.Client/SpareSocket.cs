using System.Net.WebSockets;
using Egregore.Protocol;

namespace Egregore.Client;

/// <summary>A socket to the next zone, opened before the player crosses into it. Not thread-safe.</summary>
/// <param name="next">The zone that the server has announced.</param>
/// <param name="opening">The handshake.</param>
/// <param name="openedMs">The time at which the handshake began.</param>
internal sealed class SpareSocket(Handoff next, Task<WebSocket> opening, long openedMs)
{
    // The next zone waits five seconds for a hello.
    private const int LifetimeMs = 3_500;

    public bool IsExpired(long nowMs) => nowMs - openedMs > LifetimeMs;

    /// <summary>
    /// Returns the socket if it leads to that zone and its handshake has not failed. The caller then owns it.
    /// </summary>
    public Task<WebSocket>? TryClaim(Handoff moved) =>
        moved.Path == next.Path && moved.Node == next.Node && !opening.IsFaulted && !opening.IsCanceled
            ? opening
            : null;

    /// <summary>Closes the socket as soon as it has opened.</summary>
    public async Task CloseAsync()
    {
        try
        {
            (await opening).Dispose();
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException or UriFormatException)
        {
            // The socket was never used, so errors do not matter.
        }
    }
}
