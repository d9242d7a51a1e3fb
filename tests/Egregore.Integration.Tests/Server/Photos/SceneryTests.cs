using System.IO.Compression;
using System.Runtime.CompilerServices;
using Egregore.Photos;
using Egregore.Photos.Server;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;
using Egregore.Tasks;
using Egregore.Tasks.Work;
using Egregore.Testing;
using Egregore.World;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests.Photos;

/// <summary>Chunks and panoramas on the virtual clock, with the real coordinator and the real kernels.</summary>
public sealed class SceneryTests
{
    private static readonly SceneryRequest Chunk = new() { Kind = SceneryKind.Chunk };

    private static readonly SceneryRequest Panorama = new()
    {
        Kind = SceneryKind.Panorama,
        EyeHeight = 1.5f,
        Near = 24,
        Far = 128,
        Width = 96,
    };

    // The arena's scenery.test.ts checks the same file against the page's own mesher.
    [Fact]
    public void A_chunk_is_lit_and_meshed_by_helpers_as_the_arenas_page_does_it()
    {
        var device = new Device();
        var answer = device.Fetch(Chunk);

        Assert.Equal(("", 64), (answer.Last.Problem, answer.Last.Height));
        Assert.True(device.Helper.Tasks >= 2, "light and mesh");
        if (Environment.GetEnvironmentVariable("EGREGORE_UPDATE_GOLDEN") == "1")
            File.WriteAllBytes(Golden(), answer.Data);
        Assert.Equal(File.ReadAllBytes(Golden()), answer.Data);
    }

    [Fact]
    public void A_panorama_shows_a_distant_tower_where_it_stands_and_leaves_out_a_near_one()
    {
        var (last, pixels) = new Device().Fetch(Panorama);

        Assert.Equal(("", 0, 11.5, 0), (last.Problem, last.X, last.Y / 4096.0, last.Z));
        Assert.Equal(4 * 96 * last.Height * 4, pixels.Length);
        // The far tower's west wall, at (60, 24, -20): in the first face, which spans from -z to +x.
        var tower = PixelAt(face: 0, across: 60 / 80.0, slope: (24 - 11.5) / 80);
        Assert.True(tower is [var red, var green, _, 255] && red > green, $"bricks, not {string.Join(' ', tower)}");
        Assert.Equal(0, PixelAt(face: 0, across: 0.25, slope: (24 - 11.5) / 80)[3]);
        // The near tower, at (-14, 14, 6).
        Assert.Equal(0, PixelAt(face: 2, across: 14 / 20.0, slope: (14 - 11.5) / 20)[3]);
        Assert.Equal(255, PixelAt(face: 2, across: 0.5, slope: -0.05)[3]);

        byte[] PixelAt(int face, double across, double slope)
        {
            var row = (face * last.Height) + (int)((last.Up - slope) / (last.Up + last.Down) * last.Height);
            return pixels.AsSpan(4 * ((row * 96) + (int)(across * 96)), 4).ToArray();
        }
    }

    [Fact]
    public void A_world_reads_few_chunks_in_a_tick_and_none_twice_for_panoramas()
    {
        var device = new Device();
        device.Send(Panorama);
        device.World.Advance(seconds: 0.3);
        Assert.InRange(device.Game.Reads, 1, 7 * 24);
        device.World.Advance(seconds: 3);
        var reads = device.Game.Reads;
        Assert.InRange(reads, 201, 17 * 17);

        Assert.Equal("", device.Fetch(Panorama).Last.Problem);
        Assert.Equal(reads, device.Game.Reads);
        device.World.Advance(seconds: 30);
        device.Fetch(Panorama);
        Assert.Equal(2 * reads, device.Game.Reads);
    }

    [Fact]
    public void Distant_oversized_or_frequent_requests_are_refused_with_the_reason()
    {
        var device = new Device();
        foreach (
            var (request, reason) in ((SceneryRequest, string)[])
                [
                    (Chunk with { ChunkX = 6 }, "more than 5 chunks"),
                    (Chunk with { ChunkZ = int.MinValue }, "more than 5 chunks"),
                    (Chunk with { Kind = (SceneryKind)9 }, "invalid scenery request"),
                    (Panorama with { Width = 513 }, "pixels wide"),
                    (Panorama with { Far = 193 }, "near and far"),
                    (Panorama with { Near = 128 }, "near and far"),
                    (Panorama with { EyeHeight = 500 }, "the eye"),
                    (Panorama with { EyeHeight = float.NaN }, "the eye"),
                ]
        )
        {
            Assert.Contains(reason, device.Fetch(request).Last.Problem, StringComparison.Ordinal);
        }

        Assert.Equal(0, device.Game.Reads);
        for (var i = 0; i < 16; i++)
            device.Send(Chunk);
        Assert.Equal("you can request at most 16 chunks at a time", device.Fetch(Chunk).Last.Problem);
        device.Send(Panorama with { Far = 32 });
        Assert.Equal("only one panorama at a time", device.Fetch(Panorama).Last.Problem);
    }

    [Fact]
    public void A_world_takes_256_requests_at_a_time()
    {
        var device = new Device();
        var players = Enumerable.Range(0, 17).Select(i => device.World.Join($"Player {i}")).ToList();
        players.ForEach(device.Attach);
        foreach (var player in players.SelectMany(player => Enumerable.Repeat(player, 16)))
            player.SendToModule("scenery", Chunk.ToArray());
        device.World.Advance(seconds: 0.2);
        Assert.Equal(16, device.Problems.Count(problem => problem == "the world is too busy"));
    }

    [Fact]
    public void A_player_pays_for_the_servers_work_even_if_its_tasks_are_refused_or_it_reconnects()
    {
        var device = new Device(new WorkOptions { PlayerCosmeticFuelPerSecond = 0 });
        var startMs = device.World.NowMs;
        for (var burst = 1; burst <= 30; burst++)
        {
            for (var i = 0; i < 16; i++)
                device.Player.SendToModule("scenery", Chunk.ToArray());
            device.World.Advance(seconds: 0.5);
            if (burst % 10 == 0)
                device.Attach(device.Player.Reload());
        }

        // A chunk costs 13 units. The budget has 1,000, gains 100 per second, and 16 chunks can overdraw it.
        var refill = (device.World.NowMs - startMs) / 10;
        Assert.InRange(13 * device.Game.Reads, 1_000 + (refill / 2), 1_000 + refill + (16 * 13));
        Assert.Contains("your budget for scenery is used up", device.Problems);
    }

    [Fact]
    public void A_device_is_told_when_no_helper_delivers_or_its_allowance_is_used_up()
    {
        var device = new Device();
        device.Helper.Kind = TestHelperKind.Silent;
        Assert.Contains("no helper answered", device.Fetch(Panorama).Last.Problem, StringComparison.Ordinal);
        device.Helper.Leave();
        Assert.Equal("there is no helper", device.Fetch(Chunk).Last.Problem);

        var poor = new Device(work: new WorkOptions { PlayerCosmeticFuelPerSecond = 0 });
        Assert.Contains("budget", poor.Fetch(Panorama).Last.Problem, StringComparison.Ordinal);
    }

    private static string Golden([CallerFilePath] string here = "") =>
        Path.Combine(Path.GetDirectoryName(here)!, "../../../../samples/VoxelArena/page/test/helped-chunk.bin");

    /// <summary>One player in a world with one helper.</summary>
    private sealed class Device
    {
        private readonly List<SceneryPart> _parts = [];
        private uint _requests;

        public Device(WorkOptions? work = null)
        {
            var services = new ServiceCollection()
                .AddSingleton<ISceneryService>(new SceneryService(new()))
                .AddSingleton(work ?? new WorkOptions());
            World = new TestWorld(
                () => new SceneryGame(Game),
                options: new() { Services = services.BuildServiceProvider() }
            );
            Helper = World.Service<TestHelpers>().Add();
            Attach(World.Join("Ada"));
        }

        public void Attach(TestPlayer player)
        {
            Player = player;
            Player.ModuleMessageReceived += (_, bytes) =>
            {
                Assert.Equal(VerifyError.None, SceneryPart.TryRead(bytes.Span, out var part));
                _parts.Add(part!);
            };
            World.Advance(seconds: 0.5);
        }

        public IEnumerable<string> Problems => _parts.Select(part => part.Problem);

        public TestTerrain Game { get; } = new();

        public TestWorld World { get; }

        public TestPlayer Player { get; private set; } = null!;

        public Tasks.TestHelper Helper { get; }

        public void Send(SceneryRequest request) =>
            Assert.True(Player.SendToModule("scenery", (request with { Request = ++_requests }).ToArray()));

        public (SceneryPart Last, byte[] Data) Fetch(SceneryRequest request)
        {
            Send(request);
            var parts = _parts.Where(part => part.Request == _requests);
            World.AdvanceUntil(() => parts.Any(part => part.IsLast || part.Problem != ""));
            using var data = new MemoryStream();
            using var compressed = new MemoryStream([.. parts.SelectMany(part => part.Data.ToArray())]);
            using (var deflate = new DeflateStream(compressed, CompressionMode.Decompress))
                deflate.CopyTo(data);
            return (parts.Last(), data.ToArray());
        }
    }

    /// <summary>
    /// Stone with two towers of bricks. Each chunk has a pond, a lamp under a roof, and glass and a post at its
    /// borders. The kinds are the arena's.
    /// </summary>
    internal sealed class TestTerrain : IPhotoSource
    {
        private const byte Stone = 2,
            Water = 6,
            Bricks = 11,
            Glass = 13,
            Lamp = 14;

        public int Reads { get; private set; }

        public IReadOnlyList<PhotoLook> Looks { get; } =
        [
            .. Enumerable
                .Range(0, 15)
                .Select(kind =>
                    kind switch
                    {
                        0 => default,
                        Water or Glass => new PhotoLook(PhotoForm.Clear, 70, 140, 200) { DimsSky = kind == Water },
                        Bricks => new PhotoLook(PhotoForm.Solid, 250, 10, 10),
                        _ => new PhotoLook(PhotoForm.Solid, 60, 60, 60) { Lamp = (byte)(kind == Lamp ? 14 : 0) },
                    }
                ),
        ];

        public PhotoLight Light { get; } = new(new(-0.6f, 0.8f, 0), new(1), new(0.3f), new(0.5f), 0);

        public int Layers => 64;

        public int LowestY => 0;

        public void Copy(Database world, in PhotoBounds bounds, Span<byte> kinds)
        {
            Reads++;
            kinds.Clear();
            var layer = bounds.Width * bounds.Depth;
            for (var i = 0; i < layer * (32 - bounds.Y); i++)
            {
                var (x, y, z) = (i % bounds.Width, i / layer, i % layer / bounds.Width);
                kinds[i] = At(bounds.X + x, bounds.Y + y, bounds.Z + z);
            }
        }

        private static byte At(int x, int y, int z) =>
            (x, z) is (>= 60 and < 68, >= -24 and < -16) or (>= -16 and < -12, >= 4 and < 8)
                ? Bricks
                : (x & 15, y, z & 15) switch
                {
                    (>= 2 and <= 4, 8 or 9, >= 2 and <= 4) => Water,
                    (_, < 10, _) or (>= 8 and <= 14, 12, >= 8 and <= 14) or (0, <= 11, 15) => Stone,
                    (11, 10, 11) => Lamp,
                    (15, 10, 0) => Glass,
                    _ => default(byte),
                };
    }

    private sealed class SceneryGame(TestTerrain terrain) : Game
    {
        public override string Name => "scenery";

        public override IReadOnlyList<Module> Modules => [new SceneryModule(terrain)];

        protected override IMotion Motion => new LineGame.Rules { Height = 10 << 8 };

        protected override void Register(WorldBuilder world) { }
    }
}
