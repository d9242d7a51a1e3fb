using System.Net;
using System.Net.WebSockets;
using Egregore.Npcs.Protocol;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Npcs.Server;

/// <summary>
/// Runs minds for all worlds of one server, on one thread, and reconnects when the server comes back.
/// </summary>
/// <param name="game">The class of the server's game.</param>
/// <param name="log">Receives a line whenever the connection changes.</param>
internal sealed class MachineHost(Type game, Action<string> log)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(2);

    private (ulong Seed, MindHost Minds)? _loaded;

    public required Uri Url { get; init; }

    public required string Name { get; init; }

    public required int Count { get; init; }

    public required string ApiKey { get; init; }

    /// <summary>How long the server may take to answer the handshake.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Runs until it is cancelled.</summary>
    /// <exception cref="EgregoreEnvironmentException">
    /// The first connection fails, or the server runs another game.
    /// </exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        // Loading the game takes long enough to miss the deadline of the first thought.
        _ = MindsFor(seed: 0);
        for (var (wasConnected, logged) = (false, ""); ; )
        {
            using var socket = new ClientWebSocket();
            var (isConnected, problem) = (false, "the connection is lost");
            try
            {
                await ConnectAsync(socket, cancel);
                wasConnected = isConnected = true;
                log($"running up to {Count} minds for {Url}");
                await ServeAsync(socket, cancel);
            }
            catch (Exception e)
                when (e is WebSocketException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                if (!isConnected)
                {
                    problem = Explain(socket.HttpStatusCode)
                        ?? (e is WebSocketException ? e.Message : "the server is not responding");
                }
                if (!wasConnected && socket.HttpStatusCode != HttpStatusCode.TooManyRequests)
                    throw new EgregoreEnvironmentException($"{Url}: {problem}", e);
            }

            if (isConnected || problem != logged)
                log($"{logged = problem}; trying again");
            await Task.Delay(Retry, cancel);
        }
    }

    private static string? Explain(HttpStatusCode status) =>
        status switch
        {
            HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden =>
                "the API key is unknown, or lacks the worker role",
            HttpStatusCode.TooManyRequests => "too many requests came from this address",
            HttpStatusCode.NotFound => "the server's game has no NPCs",
            HttpStatusCode.ServiceUnavailable => "the server accepts no more hosts",
            _ => null,
        };

    private async Task ConnectAsync(ClientWebSocket socket, CancellationToken cancel)
    {
        var options = socket.Options;
        (options.CollectHttpResponseDetails, options.KeepAliveTimeout) = (true, HostSockets.KeepAlive);
        options.SetRequestHeader("Authorization", $"Bearer {ApiKey}");
        var address = new UriBuilder(Url) { Query = $"count={Count}&name={Uri.EscapeDataString(Name)}" };
        address.Scheme = Url.Scheme == "https" ? "wss" : "ws";
        address.Path = $"{address.Path.TrimEnd('/')}/{HostSockets.Path}";
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(ConnectTimeout);
        await socket.ConnectAsync(address.Uri, deadline.Token);
    }

    private async Task ServeAsync(ClientWebSocket socket, CancellationToken cancel)
    {
        var buffer = new byte[ProtocolLimits.ModuleBytesMax];
        while (await HostSockets.ReadAsync(socket, buffer, cancel) is >= 0 and var length)
        {
            var answer =
                Percepts.TryRead(buffer.AsSpan(0, length), out var percepts) == VerifyError.None
                    ? MindsFor(percepts!.Seed).Answer(percepts)
                    : null;
            if (answer is not { IsOtherGame: false })
            {
                throw new EgregoreEnvironmentException(
                    $"{Url} runs another version of the game: use the same build here"
                );
            }
            await socket.SendAsync(answer.ToArray(), WebSocketMessageType.Binary, endOfMessage: true, cancel);
        }
    }

    private MindHost MindsFor(ulong seed)
    {
        if (_loaded?.Seed != seed)
        {
            var instance = (Game)Activator.CreateInstance(game)!;
            var tables = new Database(WorldDefinition.Of(instance, new WorldOptions { Seed = seed }));
            tables.Meter.Clock = TimeProvider.System;
            _loaded = (seed, new MindHost(tables));
        }

        return _loaded!.Value.Minds;
    }
}
