using System.Numerics;
using System.Runtime.InteropServices;

namespace Egregore.Kernels.Physics;

/// <summary>The output of <c>physics</c>, read in place.</summary>
public readonly ref struct PhysicsOutput
{
    /// <summary>The size of the largest output.</summary>
    public const int BytesMax =
        HeaderBytes + (56 * PhysicsTask.BodiesMax) + (4 * PhysicsTask.PairsMax) + (20 * PhysicsTask.ImpactsMax);

    private const int HeaderBytes = 32;

    private readonly ReadOnlySpan<PhysicsBodyResult> _bodies;
    private readonly ReadOnlySpan<ushort> _pairs;
    private readonly ReadOnlySpan<EncodedImpact> _impacts;

    private PhysicsOutput(Header header, ReadOnlySpan<byte> rest)
    {
        var reader = new LayoutReader(rest);
        _bodies = reader.Array<PhysicsBodyResult>((int)header.Bodies);
        _pairs = reader.Array<ushort>(2 * (int)header.Pairs);
        _impacts = reader.Array<EncodedImpact>((int)header.Impacts);
        (PairsFound, AllAtRest) = ((int)header.PairsFound, header.AtRest == 1);
    }

    public int BodyCount => _bodies.Length;

    /// <summary>The number of listed pairs.</summary>
    public int PairCount => _pairs.Length / 2;

    /// <summary>The number of pairs that touch, whether listed or not.</summary>
    public int PairsFound { get; }

    public int ImpactCount => _impacts.Length;

    /// <summary>Whether every body slept, or was slow after each step.</summary>
    public bool AllAtRest { get; }

    /// <summary>Checks the structure of untrusted bytes; <see cref="PhysicsInvariant"/> checks the numbers.</summary>
    /// <returns>Null, or what is wrong with the structure.</returns>
    public static string? Read(ReadOnlySpan<byte> bytes, out PhysicsOutput output)
    {
        output = default;
        if (!MemoryMarshal.TryRead<Header>(bytes, out var header) || header.Version != PhysicsTask.Version)
            return "The header's version is not 2";
        var (_, bodies, pairs, found, atRest, impacts, reserved) = header;
        if (bodies is 0 or > PhysicsTask.BodiesMax || pairs > PhysicsTask.PairsMax || impacts > PhysicsTask.ImpactsMax)
            return "A count is out of bounds";
        if (found < pairs || found > PhysicsTask.BodiesMax * PhysicsTask.BodiesMax / 2)
            return "The count of touching pairs is out of bounds";
        if (bytes.Length != HeaderBytes + (56 * bodies) + (4 * pairs) + (20 * impacts))
            return "The length contradicts the counts";
        if (atRest > 1 || reserved != 0)
            return "The header has an unknown flag";
        output = new PhysicsOutput(header, bytes[HeaderBytes..]);
        return null;
    }

    /// <summary>A body, by its index in the task.</summary>
    public PhysicsBodyResult Body(int index) => _bodies[index];

    public PhysicsImpact Impact(int index)
    {
        var (body, other, speed, normal) = _impacts[index];
        return new(body, other == ushort.MaxValue ? -1 : other, speed, normal);
    }

    /// <summary>Two bodies that touch, the lower index first. The pairs are in ascending order.</summary>
    public (int First, int Second) Pair(int index) => (_pairs[2 * index], _pairs[(2 * index) + 1]);

    private readonly record struct Header(
        uint Version,
        uint Bodies,
        uint Pairs,
        uint PairsFound,
        uint AtRest,
        uint Impacts,
        ulong Reserved
    );

    private readonly record struct EncodedImpact(ushort Body, ushort Other, float Speed, Vector3 Normal);
}
