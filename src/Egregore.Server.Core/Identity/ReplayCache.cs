using System.Runtime.InteropServices;

namespace Egregore.Server.Core.Identity;

/// <summary>
/// Remembers used nonces until they expire. When it is full, it refuses new ones, and never forgets a valid one.
/// Thread-safe.
/// </summary>
internal sealed class ReplayCache
{
    public const int Capacity = 65_536;

    private readonly Lock _lock = new();
    private readonly HashSet<UInt128> _used = [];
    private readonly Queue<(UInt128 Value, long ExpiresMs)> _order = new();

    public enum Result : byte
    {
        Fresh,
        Replayed,
        Full,
    }

    /// <summary>
    /// Marks a 16-byte value as used. All values must have the same lifetime, so that they expire in order.
    /// </summary>
    public Result TryUse(ReadOnlySpan<byte> value16, long expiresMs, long nowMs)
    {
        var value = MemoryMarshal.Read<UInt128>(value16);
        lock (_lock)
        {
            while (_order.TryPeek(out var oldest) && oldest.ExpiresMs < nowMs)
                _used.Remove(_order.Dequeue().Value);
            if (_used.Contains(value))
                return Result.Replayed;
            if (_used.Count >= Capacity)
                return Result.Full;
            _used.Add(value);
            _order.Enqueue((value, expiresMs));
            return Result.Fresh;
        }
    }
}
