using System.Numerics;
using Egregore.Kernels.Rays;
using Egregore.Protocol;

namespace Egregore.Kernels.Tests;

/// <summary>Worst-case tasks stay within the fuel bounds of their bindings.</summary>
public sealed class FuelTests
{
    public static TheoryData<string> Names => KernelCase.Names;

    [Theory]
    [MemberData(nameof(Names))]
    public void The_worst_case_is_within_the_bound_and_the_bound_is_tight(string name)
    {
        var task = WorstCase(name);
        var run = KernelRun.Of(name, task.Bytes);
        Assert.Equal((0, null), (run.Code, run.Trap));
        var promised = KernelCase.Of(name).FuelMax(task.Shared, task.Input)!.Value;
        Assert.InRange((ulong)run.Fuel, promised / 20, promised);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_run_ends_with_exactly_its_fuel_and_traps_with_one_less(string name)
    {
        var task = KernelCase.Of(name).Make(new Random(2), 1);
        var run = KernelRun.Of(name, task.Bytes);
        var exact = KernelRun.Of(name, task.Bytes, run.Fuel);
        Assert.Null(exact.Trap);
        Assert.Equal(run.Output, exact.Output);
        Assert.Equal(WorkFault.OutOfFuel, KernelRun.Of(name, task.Bytes, run.Fuel - 1).Trap);
    }

    private static KernelTask WorstCase(string name)
    {
        var random = new Random(3);
        const int side = 32;
        var cells = new byte[side * side * side];
        switch (name)
        {
            case "flow-field":
                var weights = new byte[128 * 128];
                for (var i = 0; i < weights.Length; i++)
                    weights[i] = (byte)random.Next(1, 256);
                var field = FlowFieldInput.Encode(128, 128, weights, [0], []);
                return new KernelTask(field);
            case "grid-path":
                var costs = new byte[256 * 256];
                for (var i = 0; i < costs.Length; i++)
                    costs[i] = (byte)random.Next(100, 256);
                return Scenes.GridPath(new(256, 256) { Diagonal = true, ClusterShift = 6 }, costs, 0, costs.Length - 1);
            case "fluid":
                for (var i = 0; i < cells.Length; i++)
                    cells[i] = (byte)random.Next(FluidInput.Full + 1);
                var fluid = FluidInput.Encode((side, side, side), 8, cells);
                return new KernelTask(fluid);
            case "npc-decide":
                var considerations = new DecideConsideration[16];
                Array.Fill(considerations, new DecideConsideration(0, 0, 1, 0, 0, 0, 0.5f));
                var actions = new DecideAction[64];
                Array.Fill(actions, new DecideAction(0, 16, 1));
                var npcs = NpcDecideInput.Encode(actions, considerations, 1, new float[100]);
                return new KernelTask(npcs);
            case "ray-tile":
                // A cavity with rough walls: rays go far and bounce often.
                for (var i = 0; i < cells.Length; i++)
                {
                    cells[i] = (byte)(
                        i % side is 0 or side - 1
                        || i / side % side is 0 or side - 1
                        || i / side / side is 0 or side - 1
                            ? 1
                            : 0
                    );
                }

                var materials = new RayLook[256];
                materials[1] = new RayLook(200, 200, 200, RayForm.Solid) { Gloss = 1, Grain = 20 };
                var scene = RayScene.Encode((side, side, side), materials, cells);
                var view = new RayView
                {
                    Camera = new Vector3(2, 2, 2),
                    Forward = Vector3.One,
                    Right = Vector3.UnitX,
                    Down = Vector3.UnitY,
                    Sun = Vector3.Normalize(Vector3.One),
                    SunLight = Vector3.One,
                    Picture = (16, 16),
                    Tile = (0, 0, 16, 16),
                    SunSize = 0.1f,
                    Samples = 4,
                    Bounces = 4,
                }.Encode();
                return new KernelTask(scene, view);
            case "sight":
                var points = new SightPoint[64];
                for (var i = 0; i < points.Length; i++)
                {
                    points[i] = new SightPoint(
                        (ushort)(i % 2 * 32_000 + i),
                        (ushort)(i % 2 * 31_000 + 3 * i),
                        (ushort)(i % 2 * 30_000 + 7 * i),
                        ushort.MaxValue
                    );
                }

                var sightInput = SightInput.Encode(
                    (128, 128, 128),
                    false,
                    points,
                    points,
                    new byte[128 * 128 * 128 / 8]
                );
                return new KernelTask(sightInput);
            case "voxel-light":
                var glow = new byte[256];
                (glow[1], glow[2], glow[3]) = (15, 3, 16);
                for (var i = 0; i < cells.Length; i++)
                {
                    cells[i] = (byte)(
                        i / side / side == side - 1 && random.Next(8) != 0 ? 3
                        : random.Next(40) == 0 ? 1
                        : random.Next(3) == 0 ? 2
                        : 0
                    );
                }

                var light = LightInput.Encode((side, side, side), 1, glow, cells);
                return new KernelTask(light);
            case "voxel-mesh":
                // Opaque cells alternate with cells of two see-through kinds, which exposes the most faces.
                var border = new byte[34 * 34 * 34];
                for (var i = 0; i < border.Length; i++)
                {
                    border[i] = (byte)(
                        (i % 34 + i / 34 % 34 + i / 34 / 34) % 2 == 0 ? 1
                        : random.Next(4) == 0 ? 2
                        : 3
                    );
                }

                var seen = new MeshLook[256];
                (seen[1], seen[2], seen[3]) = (MeshLook.Opaque, MeshLook.SeeThrough, MeshLook.SeeThrough);
                var mesh = MeshInput.Encode((side, side, side), seen, border);
                return new KernelTask(mesh);
            default:
                var chunk = new TerrainChunk(
                    new TerrainShape
                    {
                        Base = 62 << 8,
                        Roof = 1,
                        Water = 63,
                    }
                );
                for (var i = 0; i < TerrainChunk.OctavesMax; i++)
                    chunk.Octaves.Add(new TerrainOctave(2, 3, 3, 1));
                for (var i = 0; i < TerrainChunk.VeinsMax; i++)
                {
                    chunk.Veins.Add(new TerrainVein(2, 3, 3, 3, 1, 1, 63, 1));
                    chunk.Veins[i].Values.AsSpan().Fill(255);
                }
                return new KernelTask(TerrainChunk.Encode(chunk));
        }
    }
}
