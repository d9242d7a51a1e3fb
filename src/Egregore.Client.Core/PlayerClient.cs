using System.ComponentModel;
using System.Runtime.InteropServices;
using Egregore.Client.Core;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Client;

/// <summary>
/// What a player can do from C#. <c>GameClient</c> adds sockets and real time, and <c>TestPlayer</c> virtual ones.
/// </summary>
public abstract partial class PlayerClient
{
    private readonly Game _game;
    private readonly byte[] _input;
    private Leaderboards? _leaderboards;
    private double? _chargedMs;

    /// <summary>Defines the game for one world. Call <see cref="CreateCore"/> next.</summary>
    protected PlayerClient(Game game, ulong seed, string room)
    {
        _game = game;
        Definition = WorldDefinition.Of(game, new WorldOptions { Seed = seed, Room = room });
        _input = new byte[Definition.Motion!.InputSizeBytes];
    }

    /// <summary>Raised with a module's name and a message from its part on the server.</summary>
    public event Action<string, ReadOnlyMemory<byte>>? ModuleMessageReceived;

    /// <summary>Raised with a module's name when its client part emits an event.</summary>
    public event Action<string, ReadOnlyMemory<byte>>? ModuleEmitted
    {
        add => ClientCore.Modules.Emitted += value;
        remove => ClientCore.Modules.Emitted -= value;
    }

    /// <summary>The client core, for what this class does not expose: the mesh, metrics and events.</summary>
    public ClientCore ClientCore { get; private set; } = null!;

    /// <summary>The rows and events as they are drawn. The platform advances it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Timeline Timeline { get; private set; } = null!;

    /// <summary>The room's name, or the code of a private one; empty in the server's main world.</summary>
    public string Room => Definition.Options.Room;

    /// <summary>Why the server has refused or removed the player for good; null if it has not.</summary>
    public string? Refusal =>
        ClientCore.ConnectionState == ConnectionState.Refused ? ClientCore.ServerRefusal?.Text ?? "" : null;

    /// <summary>How much this client predicts. Set <see cref="CpuBudget.Fixed"/> to play as a slow device.</summary>
    public CpuBudget Prediction => ClientCore.Budget;

    /// <summary>The game.</summary>
    protected WorldDefinition Definition { get; }

    /// <summary>The value for <see cref="ClientCoreOptions.Schemas"/>.</summary>
    protected ReadOnlyMemory<byte> Schemas => new GameLayouts(Definition).Bytes;

    /// <summary>Whether the platform has closed its connections for good.</summary>
    protected bool HasLeft { get; set; }

    /// <summary>The platform's clock, with fractions where it has them.</summary>
    protected abstract double NowMs { get; }

    /// <summary>
    /// Holds an input of the game's motion, such as a <see cref="TopDownInput"/>, until the next call. A press lasts
    /// for at least one tick, however soon it is released.
    /// </summary>
    /// <exception cref="ArgumentException">The size differs from that of the game's input.</exception>
    public void Move<TInput>(TInput input)
        where TInput : unmanaged =>
        Hold(MemoryMarshal.AsBytes(new ReadOnlySpan<TInput>(in input)), typeof(TInput).Name);

    /// <inheritdoc cref="Move{TInput}"/>
    public void Move(ReadOnlySpan<byte> input) => Hold(input, "this one");

    /// <summary>Releases all input.</summary>
    public void Stop() => Move(new byte[_input.Length]);

    /// <summary>Moves a spectator's camera. It receives the players, rows and events around that position.</summary>
    /// <exception cref="InvalidOperationException">This client is not a spectator.</exception>
    public void LookAt(Position position) => ClientCore.Player.LookAt(position);

    /// <summary>Sends a chat message to all players.</summary>
    /// <returns>False if the text is empty or longer than 1,024 bytes, or the rate limit is reached.</returns>
    public bool Say(string text) => Flushed(ClientCore.Say(text, (long)NowMs));

    /// <summary>
    /// Sends a message to a module's part on the server. Messages share the rate limit of reducer calls, and are not
    /// repeated after a lost connection.
    /// </summary>
    /// <param name="module">The module's name, such as <c>ghost-book</c>.</param>
    /// <param name="message">At most 60,000 bytes.</param>
    /// <returns>False if there is no connection, the message is too long, or the rate limit is reached.</returns>
    /// <exception cref="ArgumentException">The game has no such module.</exception>
    public bool SendToModule(string module, ReadOnlySpan<byte> message) =>
        _game.ActiveModules.Any(one => one.Name == module)
            ? !HasLeft && Flushed(ClientCore.Modules.SendToServer(module, message, (long)NowMs))
            : throw new ArgumentException($"The game has no module '{module}'.", nameof(module));

    /// <summary>Calls a module's client part, as a page's <c>world.module(name).request(bytes)</c> does.</summary>
    /// <exception cref="ArgumentException">The game has no such module, or it has no client part.</exception>
    public byte[] RequestModule(string module, ReadOnlySpan<byte> request) =>
        Flushed(ClientCore.Modules.Request(module, request, (long)NowMs));

    /// <summary>Watches a leaderboard until it is disposed of. Its entries change with the client's frames.</summary>
    /// <inheritdoc cref="Leaderboards.Open" path="/*[not(self::summary)]"/>
    public virtual Leaderboard Leaderboard(string name, int top = 10, int around = 2, object? per = null) =>
        _leaderboards!.Open(name, top, around, per);

    /// <summary>
    /// The rows of a table as this frame draws them, in key order, with their <c>[Smooth]</c> fields interpolated. Call
    /// it in every frame; interpolation starts with the first call.
    /// </summary>
    /// <exception cref="KeyNotFoundException">The game has no such table.</exception>
    public virtual IReadOnlyList<TRow> Smoothed<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull => Timeline.Table<TRow, TKey>().Interpolate();

    /// <summary>Creates <see cref="ClientCore"/>. Its modules have not started yet.</summary>
    protected ClientCore CreateCore(
        IClientPlatform platform,
        ReadOnlyMemory<byte> key,
        string name,
        ClientCoreOptions options,
        ulong seed
    )
    {
        ClientCore = new ClientCore(key, PlayerName.Clean(name), Definition, options, seed, platform, (long)NowMs);
        ClientCore.Modules.MessageReceived += (module, message) => ModuleMessageReceived?.Invoke(module, message);
        _leaderboards = new Leaderboards(ClientCore);
        Timeline = new Timeline(ClientCore.Cache, ClientCore.Events, ClientCore.ServerClock);
        return ClientCore;
    }

    /// <summary>Runs one frame. The platform delivers received messages before it.</summary>
    protected void RunFrame(long nowMs, double motionMs)
    {
        ClientCore.Tick(nowMs);
        ClientCore.Player.Advance(motionMs, _input);
        _leaderboards!.Update(nowMs);
        Flush();
    }

    /// <summary>Charges the time since the start of a frame to the CPU budget.</summary>
    protected void Charge(double startMs)
    {
        var endMs = NowMs;
        Prediction.Charge(frames: 1, endMs - (_chargedMs ?? startMs), endMs - startMs);
        _chargedMs = endMs;
    }

    /// <summary>Sends the messages that the core has queued.</summary>
    protected abstract void Flush();

    /// <summary>Flushes after a call of the core, and returns its result.</summary>
    protected T Flushed<T>(T result)
    {
        Flush();
        return result;
    }

    private void Hold(ReadOnlySpan<byte> input, string name)
    {
        if (input.Length != _input.Length)
        {
            throw new ArgumentException(
                $"The game's input has {_input.Length} bytes, and {name} has {input.Length}.",
                nameof(input)
            );
        }

        input.CopyTo(_input);
        ClientCore.Player.Sample((long)NowMs, input);
        Flush();
    }
}
