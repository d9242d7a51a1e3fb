using System.Net;
using System.Net.WebSockets;
using Egregore.Protocol;
using Egregore.WebRtc;

namespace Egregore.Tools.Bench.Net;

/// <summary>The clients of a <see cref="TransportServer"/>, on loopback. Each sends an input in every frame.</summary>
internal sealed class PacketCost : IDisposable
{
    public const int Clients = 200;
    public const int InputBytes = 16;

    private const int WarmUpMs = 5_000;
    private const int RunMs = 3_000;

    private readonly RtcEndpoint _rtc = new(new RtcEndpointOptions { Addresses = [IPAddress.Loopback] });
    private readonly RtcCertificate _certificate = RtcCertificate.Generate();
    private readonly byte[] _input = Envelope(Kind.Inputs, new byte[InputBytes]);
    private readonly Stack<IDisposable> _opened = new();
    private long _snapshots;

    /// <summary>The server's CPU time for one input and one snapshot that have arrived, in microseconds.</summary>
    public static async Task<Figure> MeasureAsync(
        BenchContext context,
        string data,
        bool usesUdp,
        CancellationToken cancellation
    )
    {
        await using var server = ChildProcess.StartCli("bench-net", "transport", data);
        var url = new Uri(await server.ReadAsync("ws:", NetProgram.WaitTimeout, cancellation).ConfigureAwait(false));
        using var load = new PacketCost();
        var senders = new Action[Clients];
        for (var i = 0; i < Clients; i++)
            senders[i] = await load.ConnectAsync(url, usesUdp, cancellation).ConfigureAwait(false);
        using var stop = new CancellationTokenSource();
        var frames = Frames.RunAsync(Clients, client => senders[client](), stop.Token);
        try
        {
            await Task.Delay(context.Scaled(WarmUpMs), cancellation).ConfigureAwait(false);
            return (await Sampling.InterleavedAsync(context.Repeats, warmUps: 0, RunAsync).ConfigureAwait(false))[0];
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await frames.ConfigureAwait(false);
        }

        async Task<double> RunAsync()
        {
            var before = await NetProgram.QueryAsync<TransportReport>(server, cancellation).ConfigureAwait(false);
            Interlocked.Exchange(ref load._snapshots, 0);
            await Task.Delay(context.Scaled(RunMs), cancellation).ConfigureAwait(false);
            var after = await NetProgram.QueryAsync<TransportReport>(server, cancellation).ConfigureAwait(false);
            var (inputs, snapshots) = (after.Inputs - before.Inputs, Interlocked.Read(ref load._snapshots));
            context.Log($"{inputs} inputs and {snapshots} snapshots arrived");
            return Math.Min(inputs, snapshots) is > 0 and var pairs
                ? (after.CpuUs - before.CpuUs) / pairs
                : throw new BenchException("no message arrived during a whole run.");
        }
    }

    public void Dispose()
    {
        while (_opened.TryPop(out var opened))
            opened.Dispose();
        _rtc.Dispose();
    }

    private static byte[] Envelope(Kind kind, byte[] payload)
    {
        var buffer = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        return buffer[..EnvelopeCodec.Write(buffer, kind, 1, payload)];
    }

    private static Task SendAsync(ClientWebSocket socket, byte[] message) =>
        socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, CancellationToken.None);

    /// <summary>Connects a client, and returns an action that sends one input.</summary>
    private async Task<Action> ConnectAsync(Uri url, bool usesUdp, CancellationToken cancellation)
    {
        var socket = Track(new ClientWebSocket { Options = { KeepAliveInterval = TimeSpan.Zero } });
        await socket.ConnectAsync(url, cancellation).ConfigureAwait(false);
        if (!usesUdp)
        {
            _ = CountAsync(socket);
            return () => SendAsync(socket, _input).Wait(cancellation);
        }

        var peer = Track(
            new RtcPeerConnection(new RtcConfiguration { Certificate = _certificate }, Track(_rtc.OpenPort()))
        );
        var channel = peer.Unreliable;
        var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        peer.ConnectionStateChanged += _ => opened.TrySetResult();
        channel.Message += (_, _) => Interlocked.Increment(ref _snapshots);
        peer.SetLocalDescription(peer.CreateOffer());
        var offer = new Signal { Type = SignalType.Offer, Data = peer.LocalDescription!.Sdp };
        await SendAsync(socket, Envelope(Kind.Signal, offer.ToArray())).ConfigureAwait(false);
        var buffer = new byte[ProtocolLimits.MessageBytesMax];
        var length = (await socket.ReceiveAsync(buffer, cancellation).ConfigureAwait(false)).Count;
        if (
            EnvelopeCodec.TryRead(buffer.AsSpan(0, length), out var envelope) != VerifyError.None
            || Signal.TryRead(envelope.Payload, out var answer) != VerifyError.None
            || !peer.TrySetRemoteDescription(new RtcSessionDescription(RtcSdpType.Answer, answer!.Data), out _)
        )
        {
            throw new BenchException("the server declined a datagram channel.");
        }

        await opened.Task.WaitAsync(NetProgram.WaitTimeout, cancellation).ConfigureAwait(false);
        return () => channel.TrySend(_input);
    }

    /// <summary>Ends with an exception when the socket is disposed.</summary>
    private async Task CountAsync(ClientWebSocket socket)
    {
        for (var buffer = new byte[1_024].AsMemory(); ; )
        {
            if ((await socket.ReceiveAsync(buffer, CancellationToken.None).ConfigureAwait(false)).EndOfMessage)
                Interlocked.Increment(ref _snapshots);
        }
    }

    private T Track<T>(T opened)
        where T : IDisposable
    {
        _opened.Push(opened);
        return opened;
    }
}
