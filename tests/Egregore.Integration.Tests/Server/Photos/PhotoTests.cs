using Egregore.Internal;
using Egregore.Kernels;
using Egregore.Kernels.Work;
using Egregore.Photos.Server;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Server.Tests.Support;
using Egregore.Voxels;
using Egregore.World;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests.Photos;

/// <summary>Photos over real sockets, traced by real helpers in the real sandbox.</summary>
public sealed class PhotoTests
{
    private const int EyeY = ((PhotoGame.FloorY + 2) * MoveState.BlockUnits) + 100;

    private static Database NoRows => new(WorldDefinition.Of(new PhotoGame()));

    [Fact]
    public async Task A_photo_arrives_whole_and_correct_although_a_helper_lies()
    {
        await using var server = await StartAsync();
        await using var player = await TestClient.JoinAsync(server);
        await using var liar = await TestHelper.JoinAsync(server, name: "Liar");
        liar.ForgeOutput = (_, output) => [.. output.Select((b, i) => i % 4 == 1 ? (byte)(b ^ 64) : b)];
        liar.Start();
        await using var honest = (await TestHelper.JoinAsync(server, name: "Ada")).Start();
        await server.WaitAsync(report => report.Work().Stats.Parked == 2);

        var request = Request(1, width: 100, height: 72);
        var shown = await TakePhotoAsync(player, request);
        Assert.Equal(PhotoEnd.Whole, shown.End.End);
        Assert.Equal(((ushort)12, (ushort)12, (ushort)2), (shown.End.Tiles, shown.End.Done, shown.End.Helpers));
        // The liar's tiles are corrected by the time that all tasks have ended.
        await server.WaitAsync(report => report.Work().Stats.Tasks == 0);
        await player.PingAsync(9, received => Show(shown.Tiles, received));

        var scene = PhotoScene.Cut(new PhotoGame(), NoRows, request)!;
        var views = scene.Tiles(seed: 1);
        Assert.Equal(views.Length, shown.Tiles.Count);
        using var sandbox = new KernelSandbox(null, TimeProvider.System);
        sandbox.Load(Kernel, KernelModules.Get("ray-tile").Span);
        foreach (var view in views)
        {
            var input = view.Encode();
            var run = sandbox.Run(Kernel, scene.Shared, input, 1UL << 40, 1 << 20);
            Assert.True(Kernels.Rays.RayTile.TryRead(run.Output, view.Tile.Width, view.Tile.Height, out var right));
            Assert.Equal(
                PhotoPixels.Pack(right, view.Tile.Width, view.Tile.Height),
                shown.Tiles[(view.Tile.Left, view.Tile.Top)].Pixels.ToArray()
            );
        }

        Assert.True(
            shown
                .Tiles.Values.SelectMany(tile => tile.Pixels.ToArray().Chunk(4))
                .Select(pixel => BitConverter.ToUInt32(pixel))
                .Distinct()
                .Count() > 1_000,
            "the photo should have many colours"
        );
        Assert.Equal(100 * 72, shown.Tiles.Values.Sum(tile => tile.Width * tile.Height));
    }

    [Fact]
    public async Task A_busy_zone_starts_no_photo()
    {
        await using var server = await TestServer.StartAsync(
            options =>
                options with
                {
                    ZoneLoad = new() { BusyPlayers = 1, BusySeconds = 1 },
                },
            game: new PhotoGame { Cells = 32 }
        );
        await using var player = await TestClient.JoinAsync(server);
        await server.WaitAsync(report => report.Zones is [{ Step: not ("Normal" or "FewerUpdates") }]);

        Assert.Equal("the world is too busy for photos", await RefusedAsync(player, Request(1)));
    }

    [Fact]
    public void A_helpers_input_does_not_reveal_the_position_in_the_world()
    {
        var game = new PhotoGame();
        var here = PhotoScene.Cut(game, NoRows, Request(1))!;
        // The terrain repeats every eight blocks, and so do the bytes.
        var there = PhotoScene.Cut(
            game,
            NoRows,
            Request(1, x: 300 + (8 * 12_345 * MoveState.BlockUnits), z: 5_000 - (8 * 777 * MoveState.BlockUnits))
        )!;
        Assert.Equal(here.Shared, there.Shared);
        Assert.Equal(here.View, there.View);
        // Rock below and air above are omitted where no ray needs them.
        Assert.Equal(1 + 4, here.Shared[1]);
    }

    [Fact]
    public async Task A_helper_that_connects_later_finishes_the_photo()
    {
        await using var server = await StartAsync();
        await using var player = await TestClient.JoinAsync(server);
        await SendAsync(player, Request(1));
        var reported = await StateAsync(player, _ => true);
        Assert.Equal((PhotoEnd.None, (ushort)0, (ushort)0), (reported.End, reported.Done, reported.Helpers));
        await using var helper = (await TestHelper.JoinAsync(server)).Start();
        await StateAsync(player, state => state.End == PhotoEnd.Whole);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task Cancelling_a_photo_or_leaving_cancels_its_tasks()
    {
        await using var server = await StartAsync();
        await using var helper = await TestHelper.JoinAsync(server);
        helper.Answers = _ => false;
        helper.Start();
        await server.WaitAsync(report => report.Work().Stats.Parked == 1);
        var player = await TestClient.JoinAsync(server);
        await SendAsync(player, Request(1));
        await server.WaitAsync(report => report.Work().Stats.Tasks > 0);

        // Cancelling another number has no effect.
        await SendAsync(player, new PhotoRequest { Photo = 7, Cancel = true });
        await SendAsync(player, Request(2));
        var busy = await StateAsync(player, state => state.Photo == 2);
        Assert.Equal((PhotoEnd.Refused, "you can take only one photo at a time"), (busy.End, busy.Text));

        await SendAsync(player, new PhotoRequest { Photo = 1, Cancel = true });
        await StateAsync(player, state => state is { Photo: 1, End: PhotoEnd.Cancelled });
        await server.WaitAsync(report => report.Work().Stats.Tasks == 0);

        server.Time.Advance(TimeSpan.FromSeconds(5));
        await SendAsync(player, Request(3));
        await server.WaitAsync(report => report.Work().Stats.Tasks > 0);
        player.Abort();
        await server.WaitAsync(report => report.Work().Stats.Tasks == 0);
        await player.DisposeAsync();
    }

    [Theory]
    [InlineData("pixels per side", 8, 64, 16)]
    [InlineData("pixels per side", 2_000, 64, 16)]
    [InlineData("aspect ratio", 640, 100, 1)]
    [InlineData("rays", 640, 640, 255)]
    [InlineData("rays", 64, 64, 0)]
    public async Task Sizes_out_of_bounds_are_refused_with_the_reason(string reason, int width, int height, int samples)
    {
        await using var server = await StartAsync();
        await using var player = await TestClient.JoinAsync(server);
        Assert.Contains(
            reason,
            await RefusedAsync(player, Request(1, width, height, samples)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Cameras_out_of_bounds_and_frequent_photos_are_refused_with_the_reason()
    {
        await using var server = await StartAsync();
        await using var player = await TestClient.JoinAsync(server);
        foreach (
            var angles in (PhotoRequest[])
                [
                    Request(2, yaw: float.NaN),
                    Request(2, yaw: 100),
                    Request(2, pitch: float.PositiveInfinity),
                    Request(2, halfHeight: 0),
                    Request(2, halfHeight: 40),
                ]
        )
        {
            Assert.Contains("angles", await RefusedAsync(player, angles), StringComparison.Ordinal);
        }

        Assert.Contains(
            "more than 8 blocks",
            await RefusedAsync(player, Request(3, x: 9 * MoveState.BlockUnits)),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "more than 8 blocks",
            await RefusedAsync(player, Request(3, x: int.MinValue)),
            StringComparison.Ordinal
        );

        await SendAsync(player, Request(4));
        await SendAsync(player, new PhotoRequest { Photo = 4, Cancel = true });
        Assert.Contains("every 5 seconds", await RefusedAsync(player, Request(5)), StringComparison.Ordinal);
        server.Time.Advance(TimeSpan.FromSeconds(5));
        // The world reads its clock once for a batch of messages, so the next one must not join that of the refusal.
        await server.WaitAsync(_ => true);
        await SendAsync(player, Request(6));
        Assert.Equal(PhotoEnd.None, (await StateAsync(player, state => state.Photo == 6)).End);

        // A malformed request is refused in the same way.
        await SendAsync(player, [1, 2, 3]);
        Assert.Equal("invalid photo request", (await StateAsync(player, state => state.Photo == 0)).Text);
    }

    [Fact]
    public async Task A_server_without_photos_says_so()
    {
        await using var off = await StartAsync(photos => photos with { Enabled = false });
        await using var player = await TestClient.JoinAsync(off);
        Assert.Contains("disabled", await RefusedAsync(player, Request(1)), StringComparison.Ordinal);
        await using var line = await TestServer.StartAsync();
        await using var walker = await TestClient.JoinAsync(line);
        await SendAsync(walker, Request(1));
        Assert.Contains(
            "no module",
            (await walker.ReceiveAsync(Kind.Refusal)).As<Refusal>().Text,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(1, 0.5, 0.25)]
    [InlineData(0.001, 30, 1_000)]
    [InlineData(float.NaN, 1, -3)]
    [InlineData(1e-38, 0, 0)]
    public void Light_in_four_bytes_is_within_a_percent_of_the_brightest_colour(float red, float green, float blue)
    {
        var pixel = new byte[4];
        PhotoPixels.Pack(new System.Numerics.Vector3(red, green, blue), pixel);
        var brightest = Math.Max(0, Math.Max(float.IsNaN(red) ? 0 : red, Math.Max(green, blue)));
        if (float.IsNaN(red) || brightest < 1e-30f)
            return;
        foreach (var (part, light) in ((byte, float)[])[(pixel[0], red), (pixel[1], green), (pixel[2], blue)])
            Assert.InRange(MathF.ScaleB(part, pixel[3] - 136), light - (brightest / 100), light);
    }

    private static KernelHash Kernel => KernelModules.HashOf("ray-tile");

    private static Task<TestServer> StartAsync(Func<PhotoOptions, PhotoOptions>? change = null) =>
        TestServer.StartAsync(
            configure: services => services.AddSingleton(change?.Invoke(new PhotoOptions()) ?? new PhotoOptions()),
            game: new PhotoGame()
        );

    private static PhotoRequest Request(
        uint photo,
        int width = 64,
        int height = 64,
        int samples = 16,
        float yaw = 0.4f,
        float pitch = -0.2f,
        float halfHeight = 0.7f,
        int x = 300,
        int z = 5_000
    ) =>
        new()
        {
            Photo = photo,
            X = x,
            Y = EyeY,
            Z = z,
            Yaw = yaw,
            Pitch = pitch,
            HalfHeight = halfHeight,
            Width = (ushort)width,
            Height = (ushort)height,
            Samples = (byte)samples,
        };

    private static async Task<string> RefusedAsync(TestClient client, PhotoRequest request)
    {
        await SendAsync(client, request);
        var state = await StateAsync(client, state => state.Photo == request.Photo);
        Assert.Equal(PhotoEnd.Refused, state.End);
        return state.Text;
    }

    private static async Task<(Dictionary<(int Left, int Top), PhotoTile> Tiles, PhotoState End)> TakePhotoAsync(
        TestClient client,
        PhotoRequest request
    )
    {
        var tiles = new Dictionary<(int, int), PhotoTile>();
        await SendAsync(client, request);
        while (true)
        {
            var received = await client.ReceiveAsync() ?? throw new InvalidOperationException("closed");
            Show(tiles, received);
            if (Read<PhotoState>(received, type: 2) is { End: not PhotoEnd.None } end)
                return (tiles, end);
        }
    }

    private static Task SendAsync(TestClient client, PhotoRequest request) => SendAsync(client, request.ToArray());

    private static Task SendAsync(TestClient client, byte[] body) =>
        client.SendAsync(Kind.Module, new ModuleMessage { Name = "photos", Body = body });

    private static async Task<PhotoState> StateAsync(TestClient client, Func<PhotoState, bool> that)
    {
        var found = await client.ReceiveAsync(Kind.Module, received =>
            Read<PhotoState>(received, type: 2) is { } state && that(state)
        );
        return Read<PhotoState>(found, type: 2)!;
    }

    private static T? Read<T>(Received received, byte type)
        where T : class, IFlatTable<T> =>
        received.Kind == Kind.Module
        && received.As<ModuleMessage>() is { Name: "photos", Body: var body }
        && body.Span[0] == type
            ? (received with { Payload = body[1..].ToArray() }).As<T>()
            : null;

    private static void Show(Dictionary<(int, int), PhotoTile> tiles, Received received)
    {
        if (Read<PhotoTile>(received, type: 1) is { } tile)
            tiles[(tile.Left, tile.Top)] = tile;
    }
}
