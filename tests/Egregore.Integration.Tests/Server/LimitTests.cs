using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Rooms;
using Egregore.Server.Tests.Support;
using Egregore.World;

namespace Egregore.Server.Tests;

/// <summary>The bounds in docs/reference/server.md, each just below, at and just above its value.</summary>
public sealed class LimitTests(LimitTests.SharedServer shared) : IClassFixture<LimitTests.SharedServer>
{
    private readonly TestServer _server = shared.Server;

    [Theory]
    [InlineData(1, HttpStatusCode.OK)]
    [InlineData(31, HttpStatusCode.OK)]
    [InlineData(32, HttpStatusCode.OK)]
    [InlineData(33, HttpStatusCode.BadRequest)]
    public async Task The_length_of_a_room_name_is_limited(int letters, HttpStatusCode status)
    {
        using var answer = await _server.Http.PostAsJsonAsync("/api/rooms", new RoomRequest(new string('a', letters)));
        Assert.Equal(status, answer.StatusCode);
    }

    [Fact]
    public async Task Rooms_per_address_are_limited()
    {
        for (var i = 1; i <= 251; i++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/api/rooms");
            request.Content = JsonContent.Create(new RoomRequest($"room-{i}"));
            request.Headers.Add("X-Forwarded-For", "203.0.113.1");
            using var answer = await _server.Http.SendAsync(request);
            Assert.Equal(i <= 250 ? HttpStatusCode.OK : HttpStatusCode.ServiceUnavailable, answer.StatusCode);
        }
    }

    [Theory]
    [InlineData(16_383, HttpStatusCode.OK)]
    [InlineData(16_384, HttpStatusCode.OK)]
    [InlineData(16_385, HttpStatusCode.RequestEntityTooLarge)]
    public async Task The_size_of_a_request_is_limited(int bytes, HttpStatusCode status)
    {
        using var body = new StringContent("""{"room":"blue"}""".PadLeft(bytes), null, "application/json");
        using var answer = await _server.Http.PostAsync("/api/rooms", body);
        Assert.Equal(status, answer.StatusCode);
    }

    [Theory]
    [InlineData(65_535, true)]
    [InlineData(65_536, true)]
    [InlineData(65_537, false)]
    public async Task The_size_of_a_message_is_limited(int bytes, bool fits)
    {
        await using var client = await TestClient.JoinAsync(_server);
        var message = new byte[bytes];
        EnvelopeCodec.Write(message, Kind.Ping, 1, new Ping { Id = 5 }.ToArray());
        await client.SendRawAsync(message);
        if (fits)
        {
            Assert.Equal(5u, (await client.ReceiveAsync(Kind.Pong)).As<Pong>().Id);
            return;
        }

        Assert.Equal("the message limit is 65536 bytes", (await client.ReceiveUntilClosedAsync()).Text);
        Assert.Equal(WebSocketCloseStatus.MessageTooBig, client.CloseStatus);
    }

    // The server adds the sender, and a client drops its connection at a message of more than 65,536 bytes.
    [Theory]
    [InlineData(65_279, true)]
    [InlineData(65_280, true)]
    [InlineData(65_281, false)]
    [InlineData(65_468, false)]
    public async Task The_size_of_a_relayed_message_is_limited(int bytes, bool fits)
    {
        await using var server = await TestServer.StartAsync(options => options with { DirectLinks = true });
        await using var ada = await TestClient.JoinAsync(server);
        await using var bob = await TestClient.JoinAsync(server);
        await ada.SendAsync(Kind.Signal, new byte[bytes], target: bob.Key.Id);
        await ada.SendAsync(Kind.Signal, new byte[1], target: bob.Key.Id);
        var first = await bob.ReceiveAsync(Kind.Signal);
        // The frame's header has 4 bytes.
        Assert.InRange(first.WireBytes - 4, 0, 65_536);
        Assert.Equal(fits ? bytes : 1, first.Payload.Length);
        if (!fits)
            Assert.Equal(RefusalCode.TooLarge, (await ada.ReceiveAsync(Kind.Refusal)).As<Refusal>().Code);
    }

    [Theory]
    [InlineData("TickRateHz", 1, 60)]
    [InlineData("LingerSeconds", 0, 60)]
    [InlineData("LanPort", 0, 65_535)]
    [InlineData("HelloTimeoutMs", 100, 60_000)]
    [InlineData("SilenceSeconds", 10, 3_600)]
    [InlineData("IdleSeconds", 10, 3_600)]
    [InlineData("SessionsMax", 1, 65_535)]
    [InlineData("ConnectionsPerAddressMax", 0, 65_535)]
    [InlineData("HttpConnectionsMax", 16, 65_535)]
    [InlineData("RoomsMax", 0, 10_000_000)]
    [InlineData("RoomsPerPlayerMax", 1, 1_000_000)]
    [InlineData("RoomsPerAddressMax", 1, 1_000_000)]
    [InlineData("WrongCodesPerMinute", 1, 10_000)]
    [InlineData("RoomSleepSeconds", 1, 86_400)]
    [InlineData("RoomKeepDays", 1, 36_500)]
    [InlineData("BorderCells", 1, 16)]
    [InlineData("RequestUnitsPerSecond", 1, 100_000_000)]
    [InlineData("MessagesPerSecond", 1, 100_000)]
    [InlineData("BytesPerSecond", 1_024, 100_000_000)]
    [InlineData("CallsPerSecond", 1, 100_000)]
    [InlineData("OffencesMax", 1, 1_000_000)]
    [InlineData("RemovalMinutes", 1, 10_000)]
    [InlineData("SendQueueBytesMax", 65_536, 1_073_741_824)]
    public void An_option_must_be_in_its_range(string option, int min, int max)
    {
        foreach (var value in new[] { min - 1, min, min + 1, max - 1, max, max + 1 })
        {
            var options = new ServerOptions();
            typeof(ServerOptions).GetProperty(option)!.SetValue(options, value);
            var fits = value >= min && value <= max;
            Assert.Equal(fits ? null : $"{option} is {value}; it must be {min} to {max}", options.Problem());
        }
    }

    [Theory]
    [InlineData("PlayersMax", -1, "PlayersMax is -1; it must be 0 to 1000")]
    [InlineData("PlayersMax", 0, null)]
    [InlineData("PlayersMax", 1_000, null)]
    [InlineData("PlayersMax", 1_001, "PlayersMax is 1001; it must be 0 to 1000")]
    [InlineData("StoredPositionsMax", 0, "StoredPositionsMax is 0; it must be 1 to 1000000")]
    [InlineData("StoredPositionsMax", 1, null)]
    [InlineData("StoredPositionsMax", 1_000_000, null)]
    [InlineData("StoredPositionsMax", 1_000_001, "StoredPositionsMax is 1000001; it must be 1 to 1000000")]
    [InlineData("ZoneCells", -1, "ZoneCells is -1; it must be 0, or at least 32")]
    [InlineData("ZoneCells", 31, "ZoneCells is 31; it must be 0, or at least 32")]
    [InlineData("ZoneCells", 32, null)]
    [InlineData("StateBytes", 64, null)]
    [InlineData("StateBytes", 65, "its motion's state and input take 65 bytes; the limit is 64")]
    [InlineData("Modules", 1, "Game.Modules[0] is null: create the module, or remove the entry")]
    public void A_game_setting_must_be_in_its_range(string setting, int value, string? problem)
    {
        var game = new TunedGame(setting, value);
        var error = Record.Exception(() => GameBounds.Define(game, new AuthorityOptions()));
        Assert.Equal(problem is null ? null : $"The game tuned-game cannot start: {problem}.", error?.Message);
    }

    [Fact]
    public Task A_setting_out_of_its_range_fails_startup() =>
        Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            TestServer.StartAsync(game: new TunedGame("PlayersMax", 1_001))
        );

    public sealed class SharedServer : IAsyncLifetime
    {
        internal TestServer Server { get; private set; } = null!;

        // No room expires while a test counts them.
        public async Task InitializeAsync() =>
            Server = await TestServer.StartAsync(
                o => o with { RoomSleepSeconds = 3_600, RoomsPerAddressMax = 250 },
                game: new MarkGame()
            );

        public async Task DisposeAsync() => await Server.DisposeAsync();
    }

    private sealed class TunedGame(string setting, int value) : Game
    {
        public override int PlayersMax => setting == nameof(PlayersMax) ? value : base.PlayersMax;

        public override int StoredPositionsMax =>
            setting == nameof(StoredPositionsMax) ? value : base.StoredPositionsMax;

        public override int ZoneCells => setting == nameof(ZoneCells) ? value : 0;

        public override IReadOnlyList<Module> Modules => new Module[setting == nameof(Modules) ? value : 0];

        protected override IMotion Motion =>
            (setting, value) switch
            {
                ("StateBytes", 64) => new WideMotion<Bytes8>(),
                ("StateBytes", 65) => new WideMotion<Bytes9>(),
                _ => new TopDown(),
            };

        protected override void Register(WorldBuilder world) { }
    }

    private sealed class WideMotion<TInput> : Motion<Bytes56, TInput>
        where TInput : unmanaged
    {
        protected override double ReachPerTick => 1;

        protected override Bytes56 Start(PeerId peer) => default;

        protected override Bytes56 Step(Bytes56 state, TInput input) => state;

        protected override Position Position(in Bytes56 state) => default;
    }

    private readonly record struct Bytes8(int A, int B);

    private readonly record struct Bytes9(byte A, byte B, byte C, byte D, byte E, byte F, byte G, byte H, byte I);

    private readonly record struct Bytes56(long A, long B, long C, long D, long E, long F, long G);
}
