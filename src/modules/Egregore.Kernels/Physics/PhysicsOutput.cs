using System.Buffers.Binary;
using static Egregore.Kernels.Physics.PhysicsLayout;

namespace Egregore.Kernels.Physics;

/// <summary>An answer's bytes, read in place.</summary>
public readonly ref struct PhysicsOutput
{
    private readonly ReadOnlySpan<byte> _bytes;

    private PhysicsOutput(ReadOnlySpan<byte> bytes) => _bytes = bytes;

    /// <summary>Bytes of the largest answer.</summary>
    public static int BytesMax =>
        OutHeader + (BodiesMax * OutBody) + (PairsMax * PhysicsLayout.Pair) + (ImpactsMax * PhysicsLayout.Impact);

    /// <summary>Bodies, in the task's order.</summary>
    public int BodyCount => (int)Int(_bytes[4..]);

    /// <summary>Pairs listed.</summary>
    public int PairCount => (int)Int(_bytes[8..]);

    /// <summary>Pairs that touch, listed or not.</summary>
    public int PairsFound => (int)Int(_bytes[12..]);

    /// <summary>Impacts listed.</summary>
    public int ImpactCount => (int)Int(_bytes[20..]);

    /// <summary>Every body slept, or was slow after each step.</summary>
    public bool AllAtRest => Int(_bytes[16..]) == 1;

    /// <summary>
    /// Reads an answer. The form is checked, not the numbers: that is what <see cref="PhysicsInvariant"/> is for.
    /// </summary>
    /// <returns>Null, or what is wrong with the form.</returns>
    public static string? Read(ReadOnlySpan<byte> bytes, out PhysicsOutput output)
    {
        output = default;
        if (bytes.Length < OutHeader || Int(bytes) != PhysicsLayout.Version)
            return "The header is not one of version 1";
        var bodies = Int(bytes[4..]);
        var pairs = Int(bytes[8..]);
        var impacts = Int(bytes[20..]);
        if (
            bodies is 0 or > BodiesMax
            || pairs > PairsMax
            || impacts > ImpactsMax
            || Int(bytes[12..]) < pairs
            || Int(bytes[12..]) > BodiesMax * BodiesMax / 2
        )
        {
            return "A count is out of bounds";
        }

        if (
            bytes.Length
            != OutHeader + (bodies * OutBody) + (pairs * PhysicsLayout.Pair) + (impacts * PhysicsLayout.Impact)
        )
        {
            return "The length is not what the counts say";
        }

        if (Int(bytes[16..]) > 1 || bytes[24..OutHeader].ContainsAnyExcept((byte)0))
            return "A header's flag is not known";
        output = new PhysicsOutput(bytes);
        return null;
    }

    /// <summary>A body.</summary>
    public PhysicsBodyResult Body(int index)
    {
        var body = _bytes.Slice(OutHeader + (index * OutBody), OutBody);
        return new PhysicsBodyResult(
            Vector(body),
            Rotation(body[12..]),
            Vector(body[28..]),
            Vector(body[40..]),
            (PhysicsBodyState)Int(body[52..])
        );
    }

    /// <summary>An impact.</summary>
    public PhysicsImpact Impact(int index)
    {
        var impact = _bytes[^((ImpactCount - index) * PhysicsLayout.Impact)..];
        int other = BinaryPrimitives.ReadUInt16LittleEndian(impact[2..]);
        return new PhysicsImpact(
            BinaryPrimitives.ReadUInt16LittleEndian(impact),
            other == ushort.MaxValue ? -1 : other,
            Float(impact[4..]),
            Vector(impact[8..])
        );
    }

    /// <summary>Two bodies that touch, the lower index first; pairs are in ascending order.</summary>
    public (int First, int Second) Pair(int index)
    {
        var pair = _bytes.Slice(OutHeader + (BodyCount * OutBody) + (index * PhysicsLayout.Pair), PhysicsLayout.Pair);
        return (BinaryPrimitives.ReadUInt16LittleEndian(pair), BinaryPrimitives.ReadUInt16LittleEndian(pair[2..]));
    }
}
