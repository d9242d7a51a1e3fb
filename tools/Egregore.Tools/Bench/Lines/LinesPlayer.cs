using System.Runtime.InteropServices;
using Egregore.Client.Core;
using Egregore.Server.Core.Loop;
using Egregore.Testing;
using Egregore.Tools.Bench.Play;
using Egregore.World;

namespace Egregore.Tools.Bench.Lines;

/// <summary>
/// A bot's client on the virtual clock. It follows each change of the input from the key to the server's tick.
/// </summary>
/// <remarks>It sees only what the simulations run, and no message, so it measures any protocol alike.</remarks>
internal sealed class LinesPlayer(TestPlayer player, VirtualClock clock) : IBotClient, IInputSource
{
    private readonly (int Offset, int Bytes) _buttons = ButtonsOf(player.ClientCore.Rules);
    private IInputSource? _source;
    private (UInt128 Input, bool IsPressing) _held;
    private (UInt128 Input, bool IsPressing) _ran;
    private long _heldAtUs;
    private long _stampedTick;
    private int _dueChanges;
    private int _ranChanges;

    public ClientCore Core => player.ClientCore;

    public TestTraffic Traffic => player.Traffic;

    /// <summary>In the order of their ticks.</summary>
    public List<InputChange> Changes { get; } = [];

    public int Presses { get; private set; }

    /// <summary>The presses of a button that the server has not run.</summary>
    public int PendingPresses { get; private set; }

    /// <summary>An input of up to 16 bytes, as a number.</summary>
    public static UInt128 Pack(ReadOnlySpan<byte> input)
    {
        UInt128 packed = 0;
        input.CopyTo(MemoryMarshal.AsBytes(new Span<UInt128>(ref packed)));
        return packed;
    }

    public void Call(string name, ReducerCall call) => player.BeginCall(call);

    public void Move<TInput>(TInput input)
        where TInput : unmanaged
    {
        var held = Read(MemoryMarshal.AsBytes(new ReadOnlySpan<TInput>(in input)));
        if (held == _held)
            return;
        CollectChanges();
        if (held.IsPressing && !_held.IsPressing)
            (Presses, PendingPresses) = (Presses + 1, PendingPresses + 1);
        (_held, _heldAtUs) = (held, clock.NowUs);
        player.Move(input);
    }

    /// <summary>Intercepts the inputs of the server's avatar, which gets a new source with each connection.</summary>
    public void Watch(Avatar avatar)
    {
        if (avatar.Inputs != this)
            (_source, avatar.Inputs) = (avatar.Inputs, this);
    }

    /// <summary>How many changes a simulation has caught up with, if it turns to this input in a tick.</summary>
    /// <param name="known">How many it had before.</param>
    /// <param name="tick">That of the change, or a later one if the change was late.</param>
    /// <param name="input">It differs from that of the tick before.</param>
    public int CountUpTo(int known, long tick, UInt128 input)
    {
        CollectChanges();
        var count = Changes.Count;
        while (count > known && (Changes[count - 1].Tick > tick || Changes[count - 1].Input != input))
            count--;
        return count;
    }

    bool IInputSource.TryRead(long tick, ReadOnlySpan<byte> state, Span<byte> input)
    {
        if (_source?.TryRead(tick, state, input) != true)
            return false;
        CollectChanges();
        var ran = Read(input);
        for (; _dueChanges < Changes.Count && Changes[_dueChanges].Tick <= tick; _dueChanges++)
            Changes[_dueChanges].IsLate = Changes[_dueChanges].Input != ran.Input;
        if (ran == _ran)
            return true;
        for (var count = CountUpTo(_ranChanges, tick, ran.Input); _ranChanges < count; _ranChanges++)
            Changes[_ranChanges].RanTick = tick;
        if (ran.IsPressing && !_ran.IsPressing && PendingPresses > 0)
            PendingPresses--;
        _ran = ran;
        return true;
    }

    // Each sample's input ends with its buttons.
    private static (int Offset, int Bytes) ButtonsOf(IMotion motion) =>
        (motion.InputFields[^1].Offset, motion.InputFields[^1].SizeBytes);

    private (UInt128 Input, bool IsPressing) Read(ReadOnlySpan<byte> input) =>
        (Pack(input), input.Slice(_buttons.Offset, _buttons.Bytes).ContainsAnyExcept((byte)0));

    /// <summary>Reads which inputs the client has given its ticks. It may still change the newest ones.</summary>
    private void CollectChanges()
    {
        const int OpenTicks = 3;
        var (own, last) = (Core.Player, Changes.LastOrDefault());
        var first = _stampedTick == 0 ? own.Tick : Math.Max(_stampedTick - OpenTicks, last?.Tick ?? 0);
        for (var tick = first; tick <= own.Tick; tick++)
        {
            var input = Pack(own.InputAt(tick));
            if (input == (last?.Input ?? 0))
                continue;
            Changes.Add(last = new InputChange(tick, input, _heldAtUs));
        }

        _stampedTick = own.Tick;
    }
}

/// <summary>An input that differs from that of the tick before.</summary>
/// <param name="Tick">The tick that the client has given it.</param>
/// <param name="Input">See <see cref="LinesPlayer.Pack"/>.</param>
/// <param name="PressedUs">When the player had last moved a key or the stick.</param>
internal sealed record InputChange(long Tick, UInt128 Input, long PressedUs)
{
    /// <summary>Whether the server ran its tick with another input.</summary>
    public bool IsLate { get; set; }

    /// <summary>The tick in which the server ran it, or a later change.</summary>
    public long? RanTick { get; set; }
}
