using System.Runtime.InteropServices;

namespace Egregore.World;

/// <summary>The reducer calls that bots have made in a tick. They wait until all bots have chosen.</summary>
internal sealed class BotCalls(Simulation simulation)
{
    public const int CallsPerSeatMax = 4;

    private readonly List<(PeerId Seat, ReducerCall Call)> _calls = [];

    // The calls from this index on belong to the bot that is choosing.
    private int _keptCount;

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

    /// <summary>Runs the accepted calls in their order.</summary>
    public void Run(ITransactionRunner host)
    {
        Discard();
        foreach (var (seat, call) in _calls)
        {
            // An earlier call may have removed the bot.
            if (simulation.Avatars.Get(seat) is { IsPresent: true, RunsBot: true })
                host.RunBotCall(call, seat);
        }

        _calls.Clear();
        _keptCount = 0;
    }
}
