using System.Collections.Concurrent;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Server.Core.Routing;
using Egregore.Server.Sockets;
using Egregore.World.Replication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Tools.Bench.Net;

/// <summary>
/// The server's sockets without a world behind them. It counts the inputs that come in. One thread sends every client a
/// snapshot in each frame, as a world's loop does: as a datagram if the client has a channel.
/// </summary>
internal sealed class TransportServer : IConnectionTransport, IStartupFilter
{
    public const int SnapshotBytes = 100;

    private readonly ConcurrentQueue<Connection> _connections = new();
    private readonly byte[] _snapshot = new byte[SnapshotBytes];
    private IServiceProvider _services = null!;
    private long _inputs;
    private uint _tick;

    public AuthorityOptions Limits { get; } = new();

    public long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public AddressSlots Slots { get; } = new(PacketCost.Clients, PacketCost.Clients);

    public AddressRate Messages { get; } = new(perSecond: 1_000, burstSeconds: 1, TimeProvider.System);

    public bool NeedsImmediateReads => false;

    /// <summary>The server's process.</summary>
    public static async Task RunAsync(string data)
    {
        var host = new TransportServer();
        var options = new ServerOptions
        {
            Url = "http://127.0.0.1:0",
            DataFolder = data,
            UdpPort = 0,
            UdpHost = "127.0.0.1",
        };
        await using var server = await NetProgram
            .ServeAsync(options, services => services.AddSingleton<IStartupFilter>(host))
            .ConfigureAwait(false);
        _ = Frames.RunAsync(1, _ => host.SendSnapshots(), CancellationToken.None);
        NetProgram.Answer($"ws://{server.Address.Authority}", () =>
            new TransportReport(Environment.CpuUsage.TotalTime.TotalMicroseconds, host._inputs)
        );
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            _services = app.ApplicationServices;
            app.Run(context => _services.GetRequiredService<SocketEndpoint>().HandleAsync(context, this));
        };

    public void OnOpened(Connection connection) =>
        _services.GetRequiredService<UdpServer>().Attach(connection, this, new DefaultHttpContext());

    public void Receive(Connection connection, ReadOnlySpan<byte> message, int frameBytes)
    {
        if (EnvelopeCodec.TryRead(message, out var envelope) != VerifyError.None)
            return;
        if (envelope.Header.Kind != Kind.Inputs)
        {
            if (Signal.TryRead(envelope.Payload, out var signal) == VerifyError.None)
                connection.Datagrams!.OnSignal(signal!);
            return;
        }

        if (!connection.ReadState.HasSentHello)
            _connections.Enqueue(connection);
        connection.ReadState.HasSentHello = true;
        Interlocked.Increment(ref _inputs);
    }

    public void OnReadCompleted(Connection connection) { }

    public void OnClosed(Connection connection) => connection.Datagrams?.Close();

    private void SendSnapshots()
    {
        _tick++;
        foreach (var connection in _connections)
        {
            if (connection.Datagrams is { IsOpen: true } path)
                path.TrySendSnapshot(_tick, _tick, _snapshot, default(SnapshotSet));
            else
                connection.Send(Kind.Snapshot, _tick, _snapshot);
            connection.Flush();
        }
    }
}

/// <summary>The CPU time of a <see cref="TransportServer"/>'s process so far, and the inputs it has received.</summary>
internal sealed record TransportReport(double CpuUs, long Inputs);
