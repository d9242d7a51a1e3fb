using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Threading.Channels;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Turn;

namespace Egregore.WebRtc.Host;

/// <summary>
/// Connects a <see cref="TurnClient"/> to its server: through a TCP or TLS stream, or through a UDP socket of its own,
/// because a server identifies an allocation by the client's address. Its callers hold the connection's lock.
/// </summary>
internal sealed class TurnRelay : ITurnOutput, IIceLink, IHostClient, IDisposable
{
    // Messages that wait for the stream. More are dropped, like datagrams.
    private const int WritesMax = 512;

    private readonly PeerTransport _transport;
    private readonly TransportAddress _address;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Channel<byte[]> _writes = Channel.CreateBounded<byte[]>(WritesMax);
    private HostSocket? _socket;

    public TurnRelay(
        PeerTransport transport,
        RtcIceServer server,
        IceServerUrl url,
        TransportAddress address,
        int redirects
    )
    {
        _transport = transport;
        Server = server;
        Url = url;
        _address = address;
        Redirects = redirects;
        var isStream = url.Kind != IceServerKind.TurnUdp;
        Client = new TurnClient(
            this,
            server.Username ?? "",
            server.Credential ?? "",
            isStream,
            RandomNumberGenerator.Fill
        );
    }

    public RtcIceServer Server { get; }

    public IceServerUrl Url { get; }

    public int Redirects { get; }

    public TurnClient Client { get; }

    /// <summary>The relayed address; null until it is allocated.</summary>
    public IceBase? Base { get; set; }

    private long NowUs => _transport.Host.NowUs;

    public void Start(RemoteCertificateValidationCallback? validate)
    {
        if (Url.Kind != IceServerKind.TurnUdp)
            _ = RunStreamAsync(validate);
        else if ((_socket = _transport.Host.TryOpenSocket(_address, this)) is null)
            OnFailed("could not open a socket");
        else
            Client.Start(NowUs);
    }

    public void Send(in TransportAddress to, ReadOnlySpan<byte> datagram) => Client.Send(to, datagram, NowUs);

    public void SendToServer(ReadOnlySpan<byte> message)
    {
        if (_socket is not null)
            _socket.Send(_address, message);
        else
            _writes.Writer.TryWrite(message.ToArray());
    }

    public bool OnDatagram(HostSocket socket, in TransportAddress remote, ReadOnlySpan<byte> datagram)
    {
        if (remote != _address)
            return false;
        using var scope = _transport.Enter();
        Client.Receive(datagram, NowUs);
        return true;
    }

    public void OnData(in TransportAddress peer, ReadOnlySpan<byte> data) => _transport.Receive(Base!, peer, data);

    public void OnAllocated(in TransportAddress relayed) => _transport.Servers.OnAllocated(this, relayed);

    public void OnRedirect(in TransportAddress server) => _transport.Servers.OnRedirect(this, server);

    public void OnFailed(string reason) => _transport.Servers.OnFailed(this, reason);

    /// <summary>Releases the allocation. A stream gets two seconds to send what is queued.</summary>
    public void Dispose()
    {
        Client.Close(NowUs);
        _socket?.Dispose();
        _writes.Writer.TryComplete();
        _stopping.CancelAfter(TimeSpan.FromSeconds(2));
    }

    private async Task RunStreamAsync(RemoteCertificateValidationCallback? validate)
    {
        var stopping = _stopping.Token;
        try
        {
            using var tcp = new TcpClient(_address.ToIPAddress().AddressFamily) { NoDelay = true };
            await tcp.ConnectAsync(_address.ToEndPoint(), stopping).ConfigureAwait(false);
            using var tls = Url.Kind == IceServerKind.TurnTls ? new SslStream(tcp.GetStream(), false, validate) : null;
            if (tls is not null)
            {
                var options = new SslClientAuthenticationOptions { TargetHost = Url.Host };
                await tls.AuthenticateAsClientAsync(options, stopping).ConfigureAwait(false);
            }

            using (_transport.Enter())
                Client.Start(NowUs);
            var stream = (Stream?)tls ?? tcp.GetStream();
            var first = await Task.WhenAny(WriteAsync(stream, stopping), ReadAsync(stream, stopping))
                .ConfigureAwait(false);
            await first.ConfigureAwait(false);
        }
        catch (Exception e)
            when (e is IOException or SocketException or OperationCanceledException or AuthenticationException)
        {
            using var scope = _transport.Enter();
            OnFailed(e.Message);
        }
    }

    private async Task WriteAsync(Stream stream, CancellationToken stopping)
    {
        await foreach (var message in _writes.Reader.ReadAllAsync(stopping).ConfigureAwait(false))
            await stream.WriteAsync(message, stopping).ConfigureAwait(false);
    }

    private async Task ReadAsync(Stream stream, CancellationToken stopping)
    {
        var reader = new TurnStreamReader();
        while (await stream.ReadAsync(reader.Free, stopping).ConfigureAwait(false) is > 0 and var read)
        {
            reader.Advance(read);
            using var scope = _transport.Enter();
            int length;
            while ((length = reader.Next(out var message)) > 0)
            {
                Client.Receive(message, NowUs);
                reader.Consume(length);
            }

            if (length < 0)
                throw new IOException("the server does not speak TURN");
        }

        throw new IOException("the server has closed the connection");
    }
}
