using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Egregore.Peer;

/// <summary>
/// What a C# client does with its core in each frame: it holds the player's input, and updates leaderboards.
/// Native clients and test players share it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PlayerLoop
{
    private readonly ClientCore _core;
    private readonly byte[] _input;

    /// <param name="core">The client.</param>
    /// <param name="game">Its game.</param>
    public PlayerLoop(ClientCore core, Game game)
    {
        (_core, _input) = (core, new byte[core.Rules.InputSizeBytes]);
        Leaderboards = new Leaderboards(core);
        Clock = new ServerClock(core, game.SmoothDelayMs);
        Smooth = new SmoothRows(core.Cache, Clock);
    }

    /// <summary>The watched leaderboards.</summary>
    public Leaderboards Leaderboards { get; }

    /// <summary>The server's time, for drawing. The host advances it.</summary>
    public ServerClock Clock { get; }

    /// <summary>The rows with interpolated fields.</summary>
    public SmoothRows Smooth { get; }

    /// <summary>Whether the player has a position, and all its rows have arrived.</summary>
    public bool IsReady => _core.Player.HasBegun && _core.HasRows;

    /// <summary>Why the server has refused or removed the player for good; null if it has not.</summary>
    public string? Refusal => _core.ConnectionState == ConnectionState.Refused ? _core.ServerRefusal?.Text ?? "" : null;

    /// <summary>Holds an input until the next call. A press lasts for at least one tick. Flush after it.</summary>
    /// <exception cref="ArgumentException">The size differs from that of the game's input.</exception>
    public void Move<TInput>(TInput input, long nowMs)
        where TInput : unmanaged =>
        Move(MemoryMarshal.AsBytes(new ReadOnlySpan<TInput>(in input)), typeof(TInput).Name, nowMs);

    /// <summary>The same for an input's bytes. The name is for the error message.</summary>
    /// <exception cref="ArgumentException">The size differs from that of the game's input.</exception>
    public void Move(ReadOnlySpan<byte> input, string name, long nowMs)
    {
        if (input.Length != _input.Length)
        {
            throw new ArgumentException(
                $"The game's input has {_input.Length} bytes, and {name} has {input.Length}.",
                nameof(input)
            );
        }

        input.CopyTo(_input);
        _core.Player.Sample(nowMs, input);
    }

    /// <summary>Runs one frame. The host delivers received messages before it, and flushes after it.</summary>
    /// <param name="nowMs">The host's clock.</param>
    /// <param name="motionMs">The same, with fractions where it has them.</param>
    public void Run(long nowMs, double motionMs)
    {
        _core.Tick(nowMs);
        _core.Player.Advance(motionMs, _input);
        Leaderboards.Update(nowMs);
    }
}
