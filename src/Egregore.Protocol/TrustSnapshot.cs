using System.Runtime.InteropServices;

namespace Egregore.Protocol;

public sealed partial record TrustSnapshot
{
    /// <summary>The maximum number of players in one snapshot.</summary>
    public const int PlayersMax = 2_048;

    private const int PeriodMs = 600_000;

    /// <summary>Whether the server would sign a new one. All nodes use the same ten-minute periods.</summary>
    public bool IsOld(long nowMs) => nowMs / PeriodMs != Time / PeriodMs;

    /// <summary>A player's weight, in multiples of a new player's. At least 1.</summary>
    public int WeightOf(PeerId player)
    {
        var at = Players.AsSpan().BinarySearch(player.High);
        return at >= 0 && at < Weights.Length ? Math.Max(1, (int)Weights[at]) : 1;
    }

    /// <summary>What <see cref="Signature"/> covers. A verifier checks that each player has one weight.</summary>
    public byte[] SigningBytes()
    {
        var (players, weights) = (Players.Length * sizeof(ulong), Weights.Length * sizeof(ushort));
        var domain = "egregore/trust/1"u8;
        var bytes = new byte[domain.Length + sizeof(long) + players + weights];
        domain.CopyTo(bytes);
        MemoryMarshal.Write(bytes.AsSpan(domain.Length), Time);
        MemoryMarshal.AsBytes(Players.AsSpan()).CopyTo(bytes.AsSpan(domain.Length + sizeof(long)));
        MemoryMarshal.AsBytes(Weights.AsSpan()).CopyTo(bytes.AsSpan(bytes.Length - weights));
        return bytes;
    }
}
