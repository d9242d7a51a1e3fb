using System.Diagnostics;
using System.Runtime.InteropServices;
using Egregore.Client;
using Egregore.Client.Core;
using Egregore.Client.Internal;

namespace Egregore.Interop;

/// <summary>One client, from the start of its join. The caller holds its lock.</summary>
internal sealed class Session
{
    private const int RequestsPerUpdateMax = 4_096;

    private readonly CancellationTokenSource _cancel = new();
    private readonly Task<GameClient> _joining;
    private readonly SortedSet<int> _watched = [];
    private readonly List<(ulong Id, int Reducer, Task Answer)> _calls = [];

    /// <summary>Each update empties it. Between updates, only chat, calls and module requests add to it.</summary>
    private readonly List<Func<CMessage>> _messages = [];
    private GameClient? _client;
    private ulong _lastCall;
    private int _requests;

    /// <summary>
    /// Windows would look for Wasmtime beside the program only, and an engine keeps its libraries elsewhere.
    /// </summary>
    static Session()
    {
        if (!OperatingSystem.IsWindows())
            return;
        using var process = Process.GetCurrentProcess();
        foreach (ProcessModule module in process.Modules)
        {
            // Godot's editor loads a copy, whose name starts with a tilde.
            if (module.ModuleName.TrimStart('~') == "egregore_client.dll")
                NativeLibrary.TryLoad(Path.Combine(Path.GetDirectoryName(module.FileName)!, "wasmtime.dll"), out _);
        }
    }

    public Session(Uri server, GameClientOptions options) =>
        _joining = Task.Run(() => GameClient.JoinAsync(server, GameBindings.Create(), options, null, _cancel.Token));

    /// <summary>Holds all data returned to C since the last update.</summary>
    public Arena Arena { get; } = new();

    public OpenLeaderboards Leaderboards => field ??= new(this);

    public GameClient Client => _client!;

    /// <summary>The client for sending. Rows stay readable after the server has ended the session.</summary>
    public GameClient Sender =>
        Client.Refusal is { } reason ? throw new EgregoreException(Status.Ended, reason) : Client;

    public bool HasJoined() =>
        _joining.Exception?.InnerException is { } failure
            ? throw new EgregoreException(Status.Connect, failure.Message)
            : _client is not null;

    public Status Update(ref CFrame frame)
    {
        if (_client is null && _joining.IsCompletedSuccessfully)
            Attach(_joining.Result);
        if (!HasJoined())
            return Status.Joining;
        _requests = 0;
        Client.Update();
        PostAnswers();
        Arena.Reset();
        frame = new CFrame
        {
            Messages = TakeMessages(),
            Self = Marshalling.Write(Client.Self),
            TimeMs = Client.TimeMs,
            Room = Arena.Text(Client.Room),
            Players = Arena.List(Client.Players, WritePlayer),
            DirectLinks = Client.DirectLinkCount,
            IsLive = Marshalling.Write(Client.IsLive),
        };
        return Client.Refusal is { } reason ? throw new EgregoreException(Status.Ended, reason) : Status.Ok;
    }

    /// <summary>Adds a message to the next frame. It is written then, after the arena has been reset.</summary>
    public void Post(MessageKind kind, string text, Func<CMessage> write) =>
        _messages.Add(() => write() with { Kind = kind, Text = Arena.Text(text) });

    public Status Watch(int table)
    {
        var binding = Boundary.Item(GameBindings.Tables, table, "table");
        if (_watched.Add(table) && _client is not null)
            binding.Watch(this, table);
        return Status.Ok;
    }

    public LocalSeat AddSeat(string name, int number)
    {
        try
        {
            return Sender.AddSeat(name, number == 0 ? null : number);
        }
        catch (InvalidOperationException e)
        {
            throw new ArgumentException(e.Message, e);
        }
    }

    public void Move(LocalSeat? seat, ReadOnlySpan<byte> input)
    {
        if (seat is null)
            Sender.Move(input);
        else
            seat.Move(input, nowMs: long.MaxValue); // From the next frame on.
    }

    public byte[] RequestModule(string module, ReadOnlySpan<byte> request) =>
        ++_requests <= RequestsPerUpdateMax
            ? Sender.RequestModule(module, request)
            : throw new EgregoreException(Status.Limit, $"At most {RequestsPerUpdateMax} requests fit in one frame.");

    public ulong Call(LocalSeat? seat, int reducer, nint arguments, nuint size)
    {
        if (seat?.Refusal is { } reason)
            throw new EgregoreException(Status.Ended, reason);
        if (seat is { IsJoined: false })
            throw new EgregoreException(Status.Joining, "The seat is still joining.");
        var binding = Boundary.Item(GameBindings.Reducers, reducer, "reducer");
        var call = binding.Encode(arguments, size);
        try
        {
            _calls.Add(
                (++_lastCall, reducer, binding.Result?.Call(Sender, call, seat) ?? Sender.CallAsync(call, seat))
            );
            return _lastCall;
        }
        catch (InvalidOperationException e)
        {
            throw new EgregoreException(Status.Limit, e.Message);
        }
    }

    public void Leave()
    {
        _cancel.Cancel();
        if (_client is not null)
            _client.Dispose();
        else
            _joining.ContinueWith(joined => joined.Result.Dispose(), TaskContinuationOptions.OnlyOnRanToCompletion);
    }

    private static CPlayer WritePlayer(Arena arena, GamePlayer player) =>
        new()
        {
            Id = Marshalling.Write(player.Id),
            Position = new CPosition
            {
                X = player.X,
                Y = player.Y,
                Z = player.Z,
            },
            Name = arena.Text(player.Name),
            State = arena.Box(GameBindings.StateOf(player.State.Span)),
            Input = arena.Box(GameBindings.InputOf(player.State.Span[^GameBindings.InputBytes..])),
        };

    private void Attach(GameClient client)
    {
        _client = client;
        client.Said += (peer, text) => Post(MessageKind.Chat, text, () => new() { Peer = Marshalling.Write(peer) });
        client.NoticeReceived += text => Post(MessageKind.Notice, text, () => default);
        client.ModuleFailed += (module, e) =>
            Post(MessageKind.ModuleFailure, $"{module}: {Boundary.Describe(e)}", () => default);
        client.ModuleMessageReceived += (module, message) => PostBytes(MessageKind.Module, module, message.ToArray());
        client.ModuleEmitted += (module, data) => PostBytes(MessageKind.ModuleEvent, module, data.ToArray());
        for (var i = 0; i < GameBindings.Events.Length; i++)
            GameBindings.Events[i].Listen(this, i);
        foreach (var table in _watched)
            GameBindings.Tables[table].Watch(this, table);
    }

    private void PostBytes(MessageKind kind, string module, byte[] bytes) =>
        Post(kind, module, () => new() { Value = Arena.Bytes(bytes).Items, Size = bytes.Length });

    private CList TakeMessages()
    {
        try
        {
            return Arena.List(_messages, static (_, write) => write());
        }
        finally
        {
            _messages.Clear();
        }
    }

    private void PostAnswers()
    {
        for (var i = 0; i < _calls.Count; i++)
        {
            if (!_calls[i].Answer.IsCompleted)
                continue;
            PostAnswer(_calls[i].Id, _calls[i].Reducer, _calls[i].Answer);
            _calls.RemoveAt(i--);
        }
    }

    private void PostAnswer(ulong call, int reducer, Task answer)
    {
        var failure = answer.Exception?.InnerException;
        var status = failure switch
        {
            null => Status.Ok,
            ReducerRejectedException => Client.Refusal is null ? Status.Rejected : Status.Ended,
            _ => Status.NoAnswer,
        };
        var result = failure is null ? GameBindings.Reducers[reducer].Result : null;
        Post(MessageKind.Answer, failure?.Message ?? "", () => new()
            {
                Call = call,
                Index = reducer,
                Status = status,
                Value = result?.BoxAnswer(Arena, answer) ?? 0,
            });
    }
}
