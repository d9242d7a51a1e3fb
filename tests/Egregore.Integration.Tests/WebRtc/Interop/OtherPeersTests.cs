using System.Diagnostics;
using System.Text.Json;

namespace Egregore.WebRtc.Tests.Interop;

/// <summary>
/// Tests against libdatachannel (through node-datachannel) and pion, in both roles. Each runs in a process that echoes
/// both channels, and exchanges signals as lines of JSON.
/// </summary>
[Trait("Suite", "Full")]
public sealed class OtherPeersTests
{
    [NodeTheory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, 3)]
    public Task Libdatachannel_echoes(bool weOffer, int lossPercent) =>
        EchoAsync(
            new("node", ["peer.mjs"]) { WorkingDirectory = OtherPeers.NodeFolder },
            weOffer,
            262_144,
            lossPercent
        );

    [PionTheory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, 3)]
    public Task Pion_echoes(bool weOffer, int lossPercent) =>
        EchoAsync(new(OtherPeers.Pion), weOffer, 60_000, lossPercent);

    private static async Task EchoAsync(ProcessStartInfo start, bool weOffer, int largest, int lossPercent)
    {
        using var host = new RtcEndpoint(new RtcEndpointOptions { IncludeLoopback = true });
        using var ours = new RtcPeerConnection(new(), host);
        start.ArgumentList.Add(weOffer ? "answer" : "offer");
        start.RedirectStandardInput = start.RedirectStandardOutput = true;
        using var process = Process.Start(start)!;
        try
        {
            if (weOffer)
                Write("offer", ours.Offer());
            // Each of the two channels reports that it is open.
            for (var open = 0; open < 2; )
            {
                var line = JsonDocument.Parse(
                    (await process.StandardOutput.ReadLineAsync().WaitAsync(Peers.WaitTimeout))!
                );
                if (line.RootElement.TryGetProperty("candidate", out var candidate))
                    ours.TryAddIceCandidate(new() { Candidate = candidate.GetString()! }, out _);
                else if (!line.RootElement.TryGetProperty("sdp", out var sdp))
                    open++;
                else if (weOffer)
                    ours.Accept(sdp.GetString()!);
                else
                    Write("answer", ours.Answer(sdp.GetString()!));
            }

            await ours.OpenAsync();
            host.AddLoss(lossPercent);
            await Peers.AssertEchoesAsync(ours, largest);
        }
        finally
        {
            process.Kill();
        }

        void Write(string type, string sdp) =>
            process.StandardInput.WriteLine(JsonSerializer.Serialize(new { type, sdp }));
    }
}
