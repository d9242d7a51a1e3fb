using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.SharedState;

/// <summary>
/// One client's broadcasts, and its replica of the map that all players share. Any player can send anything and write
/// any key, so validate what you read. A native client gets it from <c>ClientCore.Modules.Find("shared-state")</c>.
/// </summary>
public sealed class SharedStateClient : ClientModule
{
    /// <summary>The longest broadcast, in bytes of UTF-8.</summary>
    public const int BroadcastBytesMax = 1_024;

    /// <summary>The most keys of the map, including removed ones.</summary>
    public const int KeysMax = 4_096;

    /// <summary>The longest key, in bytes of UTF-8.</summary>
    public const int KeyBytesMax = 256;

    /// <summary>The longest value, in bytes of UTF-8.</summary>
    public const int ValueBytesMax = 4_096;

    /// <summary>Broadcasts and writes together. It is half of what the mesh allows all modules of a player.</summary>
    private const int PerSecond = 10;

    /// <summary>How far a peer's estimate of the server's clock may be ahead of this client's.</summary>
    private const int ClockSkewMsMax = 60_000;

    private readonly AntiEntropy _antiEntropy;
    private TokenBucket _published = new(PerSecond, 2 * PerSecond, 0);

    // The estimate of the server's clock can be set back, so timers and rate limits use the time that has passed.
    private long _elapsedMs;
    private long _tickedAtMs;

    /// <summary>Creates an empty replica.</summary>
    public SharedStateClient()
    {
        Map = new SharedMap(OnChanged);
        _antiEntropy = new AntiEntropy(Map, Merge);
    }

    /// <summary>Raised with another player's id and broadcast.</summary>
    public event Action<PeerId, string>? BroadcastReceived;

    /// <summary>Raised with a key when any player has changed it. <see cref="Get"/> reads its value.</summary>
    public event Action<string>? Changed;

    /// <summary>A hash of the map, which is equal for replicas that have converged.</summary>
    public ulong Digest => Map.Digest;

    internal SharedMap Map { get; }

    /// <summary>Sends a text to all other players.</summary>
    /// <returns>False if it is empty or too long, the rate limit is reached, or there is no mesh.</returns>
    public bool Broadcast(string text) => IsBroadcast(text) && Publish(new SharedMessage { Broadcast = text });

    /// <summary>The value of a key, or null.</summary>
    public string? Get(string key) => Map.Find(key) is { IsRemoved: false } entry ? entry.Value : null;

    /// <summary>Sets a key, or removes it with null. The last write wins.</summary>
    /// <returns>
    /// False if the key is empty, a text is too long or not valid Unicode, the map is full, there is nothing to remove,
    /// the rate limit is reached, or there is no mesh.
    /// </returns>
    public bool Set(string key, string? value) =>
        Map.NextWrite(key, value, Context.NowMs) is { } entry
        && Publish(new SharedMessage { Entry = entry })
        && Map.Store(entry);

    /// <inheritdoc/>
    public override void Tick()
    {
        _elapsedMs += Math.Clamp(Context.NowMs - _tickedAtMs, 0, ClockSkewMsMax);
        _tickedAtMs = Context.NowMs;
        _antiEntropy.Tick(Context, _elapsedMs);
    }

    /// <inheritdoc/>
    public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect)
    {
        if (isDirect)
        {
            _antiEntropy.Receive(Context, from, message, _elapsedMs);
            return false;
        }

        if (SharedMessage.TryRead(message, out var read) != VerifyError.None)
            return false;
        switch (read)
        {
            case { Entry: { } entry, Broadcast: "", Sender: "" } when SharedMap.IsValid(entry):
                Merge(entry);
                return true;
            case { Entry: null, Broadcast: var text, Sender: "" } when IsBroadcast(text):
                BroadcastReceived?.Invoke(from, text);
                Context.Emit((read with { Sender = from.ToString() }).ToArray());
                return true;
            default:
                return false;
        }
    }

    /// <summary>Broadcasts or writes for the page. Returns one byte: 1 if that succeeded, and otherwise 0.</summary>
    public override byte[] HandleRequest(ReadOnlySpan<byte> request)
    {
        var isDone =
            SharedMessage.TryRead(request, out var read) == VerifyError.None
            && (
                read!.Entry is { } entry
                    ? Set(entry.Key, entry.IsRemoved ? null : entry.Value)
                    : Broadcast(read.Broadcast)
            );
        return [isDone ? (byte)1 : (byte)0];
    }

    private static bool IsBroadcast(string text) => text.Length > 0 && SharedMap.Fits(text, BroadcastBytesMax);

    private bool Publish(SharedMessage message) =>
        _published.TryTake(1, _elapsedMs) && Context.Publish(message.ToArray());

    /// <summary>An entry from the far future would win against all honest writes, so it waits for its time.</summary>
    private bool Merge(SharedEntry entry) => entry.Time <= Context.NowMs + ClockSkewMsMax && Map.Store(entry);

    private void OnChanged(string key)
    {
        Changed?.Invoke(key);
        var entry = Map.Find(key) ?? new SharedEntry { Key = key, IsRemoved = true };
        Context.Emit(new SharedMessage { Entry = entry }.ToArray());
    }
}
