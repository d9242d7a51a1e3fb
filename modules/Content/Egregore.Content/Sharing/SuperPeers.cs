namespace Egregore.Content.Sharing;

/// <summary>
/// A super-peer stores several shares of the hash table, and announces their number as its breadth. Its region of keys
/// is that many times wider, and lookups prefer it.
/// </summary>
internal static class SuperPeers
{
    public const int BreadthMax = 16;

    /// <summary>Reads a peer's untrusted claim.</summary>
    public static int Read(byte breadth) => Math.Clamp((int)breadth, 1, BreadthMax);

    /// <summary>
    /// The breadth that a lookup assumes of a peer. Any peer can claim to be a super-peer to attract queries and drop
    /// them, so the claim counts only in the first of every three rounds.
    /// </summary>
    public static int BreadthIn(int round, int claimed) => round % 3 == 1 ? claimed : 1;
}
