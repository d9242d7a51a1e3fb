using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using Egregore.Client;
using Egregore.Client.Core;
using Egregore.Protocol;

namespace Egregore.Hosts;

/// <summary>Runs a <see cref="DeviceServer"/> in its client's frames, and carries the messages between them.</summary>
internal sealed class LocalRoomPlatform : IGameClientPlatform, IPipeListener
{
    private const int ReconnectMs = 500;

    // A call takes two runs: one commits it, and the next answers it.
    private const int RunsPerFrameMax = 4;

    // Positions and steps are stored a few times a second, so the room runs on for a moment before it stops.
    private const int LastRunsMs = 600;
    private const int LastRunEveryMs = 50;

    private readonly EcdsaP256 _key;
    private readonly RoomClock _clock;
    private readonly FolderStore? _store;
    private readonly DeviceServer _server;
    private readonly KnownKeys _keys = new();

    // The client core is not reentrant, so its events wait for the next frame.
    private readonly Queue<Action<long>> _events = [];
    private DevicePipe? _pipe;
    private long _reconnectAtMs;
    private long _stored;
    private Exception? _failure;

    public LocalRoomPlatform(
        Func<Game> newGame,
        string room,
        byte[]? save,
        LocalRoomOptions options,
        EcdsaP256 key,
        RoomClock clock,
        FolderStore? store
    )
    {
        _key = key;
        _clock = clock;
        _store = store;
        var setup = new DeviceSetup(
            newGame,
            room,
            PeerId.FromPublicKey(key.PublicKey.Span),
            store?.Files ?? [],
            clock.GetUtcNow().ToUnixTimeMilliseconds(),
            RandomNumberGenerator.GetBytes(32),
            static scalar => EcdsaP256.FromScalar(scalar),
            OnCommit,
            OnFailed
        )
        {
            Options = new() { Seed = options.Seed },
            IsNew = options.Room is { Name: null },
            Save = save,
            Log = new TextLog((level, text) => options.Log($"{level}: {text}")),
        };
        _server = new DeviceServer(setup);
    }

    public ClientCore ClientCore { get; set; } = null!;

    /// <summary>Until then, <see cref="Pump"/> throws whatever keeps the player out.</summary>
    public bool HasJoined { get; set; }

    /// <summary>The first frame connects.</summary>
    public Task ConnectAsync(long nowMs, CancellationToken cancel) => Task.CompletedTask;

    public void Pump(long nowMs)
    {
        if (_pipe is null && nowMs >= _reconnectAtMs && ClientCore.ConnectionState != ConnectionState.Refused)
        {
            _pipe = _server.Connect(ClientCore.Self, this);
            ClientCore.ServerOpened("local", nowMs);
        }

        Run(_clock.BeginFrame(), _clock.IsPaused);
        while (_events.TryDequeue(out var deliver))
            deliver(nowMs);
        if (!HasJoined)
            CheckJoin();
    }

    public void Flush() { }

    /// <summary>The player does not leave, because the game would then give up its seat.</summary>
    public Task LeaveAsync(long nowMs)
    {
        var startMs = _clock.BeginFrame();
        for (var ms = 0; HasJoined && _store is { Problem: null } && ms <= LastRunsMs; ms += LastRunEveryMs)
        {
            Run(startMs + ms, isPaused: false);
            _store.Flush();
        }

        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync()
    {
        _server.Stop();
        _store?.Dispose();
        _keys.Dispose();
        return ValueTask.CompletedTask;
    }

    public void SendServer(ReadOnlySpan<byte> message) => _pipe?.Send(message.ToArray(), isDatagram: false);

    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message) { }

    // There are no other devices, and datagrams gain nothing on a pipe that loses nothing.
    public void Dial(PeerId peer, uint connection) =>
        _events.Enqueue(nowMs => ClientCore.LinkClosed(peer, connection, nowMs));

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid) { }

    public void HangUp(PeerId peer) { }

    public void Sign(uint request, ReadOnlySpan<byte> bytes)
    {
        var signature = _key.Sign(bytes);
        _events.Enqueue(nowMs => ClientCore.Signed(request, signature, nowMs));
    }

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    )
    {
        var isValid = _keys.Verify(publicKey, bytes, signature);
        _events.Enqueue(nowMs => ClientCore.Verified(request, isValid, nowMs));
    }

    public void Message(ReadOnlySpan<byte> bytes, bool isDatagram)
    {
        var message = bytes.ToArray();
        _events.Enqueue(nowMs => ClientCore.ReceiveServer(message, nowMs));
    }

    public void Closed() => _events.Enqueue(OnClosed);

    private void OnClosed(long nowMs)
    {
        (_pipe, _reconnectAtMs) = (null, nowMs + ReconnectMs);
        ClientCore.ServerClosed(nowMs);
        if (_failure is { Message: var reason })
            ClientCore.ServerUnreachable(new() { Code = RefusalCode.Rejected, Text = $"The room failed: {reason}" });
    }

    private void Run(double roomMs, bool isPaused)
    {
        if (_store?.Poll() is { } stored && stored > _stored)
            _server.Stored(_stored = stored);
        for (var run = 0; run < RunsPerFrameMax; run++)
        {
            if (_server.Run(roomMs, isPaused) > 0)
                break;
        }
    }

    private void OnCommit(Commit commit)
    {
        if (_store is null)
            _server.Stored(commit.Number);
        else
            _store.Add(commit);
    }

    private void OnFailed(Exception failure)
    {
        _failure = failure;
        Closed();
    }

    private void CheckJoin()
    {
        if (_failure is not null)
            ExceptionDispatchInfo.Throw(_failure);
        if (_store?.Problem is { } problem)
            throw new IOException(problem);
        if (ClientCore.ServerRefusal is { } refusal)
            throw new ReducerRejectedException(refusal.Text);
    }
}
