using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Identity;
using Egregore.Server.Nodes;
using Egregore.Server.Sqlite;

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
/// Open connections stay with the predecessor, and <c>NodeProxy</c> forwards new ones to it. A draining server
/// keeps no state about its successor, so a successor that crashes can be restarted, or replaced by any version.
/// </para>
/// <para>
/// This class knows the other processes and sends them requests. It exists before the data folder is locked, so it must
/// not depend on a world or a store. <c>TakeoverApi</c> answers the requests, and <c>PredecessorWatch</c> polls.
/// </para>
/// </remarks>
internal sealed partial class Succession(ServerOptions options, IReputationLog reputation, ILogger<Succession> log)
    : IDisposable
{
    private const string Routes = "/_takeover/";
    private const string SecretHeader = "Egregore-Takeover";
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

    /// <summary>The private port of the server that has taken this one over; 0 until it listens.</summary>
    public int SuccessorPort => _successorPort;

    /// <summary>The earlier servers that are still finishing their rooms.</summary>
    public IReadOnlyList<Predecessor> Predecessors => _predecessors;

    private string Folder => Path.Combine(options.DataFolder, "running");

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
        _registration = FileLock.TryTake(PathOf(port));
        Port = port;
        await Task.WhenAll(_predecessors.Select(predecessor => TryAskAsync(predecessor, "unbind")));
    }

    public void OnSuccessorListening(int port) => _successorPort = port;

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

    /// <summary>What another process of this data folder asks for; null if the request is not from one.</summary>
    public string? ActionOf(HttpContext context)
    {
        if (
            context.Connection.LocalPort != Port
            || context.Request.Path.Value is not { } path
            || !path.StartsWith(Routes, StringComparison.Ordinal)
        )
        {
            return null;
        }

        var secret = Encoding.UTF8.GetBytes(context.Request.Headers[SecretHeader].ToString());
        var isAuthentic = CryptographicOperations.FixedTimeEquals(secret, Encoding.UTF8.GetBytes(Secret));
        return isAuthentic ? path[Routes.Length..] : null;
    }

    /// <summary>Asks each predecessor for its rooms, and forgets those that have exited.</summary>
    /// <param name="adopt">Gets the released rooms, while <see cref="Running"/> still finds them.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task PollAsync(Action<IEnumerable<string>> adopt, CancellationToken cancel)
    {
        var earlier = _predecessors;
        // Sanctions apply in all processes, and only this one stores them.
        var changes = reputation.ExportChanges(all: false);
        var later = await Task.WhenAll(earlier.Select(predecessor => TryAskAsync(predecessor, "state", changes)))
            .WaitAsync(cancel);
        Predecessor[] left = [.. later.OfType<Predecessor>()];
        var released = earlier.SelectMany(one => one.Rooms.Keys).Except(left.SelectMany(one => one.Rooms.Keys));
        // In this order, or a player could create one of these rooms anew.
        adopt(released);
        _predecessors = left;
    }

    /// <summary>When this server drains, its successor deals with them.</summary>
    public void ForgetPredecessors() => _predecessors = [];

    /// <summary>Call it when all worlds and the shared tables have stopped.</summary>
    public void Unregister()
    {
        if (_registration is not null)
            FileLock.Remove(_registration);
    }

    public void Dispose() => _http.Dispose();

    private static bool IsNoAnswer(Exception e) =>
        e is InvalidOperationException or JsonException
        || (e is EgregoreEnvironmentException && IsConnectionFailure(e.InnerException));

    /// <summary>.NET does not wrap the error if a port closes between the handshake and the first byte.</summary>
    private static bool IsConnectionFailure(Exception? e) =>
        e is HttpRequestException or SocketException or TaskCanceledException;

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
            reputation.Import(sanctions);
        return state;
    }

    private async Task<byte[]> SendAsync(int port, string action, TakeoverRequest request)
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
}
