using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

/// <summary>
/// Who judges a thing: players drawn by its id, so that its maker cannot choose them. Everybody who knows the same
/// players draws the same ones.
/// </summary>
internal static class Electorate
{
    public const int Max = 24;

    /// <summary>The electors of a creation, by rising id.</summary>
    /// <remarks>
    /// Priority sampling (Duffield, Lund and Thorup, 2007): weight raises the chance to be drawn, and only the weight
    /// beyond a sure seat gives more votes. So any group has about its share, however it spreads its weight over keys.
    /// </remarks>
    /// <param name="creation">What they judge.</param>
    /// <param name="players">All who are known, without the author.</param>
    /// <param name="weightOf">What each one's word weighs; 0: nothing.</param>
    public static ImmutableArray<Elector> Draw(
        ContentId creation,
        IEnumerable<PeerId> players,
        Func<PeerId, int> weightOf
    )
    {
        var drawn = players
            .Select(player => (Player: player, Weight: weightOf(player)))
            .Where(one => one.Weight > 0)
            .OrderBy(Place)
            .ThenBy(one => one.Player)
            .Take(Max + 1)
            .ToArray();
        // The place of the first one who is left out, in 1 / 2^32.
        var threshold = drawn.Length > Max ? Place(drawn[Max]) >> 32 : 1UL << 32;
        return
        [
            .. drawn
                .Take(Max)
                .OrderBy(one => one.Player)
                .Select(one => new Elector(
                    (Member)one.Player,
                    Math.Max(1, (uint)((threshold * (uint)one.Weight) >> 32))
                )),
        ];

        ulong Place((PeerId Player, int Weight) one) => Lot(creation, one.Player) / (uint)one.Weight;
    }

    /// <summary>As <see cref="IsFair"/>, if all weighed the same.</summary>
    public static bool IsFairByHeads(ImmutableArray<Elector> claimed, ImmutableArray<Elector> own) =>
        2 * claimed.Count(elector => own.Any(other => other.Member == elector.Member))
        >= Math.Max(claimed.Length, own.Length);

    /// <summary>
    /// Whether a proposal's electors roughly match the ones this client would have drawn. Not every client knows the
    /// same players, so half is enough, which still stops an author from supplying its own voters.
    /// </summary>
    public static bool IsFair(ImmutableArray<Elector> claimed, ImmutableArray<Elector> own, int percent = 50)
    {
        var known = own.ToDictionary(elector => elector.Member, elector => elector.Weight);
        long all = 0;
        long common = 0;
        foreach (var elector in claimed)
        {
            all += elector.Weight;
            if (known.TryGetValue(elector.Member, out var weight))
                common += Math.Min(weight, elector.Weight);
        }

        return 100 * common >= percent * all && 100 * common >= percent * own.Sum(elector => elector.Weight);
    }

    /// <summary>As a proposal has to list them: each once, by rising id, and each with some weight.</summary>
    public static bool IsWellFormed(ImmutableArray<Elector> electors)
    {
        for (var i = 0; i < electors.Length; i++)
        {
            if (electors[i].Weight is 0 or > int.MaxValue / Max)
                return false;
            if (i > 0 && ((PeerId)electors[i - 1].Member).CompareTo(electors[i].Member) >= 0)
                return false;
        }

        return electors.Length is > 0 and <= Max;
    }

    /// <summary>A player's number for a thing; the lowest ones are drawn.</summary>
    public static ulong Lot(ContentId creation, PeerId player)
    {
        Span<byte> bytes = stackalloc byte[ContentId.SizeBytes + 16];
        creation.Write(bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[ContentId.SizeBytes..], player.High);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[(ContentId.SizeBytes + 8)..], player.Low);
        Span<byte> hash = stackalloc byte[32];
        SHA256.HashData(bytes, hash);
        return BinaryPrimitives.ReadUInt64LittleEndian(hash);
    }
}
