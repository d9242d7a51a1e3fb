using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Egregore.WebRtc.Dtls;
using Org.BouncyCastle.Tls;
using Org.BouncyCastle.Tls.Crypto.Impl.BC;
using CertificateRequest = System.Security.Cryptography.X509Certificates.CertificateRequest;

namespace Egregore.WebRtc.Tests;

public sealed class DtlsSessionTests : IDisposable
{
    private static readonly RtcCertificate ClientCertificate = RtcCertificate.Generate();
    private static readonly RtcCertificate ServerCertificate = RtcCertificate.Generate();

    private readonly End _client = new(ClientCertificate, ServerCertificate, isServer: false);
    private readonly End _server = new(ServerCertificate, ClientCertificate, isServer: true);

    public void Dispose()
    {
        _client.Dispose();
        _server.Dispose();
    }

    [Fact]
    public async Task Two_ends_exchange_packets_also_several_in_a_datagram()
    {
        await ConnectAsync();

        for (var i = 1; i <= 100; i++)
        {
            var packet = RandomNumberGenerator.GetBytes(i * 11);
            Assert.Equal([packet], _server.Receive(_client.Encrypt(packet)));
            Assert.Equal([packet, [7]], _client.Receive([.. _server.Encrypt(packet), .. _server.Encrypt([7])]));
        }
    }

    [Fact]
    public async Task A_datagram_with_any_bit_changed_or_cut_off_delivers_nothing_and_does_no_harm()
    {
        await ConnectAsync();
        var datagram = _client.Encrypt([1, 2, 3]);

        for (var bit = 0; bit < 8 * datagram.Length; bit++)
        {
            byte[] forged = [.. datagram];
            forged[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Empty(_server.Receive(forged));
            Assert.Empty(_server.Receive(datagram.AsSpan(0, bit / 8)));
        }

        Assert.Empty(_client.Receive(datagram));
        Assert.Single(_server.Receive(datagram));
    }

    [Fact]
    public async Task A_datagram_is_delivered_once_and_only_if_it_is_among_the_last_64()
    {
        await ConnectAsync();
        var datagrams = Enumerable.Range(0, 200).Select(i => _client.Encrypt([(byte)i])).ToArray();

        int[] order = [0, 0, 2, 1, 1, 2, 66, 2, 3, 3, 65, 64, 199, 135, 136, 66];
        var delivered = order.SelectMany(i => _server.Receive(datagrams[i])).Select(packet => (int)packet[0]);

        Assert.Equal([0, 2, 1, 66, 3, 65, 64, 199, 136], delivered.ToArray());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_unexpected_certificate_fails_before_any_data(bool isServer)
    {
        using var impostor = new End(
            RtcCertificate.Generate(),
            isServer ? ClientCertificate : ServerCertificate,
            isServer
        );
        var victim = isServer ? _client : _server;

        await HandshakeAsync(victim, impostor);

        Assert.Equal(DtlsState.Failed, victim.Session.State);
        Assert.Contains("fingerprint", victim.Session.Error, StringComparison.Ordinal);
        Assert.Empty(victim.Encrypt([1]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_right_certificate_is_useless_without_its_key(bool isServer)
    {
        var (stolen, other) = isServer
            ? (ServerCertificate, ClientCertificate)
            : (ClientCertificate, ServerCertificate);
        using var impostor = new End(new(stolen.Der, RtcCertificate.Generate().PrivateKey), other, isServer);
        var victim = isServer ? _client : _server;

        await HandshakeAsync(victim, impostor);

        Assert.Contains("decrypt_error", victim.Session.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_client_must_present_exactly_one_certificate(int certificates) =>
        Assert.Contains("exactly one", await AttackAsync(certificates, NamedGroup.secp256r1), StringComparison.Ordinal);

    [Fact]
    public async Task A_client_cannot_choose_an_expensive_curve() =>
        Assert.Contains("curve", await AttackAsync(certificates: 1, NamedGroup.sect571r1), StringComparison.Ordinal);

    [Fact]
    public async Task A_certificate_with_an_expensive_key_is_refused()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP521);
        var request = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256);
        using var signed = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch);
        var expensive = new RtcCertificate(signed.RawData, ClientCertificate.PrivateKey);
        using var client = new End(expensive, ServerCertificate, isServer: false);
        using var server = new End(ServerCertificate, expensive, isServer: true);

        await HandshakeAsync(client, server);

        Assert.Contains("P-256", server.Session.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_certificate_whose_key_is_off_the_curve_is_refused()
    {
        var der = ClientCertificate.Der.ToArray();
        using var parsed = X509CertificateLoader.LoadCertificate(der);
        var point = parsed.GetPublicKey();
        der[der.AsSpan().IndexOf(point) + point.Length - 1] ^= 1;
        var invalid = new RtcCertificate(der, ClientCertificate.PrivateKey);
        using var client = new End(invalid, ServerCertificate, isServer: false);
        using var server = new End(ServerCertificate, invalid, isServer: true);

        await HandshakeAsync(client, server);

        Assert.Contains("Invalid point", server.Session.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_generated_certificate_is_current_and_signed_by_its_own_key()
    {
        using var parsed = X509CertificateLoader.LoadCertificate(ClientCertificate.Der);
        using var key = parsed.GetECDsaPublicKey()!;
        var parts = new AsnReader(ClientCertificate.Der, AsnEncodingRules.DER).ReadSequence();
        var content = parts.ReadEncodedValue().ToArray();
        parts.ReadSequence();
        var signature = parts.ReadBitString(out _);

        Assert.True(
            key.VerifyData(content, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence)
        );
        Assert.InRange(TimeProvider.System.GetLocalNow().DateTime, parsed.NotBefore, parsed.NotAfter);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task A_lost_flight_is_repeated_and_no_nonce_is_used_twice(int lost)
    {
        var flights = 0;
        await HandshakeAsync(_client, _server, isLost: () => ++flights == lost);

        Assert.Single(_server.Receive(_client.Encrypt([1])));
        Assert.Single(_client.Receive(_server.Encrypt([1])));
        Assert.Distinct(_client.RecordNumbers);
    }

    [Fact]
    public async Task Peers_that_stall_delay_no_other_handshake()
    {
        var stalled = Enumerable
            .Range(0, 600)
            .Select(_ => new End(ServerCertificate, ClientCertificate, true) { NetworkHash = 1 })
            .ToList();
        stalled.ForEach(end => end.Invoke(end.Session.Start));

        await ConnectAsync();

        Assert.All(stalled, end => Assert.Equal(DtlsState.Handshaking, end.Session.State));
        stalled.ForEach(end => end.Dispose());
    }

    [Fact]
    public async Task Close_notify_closes_the_other_end()
    {
        await ConnectAsync();

        _client.Dispose();
        _server.Receive(_client.TakeSent()[^1]);

        Assert.Equal(DtlsState.Closed, _server.Session.State);
    }

    private static Task HandshakeAsync(End a, End b, Func<bool>? isLost = null)
    {
        a.Invoke(a.Session.Start);
        b.Invoke(b.Session.Start);
        return Peers.UntilAsync(() =>
        {
            Deliver(a, b);
            Deliver(b, a);
            return a.Session.State != DtlsState.Handshaking && b.Session.State != DtlsState.Handshaking;
        });

        void Deliver(End from, End to)
        {
            foreach (var datagram in from.TakeSent().Where(_ => isLost?.Invoke() != true))
                to.Receive(datagram);
        }
    }

    private async Task ConnectAsync()
    {
        await HandshakeAsync(_client, _server);
        Assert.Equal((null, null), (_client.Session.Error, _server.Session.Error));
    }

    /// <summary>Returns the server's error.</summary>
    private async Task<string?> AttackAsync(int certificates, int curve)
    {
        var attacker = new HandshakeThread(Peers.WaitTimeout, flight => _server.Receive(flight));
        await attacker.StartAsync(networkHash: 0, Connect, _ => { });
        await Peers.UntilAsync(() =>
        {
            Array.ForEach(_server.TakeSent(), datagram => attacker.Enqueue(datagram));
            return _server.Session.State != DtlsState.Handshaking;
        });
        attacker.Close();
        return _server.Session.Error;

        byte[] Connect(DatagramTransport transport)
        {
            new DtlsClientProtocol().Connect(new Attacker(certificates, curve), transport);
            return [];
        }
    }

    private sealed class Attacker(int certificates, int curve) : DefaultTlsClient(new BcTlsCrypto()), TlsAuthentication
    {
        public override TlsAuthentication GetAuthentication() => this;

        public void NotifyServerCertificate(TlsServerCertificate serverCertificate) { }

        public TlsCredentials? GetClientCredentials(Org.BouncyCastle.Tls.CertificateRequest certificateRequest) =>
            certificates == 0
                ? null
                : new BcDefaultTlsCredentialedSigner(
                    new(m_context),
                    (BcTlsCrypto)Crypto,
                    ClientCertificate.PrivateKey,
                    new([.. Enumerable.Repeat(Crypto.CreateCertificate(ClientCertificate.Der), certificates)]),
                    certificateRequest.SupportedSignatureAlgorithms[0]
                );

        protected override ProtocolVersion[] GetSupportedVersions() => ProtocolVersion.DTLSv12.Only();

        protected override IList<int> GetSupportedGroups(IList<int> namedGroupRoles) => [curve];
    }

    private sealed class End : IDtlsOwner, IDisposable
    {
        private readonly List<byte[]> _sent = [];

        public End(RtcCertificate own, RtcCertificate peer, bool isServer) =>
            Session = new DtlsSession(this, own, peer.Fingerprint, isServer);

        public DtlsSession Session { get; }

        public List<ulong> RecordNumbers { get; } = [];

        public int NetworkHash { get; init; }

        public TimeSpan HandshakeTimeout => 2 * Peers.WaitTimeout;

        public void SendDatagram(ReadOnlySpan<byte> datagram)
        {
            _sent.Add(datagram.ToArray());
            while (RecordLayer.Next(ref datagram) is { IsEmpty: false } record)
                RecordNumbers.Add(RecordLayer.NumberOf(record));
        }

        public void Invoke(Action action)
        {
            lock (_sent)
                action();
        }

        public byte[][] TakeSent()
        {
            lock (_sent)
            {
                var sent = _sent.ToArray();
                _sent.Clear();
                return sent;
            }
        }

        public byte[] Encrypt(byte[] packet)
        {
            TakeSent();
            Session.Send(packet);
            return TakeSent().SingleOrDefault([]);
        }

        public List<byte[]> Receive(ReadOnlySpan<byte> datagram)
        {
            List<byte[]> packets = [];
            var buffer = new byte[DtlsSession.PacketBytesMax];
            lock (_sent)
            {
                for (int length; (length = Session.Read(ref datagram, buffer)) > 0; )
                    packets.Add(buffer[..length]);
            }

            return packets;
        }

        public void Dispose() => Invoke(Session.Dispose);
    }
}
