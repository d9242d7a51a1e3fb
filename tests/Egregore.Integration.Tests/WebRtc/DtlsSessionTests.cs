using Egregore.WebRtc.Dtls;

namespace Egregore.WebRtc.Tests;

public sealed class DtlsSessionTests
{
    private readonly RtcCertificate _a = RtcCertificate.Generate();
    private readonly RtcCertificate _b = RtcCertificate.Generate();

    [Fact]
    public void Two_ends_agree_on_aes_gcm_and_exchange_packets()
    {
        using var client = new DtlsSession(_a, server: false);
        using var server = new DtlsSession(_b, server: true);
        Start(client, server);
        Run(client, server);

        Assert.Equal(DtlsState.Connected, client.State);
        Assert.Equal(DtlsState.Connected, server.State);

        Span<byte> datagram = new byte[1500],
            clear = new byte[1500];
        for (var i = 1; i <= 100; i++)
        {
            var packet = new byte[i * 11];
            Random.Shared.NextBytes(packet);
            var length = client.Write(packet, datagram);
            Assert.Equal(packet.Length + DtlsSession.OverheadBytes, length);
            server.Receive(datagram[..length]);
            Assert.Equal(packet, clear[..server.Read(clear)].ToArray());
            Assert.Equal(0, server.Read(clear));
        }
    }

    [Fact]
    public void Replayed_and_forged_datagrams_deliver_nothing()
    {
        using var client = new DtlsSession(_a, server: false);
        using var server = new DtlsSession(_b, server: true);
        Start(client, server);
        Run(client, server);
        Span<byte> datagram = new byte[1500],
            clear = new byte[1500];
        var length = client.Write([1, 2, 3], datagram);
        server.Receive(datagram[..length]);
        Assert.Equal(3, server.Read(clear));
        server.Receive(datagram[..length]);
        Assert.Equal(0, server.Read(clear));
        length = client.Write([1, 2, 3], datagram);
        datagram[length - 1] ^= 1;
        server.Receive(datagram[..length]);
        Assert.Equal(0, server.Read(clear));
        Assert.Equal(DtlsState.Connected, server.State);
    }

    [Fact]
    public void An_unexpected_certificate_fails_before_any_data()
    {
        using var client = new DtlsSession(_a, server: false);
        using var server = new DtlsSession(_b, server: true);
        client.Start(_a.Fingerprint);
        server.Start(_a.Fingerprint);
        Run(client, server);

        Assert.Equal(DtlsState.Failed, client.State);
        Assert.Contains("fingerprint", client.Error, StringComparison.Ordinal);
        Assert.Equal(0, client.Write([1], new byte[100]));
    }

    [Fact]
    public void A_lost_flight_is_repeated_by_its_timer()
    {
        using var client = new DtlsSession(_a, server: false);
        using var server = new DtlsSession(_b, server: true);
        Start(client, server);
        Span<byte> datagram = new byte[1500];
        Assert.True(client.DequeueRecord(datagram) > 0);
        Assert.Equal(0, client.DequeueRecord(datagram));
        Assert.InRange(client.TimeoutUs, 1, 200_000);
        var until = DateTime.UtcNow.AddSeconds(5);
        var length = 0;
        // OpenSSL reads the system clock, so this is the only wait in real time.
        while (length == 0 && DateTime.UtcNow < until)
        {
            Thread.Sleep(TimeSpan.FromMicroseconds(Math.Max(client.TimeoutUs, 100)));
            client.OnTimer();
            length = client.DequeueRecord(datagram);
        }

        server.Receive(datagram[..length]);
        Run(client, server);
        Assert.Equal(DtlsState.Connected, client.State);
    }

    [Fact]
    public void Close_notify_closes_the_other_end()
    {
        using var client = new DtlsSession(_a, server: false);
        using var server = new DtlsSession(_b, server: true);
        Start(client, server);
        Run(client, server);
        client.Close();
        Run(client, server);
        Assert.Equal(DtlsState.Closed, server.State);
    }

    private void Start(DtlsSession client, DtlsSession server)
    {
        server.Start(_a.Fingerprint);
        client.Start(_b.Fingerprint);
    }

    private static void Run(DtlsSession a, DtlsSession b)
    {
        for (var i = 0; i < 100 && Move(a, b) | Move(b, a); i++) { }
    }

    private static bool Move(DtlsSession from, DtlsSession to)
    {
        Span<byte> datagram = new byte[4500],
            clear = new byte[4500];
        var moved = false;
        for (int length; (length = from.DequeueRecord(datagram)) > 0; moved = true)
        {
            to.Receive(datagram[..length]);
            while (to.Read(clear) > 0) { }
        }

        return moved;
    }
}
