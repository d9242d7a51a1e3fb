using System.Text.Json;

namespace Egregore.WebRtc.Tests.Interop;

/// <summary>A page with one RTCPeerConnection that echoes both channels. The test carries the signalling.</summary>
internal sealed class BrowserPeer(IBrowserPage page) : IAsyncDisposable
{
    private const string Script = """
        configuration => {
            const pc = window.pc = new RTCPeerConnection(configuration);
            window.channels = [
                pc.createDataChannel('reliable', { negotiated: true, id: 0 }),
                pc.createDataChannel('unreliable', { negotiated: true, id: 1, ordered: false, maxRetransmits: 0 }),
            ];
            for (const channel of channels) {
                channel.binaryType = 'arraybuffer';
                channel.onmessage = e => channel.send(e.data);
            }
            window.until = async test => {
                for (const end = performance.now() + 40000; !test(); await new Promise(r => setTimeout(r, 20)))
                    if (performance.now() > end) throw new Error(`timeout in state ${pc.connectionState}: ${test}`);
            };
            window.describe = async () => {
                await pc.setLocalDescription();
                await until(() => pc.iceGatheringState === 'complete');
                return pc.localDescription.sdp;
            };
        }
        """;

    public static async Task<BrowserPeer> OpenAsync(FirefoxFixture firefox, string configuration)
    {
        // RTCPeerConnection needs a page with an origin.
        var peer = new BrowserPeer(await firefox.OpenTabAsync("data:text/html,<title>peer</title>"));
        await peer.StartAsync(configuration);
        return peer;
    }

    public Task StartAsync(string configuration) => RunAsync($"() => ({Script})({configuration})");

    /// <summary>Lets the browser offer, and gives it the answer.</summary>
    public async Task OfferAsync(Func<string, string> answer) =>
        await RunAsync(
            "sdp => pc.setRemoteDescription({ type: 'answer', sdp })",
            answer(await GetAsync<string>("describe"))
        );

    /// <summary>Returns the browser's answer to an offer.</summary>
    public Task<string> AnswerAsync(string offer) =>
        GetAsync<string>(
            "async sdp => { await pc.setRemoteDescription({ type: 'offer', sdp }); return describe(); }",
            offer
        );

    public Task UntilAsync(string test) => RunAsync($"() => until(() => {test})");

    public Task OpenAsync() => UntilAsync("channels.every(channel => channel.readyState === 'open')");

    /// <summary>Calls a function in the page.</summary>
    public Task RunAsync(string function, params object?[] arguments) =>
        page.CallAsync(
            $"async json => {{ await ({function})(...JSON.parse(json)); return ''; }}",
            JsonSerializer.Serialize(arguments)
        );

    /// <summary>Calls a function in the page, and returns its result.</summary>
    public async Task<T> GetAsync<T>(string function, params object?[] arguments) =>
        JsonSerializer.Deserialize<T>(
            await page.CallAsync(
                $"async json => JSON.stringify(await ({function})(...JSON.parse(json)))",
                JsonSerializer.Serialize(arguments)
            )
        )!;

    public ValueTask DisposeAsync() => page.DisposeAsync();
}
