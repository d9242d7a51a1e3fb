using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Egregore.Authority.Immunity;
using Egregore.Server.Hosting;
using Egregore.Server.Identity;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Server.Routes;
using Egregore.Server.Sqlite;
using Egregore.World;

namespace Egregore.Server.Takeovers;

/// <summary>
/// Replaces a single server by another version without ending its matches, like the hot restart of Envoy and nginx.
/// The new process, the successor, uses the same data folder. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// Every server also listens on a private loopback port, and holds a lock on <c>running/PORT.lock</c> while it lives.
/// The successor checks that it can read the stored data, and then:
/// </para>
/// <list type="number">
/// <item>asks its predecessor to drain, which releases the main world and all rooms without a running round;</item>
/// <item>opens those worlds;</item>
/// <item>asks the predecessor to close the public ports, and listens on them;</item>
/// <item>polls the predecessor, and adopts each room that it releases, until it has exited.</item>
/// </list>
/// <para>
/// Open connections stay with the predecessor, and <see cref="NodeProxy"/> forwards new ones to it. A draining server
/// keeps no state about its successor, so a successor that crashes can be restarted, or replaced by any version.
/// </para>
/// </remarks>
internal sealed partial class Succession(IServiceProvider services, ServerOptions options, ILogger<Succession> log)
    : BackgroundService
{
    private const string Routes = "/_takeover/";
    private const string SecretHeader = "Egregore-Takeover";
    private const int PollMs = 500;
    private const int ConsoleMs = 3_000;

    /// <summary>Covers a drain that stops thousands of rooms, and a call that waits for its world.</summary>
    private const int RequestMs = 60_000;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        Timeout = TimeSpan.FromMilliseconds(RequestMs),
    };

    private FileStream? _registration;
    private volatile Predecessor[] _predecessors = [];
    private volatile int _successorPort;

    /// <summary>The private port; 0 until the server listens.</summary>
    public int Port { get; private set; }

    /// <summary>The earlier servers that are still finishing their rooms.</summary>
    public IReadOnlyList<Predecessor> Predecessors => _predecessors;

    private string Folder => Path.Combine(options.DataFolder, "running");

    private bool IsDraining => Get<NodeDrain>().IsDraining;

    // Only a process that can read the data folder knows it.
    private string Secret => field ??= DeriveSecret();

    /// <summary>What the console calls the draining server with a private port.</summary>
    public static string NameOf(int port) => $"replaced server (port {port})";

    /// <summary>The predecessor that still runs a room, or null.</summary>
    public Predecessor? Running(string room) => Array.Find(_predecessors, one => one.Rooms.ContainsKey(room));

    /// <summary>The room of a predecessor that a player is in, or null.</summary>
    public string? FindPlayer(PeerId player)
    {
        var id = $"{player}";
        return _predecessors.SelectMany(one => one.Rooms).FirstOrDefault(room => room.Value.Contains(id)).Key;
    }

    /// <summary>The private port of the process that a world belongs to; null if it belongs to this one.</summary>
    public int? OwnerOf(string world) =>
        !IsDraining ? Running(world)?.Port
        : _successorPort == 0 || Get<HostedWorlds>().IsRunning(world) ? null
        : _successorPort;

    /// <exception cref="EgregoreEnvironmentException">The data folder cannot be written.</exception>
    public void CreateFolder()
    {
        try
        {
            PrivateFolder.Create(Folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"{options.DataFolder} cannot be written: {e.Message}", e);
        }
    }

    /// <summary>Makes any server that uses the data folder drain. Call it before a world opens.</summary>
    /// <param name="check">
    /// Runs first if there is one, with its public ports. An exception leaves that server as it is.
    /// </param>
    /// <exception cref="EgregoreEnvironmentException">It does not answer, or must not be taken over.</exception>
    public async Task BeginAsync(Action<int[]> check)
    {
        try
        {
            var found = await Task.WhenAll(FindRunning().Select(port => AskAsync(port, "state")));
            if (found is [])
                return;
            if (!options.TakeOver && Array.Exists(found, server => !server.IsDraining))
            {
                throw new EgregoreEnvironmentException(
                    $"{options.DataFolder} is in use by another server; to replace it without ending its matches, "
                        + "add --take-over"
                );
            }

            check([.. found.SelectMany(server => server.Ports)]);
            _predecessors = await Task.WhenAll(found.Select(server => AskAsync(server.Port, "drain")));
            foreach (var predecessor in _predecessors)
                LogTakingOver(log, predecessor.Build, predecessor.Rooms.Count);
        }
        catch (Exception e) when (IsNoAnswer(e))
        {
            throw new EgregoreEnvironmentException(
                $"{options.DataFolder} is in use by a server that does not answer ({e.Message}); try again, or stop it",
                e
            );
        }
    }

    /// <summary>Announces the private port, and makes the predecessors release the public ones.</summary>
    public async Task OnListeningAsync(int port)
    {
        (Port, _registration) = (port, FileLock.TryTake(PathOf(port)));
        await Task.WhenAll(_predecessors.Select(predecessor => TryAskAsync(predecessor, "unbind")));
    }

    /// <summary>Runs a reducer in a world of another process. See <see cref="INodes.CallAsync"/>.</summary>
    /// <exception cref="RoomNotFoundException">There is no such room.</exception>
    public Task<byte[]> CallAsync(int port, string world, ReducerCall call, bool creates) =>
        SendAsync(
            port,
            "call",
            new(Port)
            {
                World = world,
                Reducer = call.Reducer,
                Bytes = call.Arguments.ToArray(),
                Creates = creates,
            }
        );

    /// <summary>Sends a command to a room of another process. See <see cref="INodes.TellAsync"/>.</summary>
    public Task<byte[]> TellAsync(int port, string room, byte[] message) =>
        SendAsync(port, "tell", new(Port) { World = room, Bytes = message });

    /// <summary>Passes a request of the console to each predecessor. See <see cref="INodes.AskAllAsync"/>.</summary>
    public Task<(string Node, byte[]? Reply)[]> AskAllAsync(byte[] request)
    {
        return Task.WhenAll(_predecessors.Select(predecessor => AskAsync(predecessor.Port)));

        async Task<(string, byte[]?)> AskAsync(int port)
        {
            try
            {
                var reply = SendAsync(port, "console", new(Port) { Bytes = request });
                return (NameOf(port), await reply.WaitAsync(TimeSpan.FromMilliseconds(ConsoleMs)));
            }
            catch (Exception e) when (IsNoAnswer(e) || e is TimeoutException)
            {
                return (NameOf(port), null);
            }
        }
    }

    /// <summary>The middleware that answers other processes.</summary>
    public async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        if (
            context.Connection.LocalPort != Port
            || context.Request.Path.Value is not { } path
            || !path.StartsWith(Routes, StringComparison.Ordinal)
            || !CryptographicOperations.FixedTimeEquals(
                Encoding.UTF8.GetBytes(context.Request.Headers[SecretHeader].ToString()),
                Encoding.UTF8.GetBytes(Secret)
            )
        )
        {
            await next(context);
            return;
        }

        context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize =
            null;
        var request = (await JsonSerializer.DeserializeAsync<Request>(context.Request.Body))!;
        try
        {
            await context.Response.Body.WriteAsync(await AnswerAsync(path[Routes.Length..], request));
        }
        catch (Exception e) when (e is RoomNotFoundException or InvalidOperationException or TimeoutException)
        {
            context.Response.StatusCode = (int)(
                e is RoomNotFoundException ? HttpStatusCode.NotFound : HttpStatusCode.Conflict
            );
            await context.Response.WriteAsync(e.Message);
        }
    }

    /// <summary>Call it when all worlds and the shared tables have stopped.</summary>
    public void Unregister()
    {
        if (_registration is not null)
            FileLock.Remove(_registration);
    }

    public override void Dispose()
    {
        base.Dispose();
        _http.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (_predecessors is [_, ..] earlier && !IsDraining)
        {
            // Sanctions apply in all processes, and only this one stores them.
            var changes = Get<IReputationLog>().ExportChanges(all: false);
            var later = await Task.WhenAll(earlier.Select(predecessor => TryAskAsync(predecessor, "state", changes)))
                .WaitAsync(stoppingToken);
            Predecessor[] left = [.. later.OfType<Predecessor>()];
            var released = earlier.SelectMany(one => one.Rooms.Keys).Except(left.SelectMany(one => one.Rooms.Keys));
            // In this order, or a player could create one of these rooms anew.
            Get<GameRooms>().Adopt(released);
            _predecessors = left;
            if (left is [])
                Get<SharedHost>().EndSharing();
            await Task.Delay(PollMs, stoppingToken);
        }

        _predecessors = [];
    }

    private static bool IsNoAnswer(Exception e) =>
        e is InvalidOperationException or JsonException
        || (e is EgregoreEnvironmentException && IsConnectionFailure(e.InnerException));

    /// <summary>.NET does not wrap the error if a port closes between the handshake and the first byte.</summary>
    private static bool IsConnectionFailure(Exception? e) =>
        e is HttpRequestException or SocketException or TaskCanceledException;

    private T Get<T>()
        where T : notnull => services.GetRequiredService<T>();

    private string PathOf(int port) => Path.Combine(Folder, $"{port}.lock");

    private string DeriveSecret()
    {
        using var key = SigningKey.Load(options);
        return Convert.ToHexString(HMACSHA256.HashData(key.ExportPrivateKey(), "takeover"u8));
    }

    private IEnumerable<int> FindRunning() =>
        Directory
            .GetFiles(Folder)
            .Select(file => int.TryParse(Path.GetFileNameWithoutExtension(file), out var port) ? port : 0)
            .Where(port => port > 0 && IsRunning(port));

    /// <summary>Deletes the registration of a process that has ended.</summary>
    private bool IsRunning(int port)
    {
        if (!File.Exists(PathOf(port)))
            return false;
        if (FileLock.TryTake(PathOf(port)) is not { } stale)
            return true;
        FileLock.Remove(stale);
        return false;
    }

    /// <summary>Returns null if it has exited, and its previous state if it lives but does not answer.</summary>
    private async Task<Predecessor?> TryAskAsync(Predecessor predecessor, string action, byte[]? changes = null)
    {
        try
        {
            return await AskAsync(predecessor.Port, action, changes);
        }
        catch (Exception e) when (IsNoAnswer(e))
        {
            if (IsRunning(predecessor.Port))
                return predecessor;
            LogEnded(log, predecessor.Build, predecessor.Rooms.Count);
            return null;
        }
    }

    private async Task<Predecessor> AskAsync(int port, string action, byte[]? changes = null)
    {
        var state = JsonSerializer.Deserialize<Predecessor>(
            await SendAsync(port, action, new(Port) { Bytes = changes })
        )!;
        if (state.Sanctions is { } sanctions)
            Get<IReputationLog>().Import(sanctions);
        return state;
    }

    private async Task<byte[]> SendAsync(int port, string action, Request request)
    {
        using var message = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{port}{Routes}{action}")
        {
            Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(request)),
            Headers = { { SecretHeader, Secret } },
        };
        try
        {
            using var response = await _http.SendAsync(message);
            return response.StatusCode switch
            {
                HttpStatusCode.NotFound when request.Reducer is not null => throw new RoomNotFoundException(
                    await response.Content.ReadAsStringAsync()
                ),
                HttpStatusCode.Conflict => throw new InvalidOperationException(
                    await response.Content.ReadAsStringAsync()
                ),
                _ => await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(),
            };
        }
        catch (Exception e) when (IsConnectionFailure(e))
        {
            throw new EgregoreEnvironmentException(e.Message, e);
        }
    }

    private async Task<byte[]> AnswerAsync(string action, Request request)
    {
        var (worlds, reputation) = (Get<HostedWorlds>(), Get<IReputationLog>());
        switch (action)
        {
            case "call":
                var call = new ReducerCall(request.Reducer!, request.Bytes);
                var room = request.World == HostedWorlds.Main ? null : request.World;
                // A draining server does not pass a call on, so a call cannot circle.
                return IsDraining
                    ? await worlds.CallAsync(request.World, call)
                    : CallOutcomes.Encode(await Get<WorldCalls>().CallAsync(call, room, request.Creates));
            case "tell":
                return await worlds.TellAsync(request.World, request.Bytes!);
            case "console":
                return await Get<Operations.NodeAgent>().AnswerAsync(request.Bytes!);
            case "drain":
                Get<SharedHost>().BeginSharing();
                await worlds.DrainAsync();
                break;
            case "unbind":
                await Get<Listeners>().UnbindPublicAsync();
                worlds.ExitWhenEmpty();
                break;
        }

        if (request.Bytes is not null)
            reputation.Import(request.Bytes);
        if (request.Port != 0)
            _successorPort = request.Port;
        var rooms = Get<GameRooms>()
            .Held()
            .ToDictionary(room => room.Room, room => room.Players.Select(id => $"{id}").ToArray());
        return JsonSerializer.SerializeToUtf8Bytes(
            new Predecessor(Port, worlds.Build, IsDraining, IsDraining ? rooms : [])
            {
                Ports = Get<Listeners>().Ports,
                Sanctions = IsDraining ? reputation.ExportChanges(all: false) : null,
            }
        );
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "taking over from version {Build}, which finishes its rooms (running: {Rooms})"
    )]
    private static partial void LogTakingOver(ILogger log, string build, int rooms);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "the earlier server of version {Build} has exited; rooms that it had left: {Rooms}"
    )]
    private static partial void LogEnded(ILogger log, string build, int rooms);

    /// <summary>Different versions of the engine exchange this record and its reply, so only add members.</summary>
    /// <param name="Port">The sender's private port; 0 if it does not listen yet.</param>
    private sealed record Request(int Port)
    {
        public string World { get; init; } = "";
        public string? Reducer { get; init; }
        public bool Creates { get; init; }

        /// <summary>A call's arguments, a room's command, a request of the console, or changed sanctions.</summary>
        public byte[]? Bytes { get; init; }
    }
}

/// <summary>Another server that uses the same data folder.</summary>
/// <param name="Port">Its private port.</param>
/// <param name="Build">Its version.</param>
/// <param name="IsDraining">Whether it has been taken over.</param>
/// <param name="Rooms">The rooms that it has not released yet, with the ids of their players.</param>
internal sealed record Predecessor(int Port, string Build, bool IsDraining, Dictionary<string, string[]> Rooms)
{
    /// <summary>The public ports that it listens on.</summary>
    public int[] Ports { get; init; } = [];

    /// <summary>Its sanctions since the last reply.</summary>
    public byte[]? Sanctions { get; init; }
}
