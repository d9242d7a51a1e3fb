using System.Numerics;
using Egregore.Kernels.Rays;

namespace Egregore.Kernels.Tests;

/// <summary>Generates random tasks for each kernel. Size 0 is small, and size 3 is typical of a game.</summary>
internal static class Scenes
{
    public static KernelTask GridPath(Random random, int size)
    {
        (var width, var depth) = (random.Next(4, 12 << size) + size * 40, random.Next(4, 12 << size) + size * 40);
        var weights = Weights(random, width * depth, random.Next(0, 45));
        var heights = new byte[weights.Length];
        var relief = random.Next(0, 4);
        for (var i = 0; i < heights.Length; i++)
            heights[i] = (byte)random.Next(0, relief + 1);
        var rules = new GridPathRules(width, depth)
        {
            ClimbMax = (byte)random.Next(0, 3),
            DropMax = (byte)random.Next(0, 4),
            Diagonal = random.Next(2) == 0,
            ClusterShift = (byte)(random.Next(3) == 0 ? random.Next(3, 7) : 0),
        };
        var ends = new (int From, int Goal)[random.Next(1, 4)];
        foreach (ref var end in ends.AsSpan())
        {
            end = (random.Next(weights.Length), random.Next(weights.Length));
            if (random.Next(8) != 0)
                weights[end.From] = weights[end.Goal] = 1;
        }
        return new KernelTask(GridPathInput.EncodeGrid(rules, weights, heights), GridPathInput.EncodeEnds(ends));
    }

    /// <summary>One path over level ground.</summary>
    public static KernelTask GridPath(GridPathRules rules, byte[] weights, int from, int goal) =>
        new(GridPathInput.EncodeGrid(rules, weights, []), GridPathInput.EncodeEnds([(from, goal)]));

    public static KernelTask FlowField(Random random, int size)
    {
        (var width, var depth) = (random.Next(3, 12 << size) + size * 40, random.Next(3, 12 << size) + size * 40);
        var weights = Weights(random, width * depth, random.Next(0, 45));
        var goals = new int[random.Next(0, 4)];
        for (var i = 0; i < goals.Length; i++)
            goals[i] = random.Next(weights.Length);
        var agents = new Vector2[random.Next(0, 100 << size)];
        for (var i = 0; i < agents.Length; i++)
            agents[i] = new(random.NextSingle() * (width - 0.01f), random.NextSingle() * (depth - 0.01f));
        var input = FlowFieldInput.Encode(width, depth, weights, goals, agents);
        return new KernelTask(input);
    }

    public static KernelTask NpcDecide(Random random, int size)
    {
        var considerations = new DecideConsideration[random.Next(1, 12 << size)];
        var facts = random.Next(1, 12);
        for (var i = 0; i < considerations.Length; i++)
        {
            var low = random.NextSingle();
            considerations[i] = new DecideConsideration(
                random.Next(facts),
                low,
                low + 0.01f + random.NextSingle(),
                Bend(),
                Bend(),
                Bend(),
                Bend()
            );
        }
        var actions = new DecideAction[random.Next(1, 5 + 6 * size)];
        for (var i = 0; i < actions.Length; i++)
        {
            var first = random.Next(considerations.Length);
            actions[i] = new DecideAction(
                (ushort)first,
                (ushort)random.Next(0, Math.Min(6, considerations.Length - first) + 1),
                random.Next(10) == 0 ? 0 : random.NextSingle() * 2
            );
        }
        var values = new float[facts * random.Next(0, 20 << (2 * size))];
        for (var i = 0; i < values.Length; i++)
            values[i] = random.NextSingle() * 2;
        var input = NpcDecideInput.Encode(actions, considerations, facts, values);
        return new KernelTask(input);

        float Bend() => random.NextSingle() * 3 - 1;
    }

    public static KernelTask Terrain(Random random, int size) =>
        new(TerrainChunk.Encode(Enumerable.Range(0, random.Next(1, 2 + size * size)).Select(_ => Chunk(random, size))));

    public static TerrainChunk Chunk(Random random, int size)
    {
        var shape = new TerrainShape
        {
            Water = (byte)random.Next(0, 30),
            Roof = (byte)random.Next(1, 6),
            SoilDepth = (byte)random.Next(1, 5),
            Base = random.Next(0, 64 << 8),
        };
        var chunk = new TerrainChunk(shape);
        for (var i = random.Next(0, 3 + size); i > 0; i--)
        {
            var shift = random.Next(2, 8);
            var octave = new TerrainOctave(
                (byte)shift,
                (byte)random.Next(1 << shift),
                (byte)random.Next(1 << shift),
                random.Next(-20 << 8, 20 << 8)
            );
            for (var j = 0; j < octave.Values.Length; j++)
                octave.Values[j] = (ushort)random.Next(4096);
            chunk.Octaves.Add(octave);
        }
        for (var i = random.Next(size == 0 ? 0 : 1, 2 + size); i > 0; i--)
        {
            var shift = random.Next(2, 6);
            var vein = new TerrainVein(
                (byte)shift,
                (byte)random.Next(1 << shift),
                (byte)random.Next(1 << shift),
                (byte)random.Next(1 << shift),
                (byte)random.Next(0, 12),
                (byte)random.Next(1, 20),
                (byte)random.Next(64),
                (byte)random.Next(100, 180)
            );
            random.NextBytes(vein.Values);
            chunk.Veins.Add(vein);
        }
        return chunk;
    }

    public static KernelTask Fluid(Random random, int size)
    {
        (var x, var y, var z) = Box(random, size, 40);
        var cells = new byte[x * y * z];
        var solid = random.Next(0, 40);
        for (var i = 0; i < cells.Length; i++)
        {
            cells[i] =
                random.Next(100) < solid ? FluidInput.Solid
                : random.Next(3) == 0 ? (byte)random.Next(FluidInput.Full + 1)
                : (byte)0;
        }

        var input = FluidInput.Encode((x, y, z), random.Next(0, 5), cells);
        return new KernelTask(input);
    }

    public static KernelTask LineOfSight(Random random, int size)
    {
        (var x, var y, var z) = Box(random, size, 60);
        var walls = new byte[((x * y * z) + 7) >> 3];
        var density = random.Next(0, 5);
        for (var i = 0; i < x * y * z; i++)
        {
            if (random.Next(20) < density)
                walls[i >> 3] |= (byte)(1 << (i & 7));
        }
        var paired = random.Next(2) == 0;
        var viewers = Points(random.Next(0, 20 << size));
        var targets = Points(paired ? viewers.Length : random.Next(0, 20 << size));
        var input = SightInput.Encode((x, y, z), paired, viewers, targets, walls);
        return new KernelTask(input);

        SightPoint[] Points(int count)
        {
            var points = new SightPoint[count];
            // Some points lie on cell borders or in line with others, which causes ties.
            var grain = random.Next(3) switch
            {
                0 => 1,
                1 => 128,
                _ => 256,
            };
            for (var i = 0; i < count; i++)
                points[i] = new SightPoint(At(x), At(y), At(z), (ushort)random.Next(0, 65536));
            return points;

            ushort At(int side) => (ushort)(random.Next(0, (side << 8) / grain) * grain);
        }
    }

    public static KernelTask Light(Random random, int size)
    {
        (var x, var y, var z) = Box(random, size, 48);
        var materials = new byte[256];
        for (var i = 1; i < 8; i++)
            materials[i] = (byte)random.Next(64);
        var cells = Blocks(random, x * y * z);
        var input = LightInput.Encode((x, y, z), random.Next(1, 16), materials, cells);
        return new KernelTask(input);
    }

    public static KernelTask Mesh(Random random, int size)
    {
        (var x, var y, var z) = Box(random, size, 40);
        var materials = new MeshLook[256];
        for (var i = 1; i < 8; i++)
            materials[i] = (MeshLook)random.Next(3);
        var cells = Blocks(random, (x + 2) * (y + 2) * (z + 2));
        var input = MeshInput.Encode((x, y, z), materials, cells);
        return new KernelTask(input);
    }

    public static KernelTask RayTile(Random random, int size)
    {
        (var x, var y, var z) = Box(random, size, 40);
        var materials = new RayLook[256];
        for (var i = 1; i < 8; i++)
        {
            materials[i] = new RayLook(
                (byte)random.Next(256),
                (byte)random.Next(256),
                (byte)random.Next(256),
                (RayForm)(
                    random.Next(6) switch
                    {
                        0 => 0,
                        1 or 2 => 2,
                        _ => 1,
                    }
                ),
                (byte)(random.Next(4) == 0 ? random.Next(256) : 0)
            )
            {
                Gloss = (byte)(random.Next(3) == 0 ? random.Next(256) : 0),
                Grain = (byte)(random.Next(2) == 0 ? random.Next(256) : 0),
                Top = random.Next(3) == 0 ? ((byte)random.Next(256), 7, 200) : null,
            };
        }

        var cells = Blocks(random, x * y * z);
        var scene = RayScene.Encode((x, y, z), materials, cells);
        (var width, var height) = (random.Next(1, 5 << size), random.Next(1, 5 << size));
        var view = new RayView
        {
            Camera = new Vector3(
                random.NextSingle() * x * 0.99f,
                random.NextSingle() * y * 0.99f,
                random.NextSingle() * z * 0.99f
            ),
            Forward = Direction(),
            Right = Direction(),
            Down = Direction(),
            Sun = Vector3.Normalize(Direction()),
            SunLight = new Vector3(3, 2.8f, 2.5f),
            Zenith = new Vector3(0.3f, 0.5f, 1),
            Horizon = new Vector3(0.8f, 0.8f, 0.9f),
            Picture = (640, 360),
            Tile = (random.Next(640 - width), random.Next(360 - height), width, height),
            SunSize = random.Next(3) == 0 ? 0 : random.NextSingle() * 0.4f,
            Reach = random.Next(3) == 0 ? 0 : random.NextSingle() * 40,
            Samples = random.Next(1, 5),
            Bounces = random.Next(0, 5),
            Seed = (ulong)random.NextInt64(),
        };
        var input = view.Encode();
        return new KernelTask(scene, input);

        Vector3 Direction() =>
            new(random.NextSingle() * 2 - 1, random.NextSingle() * 2 - 1, random.NextSingle() * 2 - 1);
    }

    private static (int X, int Y, int Z) Box(Random random, int size, int sideMax) =>
        (
            random.Next(1, Math.Min(8 << size, sideMax)),
            random.Next(1, Math.Min(8 << size, sideMax)),
            random.Next(1, Math.Min(8 << size, sideMax))
        );

    // Clumps of block kinds with air between them, so that neighbours are often alike, as in a real world.
    private static byte[] Blocks(Random random, int count)
    {
        var cells = new byte[count];
        var air = random.Next(0, 10);
        byte kind = 0;
        for (var i = 0; i < count; i++)
        {
            if (random.Next(4) == 0)
                kind = random.Next(10) < air ? (byte)0 : (byte)random.Next(8);
            cells[i] = kind;
        }
        return cells;
    }

    private static byte[] Weights(Random random, int cells, int wallPercent)
    {
        var weights = new byte[cells];
        var heaviest = random.Next(1, 256);
        for (var i = 0; i < cells; i++)
        {
            weights[i] = (byte)(
                random.Next(100) < wallPercent ? 0
                : random.Next(4) == 0 ? random.Next(1, heaviest + 1)
                : 1
            );
        }

        return weights;
    }
}
