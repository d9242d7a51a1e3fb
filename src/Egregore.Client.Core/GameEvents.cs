using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Client.Core;

/// <summary>Receives the events that the game's reducers emit.</summary>
public sealed class GameEvents : IPredictedEventListener
{
    private readonly WorldDefinition _world;
    private readonly Dictionary<uint, object> _unsettled = [];
    private uint _lastPrediction;

    internal GameEvents(WorldDefinition world) => _world = world;

    /// <summary>Raised with an event's index in the game's definition, its record and its bytes.</summary>
    public event Action<int, object, byte[]>? Received;

    /// <summary>
    /// Raised once for each <see cref="Prediction"/>: with true if the server has confirmed the event, and with false
    /// if the prediction was wrong.
    /// </summary>
    public event Action<uint, bool>? Settled;

    /// <summary>Raised with the record of a predicted event that has not happened.</summary>
    public event Action<object>? Cancelled;

    /// <summary>
    /// During <see cref="Received"/>: the number of an event that this client has predicted. It is 0 for an event
    /// from the server.
    /// </summary>
    public uint Prediction { get; private set; }

    /// <summary>During <see cref="Received"/>: when the event is to be played.</summary>
    public EventTiming Timing { get; private set; }

    bool IPredictedEventListener.IsHeldBack(ReadOnlySpan<byte> message) =>
        ModuleMessageView.TryRead(message, out var view) == VerifyError.None
        && IndexOf(view.Name) is >= 0 and var index
        && _world.Events[index].IsHeldBack;

    uint IPredictedEventListener.Play(ReadOnlySpan<byte> message)
    {
        Prediction = ++_lastPrediction;
        if (ModuleMessageView.TryRead(message, out var view) == VerifyError.None)
            Receive(view, timing: default);
        Prediction = 0;
        return _lastPrediction;
    }

    void IPredictedEventListener.Settle(uint number, bool isConfirmed)
    {
        Settled?.Invoke(number, isConfirmed);
        if (_unsettled.Remove(number, out var value) && !isConfirmed)
            Cancelled?.Invoke(value);
    }

    /// <summary>Returns false if the event is malformed. One that only a newer game has is ignored.</summary>
    internal bool Receive(in ModuleMessageView message, EventTiming timing)
    {
        if (IndexOf(message.Name) is not (>= 0 and var index))
            return true;
        if (_world.Events[index].Read(message.Body) is not { } value)
            return false;
        if (Prediction != 0)
            _unsettled[Prediction] = value;
        Timing = timing;
        Received?.Invoke(index, value, message.Body.ToArray());
        return true;
    }

    private int IndexOf(string name)
    {
        var index = _world.Events.Length - 1;
        while (index >= 0 && _world.Events[index].Name != name)
            index--;
        return index;
    }
}
