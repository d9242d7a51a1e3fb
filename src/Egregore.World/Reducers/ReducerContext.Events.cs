using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <content>Events: messages to players that need no row.</content>
public sealed partial class ReducerContext
{
    /// <summary>The events of the current call; null in predictions and replays, which send none.</summary>
    internal List<EmittedEvent>? Events { get; set; }

    internal int EventBytesMax { get; set; }

    /// <summary>The encoded size of <see cref="Events"/>.</summary>
    internal int EventBytes { get; private set; }

    /// <summary>
    /// Sends an event to all connected players of this world, room or zone, if the transaction commits. It arrives
    /// after the transaction's rows, and is not stored. A prediction emits it only in a rollback room.
    /// </summary>
    /// <param name="value">A record with the attribute <c>[Event]</c>.</param>
    /// <exception cref="ReducerRejectedException">The events of this call take more than 32 KiB.</exception>
    /// <exception cref="InvalidOperationException">The record is not an event of the game or its modules.</exception>
    /// <example><code>ctx.Emit(new Bang(ctx.Here));</code></example>
    public void Emit<TEvent>(TEvent value)
        where TEvent : class, IFlatTable<TEvent> => Emit(value, new EventAudience(EventAudience.Everybody));

    /// <summary>Sends an event to one player, if the transaction commits and the player is connected here.</summary>
    /// <param name="value">A record with the attribute <c>[Event]</c>.</param>
    /// <param name="to">The player.</param>
    /// <inheritdoc cref="Emit{TEvent}(TEvent)" path="/exception"/>
    public void Emit<TEvent>(TEvent value, PeerId to)
        where TEvent : class, IFlatTable<TEvent> => Emit(value, new EventAudience(EventAudience.OnePlayer, to));

    /// <summary>
    /// Sends an event to the players in an area, if the transaction commits. It uses the server's positions of the
    /// players.
    /// </summary>
    /// <param name="value">A record with the attribute <c>[Event]</c>.</param>
    /// <param name="near">The area's centre.</param>
    /// <param name="radius">Its radius in units, 0 or more.</param>
    /// <exception cref="ArgumentOutOfRangeException">The radius is negative or NaN.</exception>
    /// <inheritdoc cref="Emit{TEvent}(TEvent)" path="/exception"/>
    public void Emit<TEvent>(TEvent value, Position near, double radius)
        where TEvent : class, IFlatTable<TEvent> =>
        Emit(value, new EventAudience(Position.RawRadius(radius), centre: near));

    internal void BeginEvents()
    {
        Events?.Clear();
        EventBytes = 0;
    }

    private void Emit<TEvent>(TEvent value, EventAudience audience)
        where TEvent : class, IFlatTable<TEvent>
    {
        RequireReducer("ctx.Emit");
        var definition = Db.Definition.EventOf<TEvent>()
            ?? throw new InvalidOperationException(
                $"{typeof(TEvent).Name} is not an event of this game or its modules: declare it with [Event], "
                    + "and list its system in Game.Systems."
            );
        if (Events is null)
        {
            return;
        }
        var message = new ModuleMessage { Name = definition.Name, Body = value.ToArray() }.ToArray();
        if (message.Length > EventBytesMax - EventBytes)
        {
            throw new ReducerRejectedException($"more than {EventBytesMax} bytes of events in one transaction");
        }
        EventBytes += message.Length;
        Events.Add(new EmittedEvent(message, audience) { IsHeldBack = definition.IsHeldBack });
    }
}
