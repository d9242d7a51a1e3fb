using System.Runtime.InteropServices;

namespace Egregore.World;

/// <summary>Writes a seat's input for one tick. Returns false if it has none.</summary>
internal delegate bool BotFunction(ReducerContext ctx, PeerId seat, Span<byte> input);

/// <summary>A game's <c>[Bot]</c> method, and the hooks that run for its bots.</summary>
internal sealed class BotRule(BotFunction think, Type inputType)
{
    public BotFunction Think => think;

    public Type InputType => inputType;

    public Action<ReducerContext>? OnJoin { get; set; }

    public Action<ReducerContext>? OnLeave { get; set; }
}

/// <summary>The reducer calls that bots have made in a tick. They wait until all bots have chosen.</summary>
internal sealed class BotCalls
{
    public const int CallsPerSeatMax = 4;

    private readonly List<(PeerId Seat, ReducerCall Call)> _calls = [];

    // The calls from this index on belong to the bot that is choosing.
    private int _keptCount;

    /// <summary>In their order.</summary>
    public ReadOnlySpan<(PeerId Seat, ReducerCall Call)> Accepted => CollectionsMarshal.AsSpan(_calls)[.._keptCount];

    public void Add(PeerId seat, ReducerCall call)
    {
        if (_calls.Count - _keptCount == CallsPerSeatMax)
            throw new InvalidOperationException($"A bot can make at most {CallsPerSeatMax} calls in a tick.");
        _calls.Add((seat, call));
    }

    /// <summary>Accepts the calls of the bot that has just chosen.</summary>
    public void Keep() => _keptCount = _calls.Count;

    /// <summary>Drops the calls that have not been accepted.</summary>
    public void Discard() => CollectionsMarshal.SetCount(_calls, _keptCount);

    public void Clear()
    {
        _calls.Clear();
        _keptCount = 0;
    }
}
