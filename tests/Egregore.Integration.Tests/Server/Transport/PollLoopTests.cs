using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Egregore.Server.Transport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Egregore.Server.Tests.Transport;

public sealed class PollLoopTests : IDisposable
{
    private const int Bytes = 20_000;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private readonly PollLoop _loop = new("test patient", batchDelayMs: 1, NullLogger.Instance);
    private readonly PollLoop _prompt = new("test prompt", batchDelayMs: 0, NullLogger.Instance);

    public void Dispose()
    {
        _loop.Dispose();
        _prompt.Dispose();
    }

    [Fact]
    public async Task A_connection_that_can_wait_moves_to_the_patient_loop_without_losing_data()
    {
        var (client, connection) = await ConnectAsync();
        using var _ = client;
        await using var served = connection;
        var handler = new Collector(connection.Socket, echo: false);
        var sending = Task.Run(() =>
        {
            for (var i = 0; i < Bytes; i++)
                client.Send([(byte)i]);
        });
        await Task.Delay(5);
        connection.TakeOver(handler, prompt: false);
        await sending;
        for (var i = 0; i < Bytes; i++)
            Assert.Equal((byte)i, (await handler.ReadAsync()).Value);
        // The data so far may have arrived in fewer reads than the prompt loop handles before the move.
        for (var i = 0; i < 3; i++)
        {
            client.Send([0]);
            await handler.ReadAsync();
        }

        client.Send([1]);
        Assert.Equal((1, "test patient"), await handler.ReadAsync());
        client.Shutdown(SocketShutdown.Both);
        await handler.WhenEnded.WaitAsync(WaitTimeout);
    }

    [Fact]
    public async Task A_hello_and_the_messages_after_the_welcome_do_not_wait_for_other_connections()
    {
        var (client, connection) = await ConnectAsync();
        using var _ = client;
        await using var served = connection;
        var handler = new Collector(connection.Socket, echo: false);
        connection.TakeOver(handler, prompt: false);
        for (var i = 0; i < 3; i++)
        {
            client.Send([7]);
            Assert.Equal((7, "test prompt"), await handler.ReadAsync());
        }
    }

    [Fact]
    public async Task Other_connections_stay_on_their_current_loop()
    {
        var (client, connection) = await ConnectAsync();
        using var _ = client;
        await using var served = connection;
        var handler = new Collector(connection.Socket, echo: false);
        connection.TakeOver(handler, prompt: true);
        client.Send([7]);
        Assert.Equal((7, "test prompt"), await handler.ReadAsync());
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_prompt_loop_does_not_wait_for_other_connections()
    {
        var (client, connection) = await ConnectAsync();
        using var _ = client;
        await using var served = connection;
        connection.TakeOver(new Collector(connection.Socket, echo: true), prompt: true);
        var min = TimeSpan.MaxValue;
        var answer = new byte[1];
        for (var i = 0; i < 500; i++)
        {
            var started = Stopwatch.GetTimestamp();
            client.Send([(byte)i]);
            client.Receive(answer);
            var took = Stopwatch.GetElapsedTime(started);
            min = took < min ? took : min;
        }

        // A patient loop takes more than a millisecond for each of them.
        Assert.InRange(min.TotalMilliseconds, 0, 0.9);
    }

    [Fact]
    public async Task A_connection_that_is_closed_while_it_moves_is_closed()
    {
        for (var i = 0; i < 200; i++)
        {
            var (client, connection) = await ConnectAsync();
            using var _ = client;
            var closing = i % 2 == 0 ? connection.DisposeAsync().AsTask() : null;
            connection.TakeOver(new Collector(connection.Socket, echo: false), prompt: false);
            await (closing ?? connection.DisposeAsync().AsTask()).WaitAsync(WaitTimeout);
            Assert.Equal(0, client.Receive(new byte[1]));
        }
    }

    [Fact]
    public async Task A_reset_ends_a_connection_that_is_paused_without_more_bytes()
    {
        var (client, connection) = await ConnectAsync();
        await using var served = connection;
        var handler = new Collector(connection.Socket, echo: false);
        connection.TakeOver(handler, prompt: true);
        client.Send([1]);
        await handler.ReadAsync();
        connection.Socket.Pause();
        client.Send([2]);
        client.LingerState = new LingerOption(enable: true, seconds: 0);
        client.Dispose();
        await handler.WhenEnded.WaitAsync(WaitTimeout);
        Assert.Equal(0, handler.Unread);
    }

    private async Task<(Socket Client, PollConnection Connection)> ConnectAsync()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.Connect(listener.LocalEndPoint!);
        var accepted = await listener.AcceptAsync();
        accepted.NoDelay = true;
        var connection = new PollConnection(accepted, _prompt, _loop, "test");
        connection.Socket.Start();
        return (client, connection);
    }

    private sealed class Collector(PollSocket socket, bool echo) : IPollHandler
    {
        private readonly Channel<(int Value, string? Thread)> _bytes = Channel.CreateUnbounded<(
            int Value,
            string? Thread
        )>();
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Unread => _bytes.Reader.Count;

        public Task WhenEnded => _ended.Task;

        public async Task<(int Value, string? Thread)> ReadAsync() =>
            await _bytes.Reader.ReadAsync().AsTask().WaitAsync(WaitTimeout);

        public void Received(Span<byte> data)
        {
            if (echo)
                socket.Send(data);
            foreach (var value in data)
                _bytes.Writer.TryWrite((value, Thread.CurrentThread.Name));
        }

        // Called once at most.
        public void Ended() => _ended.SetResult();
    }
}
