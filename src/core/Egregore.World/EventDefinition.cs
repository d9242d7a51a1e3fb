using System.ComponentModel;
using Egregore.Wire;

namespace Egregore.World;

/// <summary>An event that a game has registered.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class EventDefinition
{
    private protected EventDefinition(string name) => Name = name;

    /// <summary>The event's name on the wire.</summary>
    public string Name { get; }

    /// <summary>The schema of its fields.</summary>
    public abstract TableSchema Schema { get; }

    /// <summary>Verifies and decodes an event; null if the bytes are malformed.</summary>
    public abstract object? Read(ReadOnlySpan<byte> bytes);
}

internal sealed class EventDefinition<TEvent>(string name) : EventDefinition(name)
    where TEvent : class, IFlatTable<TEvent>
{
    public override TableSchema Schema => TEvent.Schema;

    public override object? Read(ReadOnlySpan<byte> bytes) =>
        TEvent.TryRead(bytes, out var value) == VerifyError.None ? value : null;
}

/// <summary>An event on its way to the players.</summary>
/// <param name="message">The payload of a <see cref="Kind.Event"/>.</param>
/// <param name="player">Its only receiver, or null.</param>
/// <param name="centre">The centre of the area that receives it, or null.</param>
/// <param name="radius">That area's radius, in 1/256 unit.</param>
internal readonly struct EmittedEvent(byte[] message, PeerId? player, Position? centre, int radius)
{
    public byte[] Message => message;

    public bool Reaches(PeerId viewer, Position? position) =>
        centre is { } at ? position?.IsWithinRaw(radius, at) == true : player is not { } only || only == viewer;
}
