namespace VoxelArena.Terrain;

/// <summary>
/// Integer value noise: hashed lattice points with smooth interpolation. Every host gets the same result.
/// </summary>
internal static class TerrainNoise
{
    /// <summary>Mixes two coordinates and a salt to 32 bits.</summary>
    public static uint Hash(int x, int z, uint salt)
    {
        var h = ((uint)x * 0x9E3779B1) ^ ((uint)z * 0x85EBCA77) ^ salt;
        h = (h ^ (h >> 15)) * 0x2C1B3C6D;
        h = (h ^ (h >> 12)) * 0x297A2D39;
        return h ^ (h >> 15);
    }

    /// <summary>Returns the noise at one position, 0 to 4,095.</summary>
    /// <param name="x">The X coordinate, in blocks.</param>
    /// <param name="z">The Z coordinate, in blocks.</param>
    /// <param name="shift">Lattice points are 2^shift blocks apart, at least 16.</param>
    /// <param name="salt">Selects an independent noise field.</param>
    public static int At(int x, int z, int shift, uint salt)
    {
        (var west, var north) = (x >> shift, z >> shift);
        var wz = Weight(z, shift);
        var a = Mix(Point(west, north, salt), Point(west, north + 1, salt), wz);
        var b = Mix(Point(west + 1, north, salt), Point(west + 1, north + 1, salt), wz);
        return Mix(a, b, Weight(x, shift)) >> 16;
    }

    /// <summary>
    /// Computes the noise for a chunk's 16 by 16 columns, row by row (x within z), reading the lattice only once.
    /// </summary>
    public static void Chunk(int chunkX, int chunkZ, int shift, uint salt, Span<int> values)
    {
        (var x0, var z0) = (chunkX << 4, chunkZ << 4);
        (var west, var north) = (x0 >> shift, z0 >> shift);
        var nw = Point(west, north, salt);
        var sw = Point(west, north + 1, salt);
        var ne = Point(west + 1, north, salt);
        var se = Point(west + 1, north + 1, salt);
        Span<int> weights = stackalloc int[16];
        for (var i = 0; i < 16; i++)
            weights[i] = Weight(x0 + i, shift);
        for (var z = 0; z < 16; z++)
        {
            var wz = Weight(z0 + z, shift);
            var a = Mix(nw, sw, wz) << 8;
            var slope = Mix(ne, se, wz) - (a >> 8);
            var row = values.Slice(z << 4, 16);
            for (var x = 0; x < 16; x++)
                row[x] = (a + (slope * weights[x])) >> 16;
        }
    }

    private static int Point(int x, int z, uint salt) => (int)(Hash(x, z, salt) >> 20);

    // The smoothstep weight of a position between two lattice points, 0 to 256.
    private static int Weight(int at, int shift)
    {
        var t = (at & ((1 << shift) - 1)) << 8 >> shift;
        return t * t * (768 - (2 * t)) >> 16;
    }

    // Interpolates with a weight of 0 to 256. The result has 8 more bits than the inputs: 12 become 20, and 20 become
    // 28.
    private static int Mix(int a, int b, int weight) => (a << 8) + ((b - a) * weight);
}
