namespace Egregore.WebRtc.Tests.Interop;

/// <summary>The tests that every browser must pass. Each browser has a class that calls them.</summary>
public abstract class BrowserTests
{
    private protected abstract Task<BrowserPeer> OpenPageAsync();

    /// <summary>The browser echoes both channels, and then the offerer closes.</summary>
    private protected async Task EchoAsync(bool weOffer, int lossPercent)
    {
        using var host = new RtcEndpoint();
        using var ours = new RtcPeerConnection(new(), host);
        await using var page = await OpenPageAsync();
        if (weOffer)
            ours.Accept(await page.AnswerAsync(ours.Offer()));
        else
            await page.OfferAsync(ours.Answer);
        await Task.WhenAll(ours.OpenAsync(), page.OpenAsync());

        host.AddLoss(lossPercent);
        await Peers.AssertEchoesAsync(ours, 262_144);
        (host.SendHook, host.ReceiveHook) = (null, null);

        if (weOffer)
            ours.Close();
        else
            await page.RunAsync("() => pc.close()");
        await ours.StateAsync(RtcPeerConnectionState.Closed);
        await page.UntilAsync("channels.every(channel => channel.readyState === 'closed')");
    }

    /// <summary>A message bounces between the browser and a server's datagram channel.</summary>
    private protected async Task DatagramsAsync()
    {
        using var host = new RtcEndpoint();
        await using var page = await OpenPageAsync();
        RtcDatagramChannel? served = null;
        var bounces = 0;
        await page.OfferAsync(offer =>
        {
            var addresses = host.Sockets.Select(socket => socket.Local.ToIPAddress());
            served = new(host, RtcCertificate.Generate(), offer, addresses, OnMessage);
            return served.Answer;
        });
        using (served)
        {
            await page.OpenAsync();
            await page.RunAsync("() => channels[1].send(new Uint8Array(40))");
            await Peers.UntilAsync(() => Volatile.Read(ref bounces) == 100);
        }

        void OnMessage(ReadOnlySpan<byte> message)
        {
            if (Interlocked.Increment(ref bounces) < 100)
                served!.Send(message);
        }
    }
}
