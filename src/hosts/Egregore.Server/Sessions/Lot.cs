using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Egregore.Server.Sessions;

/// <summary>Lots that no player can foresee. They are fetched from the system many at a time. Any thread.</summary>
internal static class Lot
{
    [ThreadStatic]
    private static uint[]? _lots;

    [ThreadStatic]
    private static int _left;

    /// <summary>A number from 0 to just below <paramref name="count"/>.</summary>
    public static int Next(int count) => (int)((NextUInt32() * (ulong)count) >> 32);

    public static ulong NextUInt64() => ((ulong)NextUInt32() << 32) | NextUInt32();

    private static uint NextUInt32()
    {
        _lots ??= new uint[256];
        if (_left == 0)
        {
            RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(_lots.AsSpan()));
            _left = _lots.Length;
        }

        return _lots[--_left];
    }
}
