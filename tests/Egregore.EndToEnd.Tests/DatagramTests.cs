using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Egregore.Tools.Bench.Nodes;
using Egregore.WebRtc.Tests.Interop;

namespace Egregore.EndToEnd.Tests;

/// <summary>Browsers send their inputs as datagrams over a lossy path, and fall back when that dies.</summary>
[Trait("Suite", "Full")]
public sealed class DatagramTests(BrowserFixture chromium, FirefoxFixture firefox)
    : IClassFixture<BrowserFixture>,
        IClassFixture<FirefoxFixture>
{
    private const string Join = """
        async (port) => {
          // The server's candidate leads to the lossy path.
          const { setRemoteDescription } = RTCPeerConnection.prototype;
          RTCPeerConnection.prototype.setRemoteDescription = function ({ type, sdp }) {
            return setRemoteDescription.call(this, { type, sdp: sdp.replace(/\d+ typ host/, `${port} typ host`) });
          };
          window.world = await (await import('/egregore.js')).join({ runtime: 'first' });
          window.wait = (ms) => new Promise((waited) => setTimeout(waited, ms));
          window.jump = 0;
          world.move(() => ({ jump }));
          while (!world.jumpers.get(world.me.id) || !world.figures().datagrams) await wait(10);
          return '';
        }
        """;

    // It returns the presses that the server has run, and the number of taps after which the channel was open.
    private const string Tap = """
        async (taps) => {
          const presses = () => world.jumpers.get(world.me.id).presses;
          let [before, open] = [presses(), 0];
          for (let i = 0; i < taps; i++) {
            for (jump of [1, 0]) await wait(250);
            open += world.figures().datagrams;
          }
          await wait(1500);
          return `${presses() - before} ${open}`;
        }
        """;

    // It returns once the server has run a press while the channel was open, or closed.
    private const string Press = """
        async (channel) => {
          const own = () => world.jumpers.get(world.me.id);
          const hasChannel = () => (world.figures().datagrams ? 'open' : 'closed') === channel;
          for (let isDone = false; !isDone; ) {
            const hadChannel = hasChannel();
            for (jump of [1, 0]) while (+own().isDown !== jump) await wait(10);
            isDone = hadChannel && hasChannel();
          }
          return '';
        }
        """;

    private delegate Task<string> Call(string script, string argument);

    [Fact]
    public Task Chromium_plays_over_datagrams_and_falls_back() => InChromiumAsync(PressAsync);

    [FirefoxFact]
    public Task Firefox_plays_over_datagrams_and_falls_back() => InFirefoxAsync(PressAsync);

    [Fact]
    [Trait("Suite", "Soak")]
    public Task Chromium_loses_no_tap_and_falls_back_within_a_second() => InChromiumAsync(TapAsync);

    [FirefoxFact]
    [Trait("Suite", "Soak")]
    public Task Firefox_loses_no_tap_and_falls_back_within_a_second() => InFirefoxAsync(TapAsync);

    private async Task InChromiumAsync(Func<Call, LossyPath, Task> play)
    {
        using var path = new LossyPath();
        using var server = await path.StartServerAsync();
        await using var ada = await chromium.VisitAsync(server.Address + "/health");
        await play(ada.Page.EvaluateAsync<string>, path).WaitAsync(Patience.Time);
    }

    private async Task InFirefoxAsync(Func<Call, LossyPath, Task> play)
    {
        using var path = new LossyPath();
        using var server = await path.StartServerAsync();
        await using var page = await firefox.OpenTabAsync(server.Address + "/health");
        await play(page.CallAsync, path);
    }

    private static async Task PressAsync(Call call, LossyPath path)
    {
        await call(Join, $"{path.Port}");
        // Far more datagrams than the channel needs to stay open.
        for (var before = path.Up; path.Up < before + 100; )
            await call(Press, "open");
        path.IsDead = true;
        await call(Press, "closed");
    }

    private static async Task TapAsync(Call call, LossyPath path)
    {
        await call(Join, $"{path.Port}");
        var (up, down, clock) = (path.Up, path.Down, System.Diagnostics.Stopwatch.StartNew());
        Assert.Equal("30 30", await call(Tap, "30"));
        // A few datagrams for each change, and little more than their acknowledgements in return.
        Assert.InRange((path.Up - up) / clock.Elapsed.TotalSeconds, 8, 40);
        Assert.InRange((path.Down - down) / clock.Elapsed.TotalSeconds, 3, 8);

        path.IsDead = true;
        Assert.Matches("^10 [0-2]$", await call(Tap, "10"));
    }

    /// <summary>Forwards one client's datagrams from another port, and loses one in twenty.</summary>
    private sealed class LossyPath : IDisposable
    {
        // Firefox sends to loopback only if the machine has no other address.
        private static readonly IPAddress Address = NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses.Select(unicast => unicast.Address))
            .FirstOrDefault(address =>
                address.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(address)
            )
            ?? IPAddress.Loopback;

        private readonly UdpClient _socket = new(new IPEndPoint(Address, 0));

        public int Port => ((IPEndPoint)_socket.Client.LocalEndPoint!).Port;

        public bool IsDead { get; set; }

        public int Up { get; private set; }

        public int Down { get; private set; }

        public Task<ServerProcess> StartServerAsync()
        {
            var port = Postgres.FreePort();
            _ = ForwardAsync(new IPEndPoint(Address, port));
            return ServerProcess.StartAsync(
                ServerProcess.Game("Trampoline", "tests/games"),
                "--udp-port",
                $"{port}",
                "--udp-host",
                $"{Address}"
            );
        }

        public void Dispose() => _socket.Dispose();

        private async Task ForwardAsync(IPEndPoint server)
        {
            IPEndPoint? client = null;
            while (true)
            {
                var datagram = await _socket.ReceiveAsync();
                client ??= datagram.RemoteEndPoint;
                var isUp = datagram.RemoteEndPoint.Equals(client);
                if (!IsDead && (isUp || datagram.RemoteEndPoint.Equals(server)) && (isUp ? ++Up : ++Down) % 20 != 0)
                    await _socket.SendAsync(datagram.Buffer, isUp ? server : client);
            }
        }
    }
}
