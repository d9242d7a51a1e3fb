using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>Receives the events that the game's reducers emit.</summary>
public sealed class GameEvents
{
    private readonly WorldDefinition _world;

    internal GameEvents(WorldDefinition world) => _world = world;

    /// <summary>Raised with an event's index in the game's definition, its record and its bytes.</summary>
    public event Action<int, object, byte[]>? Received;

    /// <summary>Returns false if the event is malformed. One that only a newer game has is ignored.</summary>
    internal bool Receive(in ModuleMessageView message)
    {
        var name = message.Name;
        for (var i = 0; i < _world.Events.Length; i++)
        {
            if (_world.Events[i].Name != name)
                continue;
            if (_world.Events[i].Read(message.Body) is not { } value)
                return false;
            Received?.Invoke(i, value, message.Body.ToArray());
        }

        return true;
    }
}
