using System.Net.Sockets;

namespace Egregore.Tools.Bench.Load;

/// <summary>A client that keeps no rows and draws nothing, so that one core can run thousands.</summary>
/// <remarks>Once it is in a <see cref="LightCrowd"/>, only that thread may call it.</remarks>
internal abstract class LightClient(LightSocket socket) : IDisposable
{
    public LightSocket Socket => socket;

    /// <summary>The sockets whose data <see cref="Read"/> takes.</summary>
    public virtual SafeSocketHandle[] Handles => [socket.Handle];

    public virtual Traffic Traffic => new() { RecordsDown = socket.Received, RecordsUp = socket.Sent };

    /// <summary>Whether it is in the game, with all of its channels.</summary>
    public abstract bool IsReady { get; }

    /// <summary>When the server has last shown that it serves this client, such as by answering a call.</summary>
    public long ServedMs { get; protected set; }

    public long Answers { get; protected set; }

    /// <summary>The last reason for which the server has refused a message or ended the connection.</summary>
    public string? Refusal { get; protected set; }

    /// <summary>Handles what has arrived on one of its <see cref="Handles"/>.</summary>
    public virtual void Read(int handle, long nowMs)
    {
        socket.Poll();
        while (socket.TryRead(out var message))
            Receive(message, nowMs);
        socket.Flush();
    }

    public abstract void Frame(long nowMs);

    public virtual void Dispose() => socket.Dispose();

    protected abstract void Receive(ReadOnlySpan<byte> message, long nowMs);
}
