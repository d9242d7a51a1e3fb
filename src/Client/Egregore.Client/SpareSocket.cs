using System.Net.WebSockets;
using Egregore.Wire;

namespace Egregore.Client;

/// <summary>A socket to the next zone, opened before the player crosses into it. One thread.</summary>
/// <param name="next">The zone that the server has announced.</param>
/// <param name="opening">The handshake.</param>
/// <param name="openedMs">When that began.</param>
internal sealed class SpareSocket(Handoff next, Task<ClientWebSocket> opening, long openedMs)
{
    // The next zone waits five seconds for a hello.
    private const int KeptMs = 3_500;

    public bool IsOld(long nowMs) => nowMs - openedMs > KeptMs;

    /// <summary>The socket, if it leads there and its handshake has not failed; the caller then owns it.</summary>
    public Task<ClientWebSocket>? To(Handoff moved) =>
        moved.Path == next.Path && moved.Node == next.Node && !opening.IsFaulted && !opening.IsCanceled
            ? opening
            : null;

    /// <summary>Closes it, as soon as it is open.</summary>
    public async Task CloseAsync()
    {
        try
        {
            (await opening).Dispose();
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException or UriFormatException)
        {
            // It was never used.
        }
    }
}
