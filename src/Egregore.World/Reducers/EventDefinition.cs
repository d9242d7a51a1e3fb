using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>An event that a game has registered.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class EventDefinition
{
    private protected EventDefinition(string name) => Name = name;

    /// <summary>The event's name on the wire.</summary>
    public string Name { get; }

    /// <summary>Whether clients that predict it play it only once the server has confirmed it.</summary>
    public bool IsHeldBack { get; internal init; }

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
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct EmittedEvent
{
    private readonly EventAudience _audience;

    internal EmittedEvent(byte[] message, EventAudience audience) => (Message, _audience) = (message, audience);

    /// <summary>A <see cref="ModuleMessage"/> with the event's name and its record. Do not change it.</summary>
    public byte[] Message { get; }

    /// <summary>The tick of a rollback room in which clients emit it too; otherwise 0.</summary>
    internal long SimulatedTick { get; init; }

    /// <summary>Whether they then wait for its tick's confirmation.</summary>
    internal bool IsHeldBack { get; init; }

    /// <summary>When clients show the rows of its transaction, and so play it.</summary>
    internal DrawnWith DrawnWith { get; init; }

    /// <summary>The session whose client plays it at once, since that has caused it; 0 if there is none.</summary>
    internal ulong Author { get; init; }

    /// <summary>Whether that client predicts the rule that has emitted it.</summary>
    internal bool IsOfSeatRule { get; init; }

    /// <summary>Null unless it goes to a single player.</summary>
    internal PeerId? Recipient => _audience.Radius == EventAudience.OnePlayer ? _audience.Player : null;

    internal static EmittedEvent? Read(ReadOnlySpan<byte> bytes) =>
        MemoryMarshal.TryRead(bytes, out EventAudience audience)
            ? new(bytes[Unsafe.SizeOf<EventAudience>()..].ToArray(), audience)
            : null;

    internal void Write(PartWriter to)
    {
        to.Raw(MemoryMarshal.AsBytes([_audience]));
        to.Raw(Message);
    }

    /// <summary>Whether a player at this position receives it.</summary>
    public bool Reaches(PeerId viewer, Position? position) =>
        _audience.Radius switch
        {
            EventAudience.Everybody => true,
            EventAudience.OnePlayer => _audience.Player == viewer,
            var radius => position?.IsWithinRaw(radius, _audience.Centre) == true,
        };
}

/// <summary>Who receives an event.</summary>
/// <param name="radius">The radius of an area, in 1/256 unit, or one of the constants.</param>
/// <param name="player">The recipient of an event that goes to a single player.</param>
/// <param name="centre">The area's centre.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly struct EventAudience(int radius, PeerId player = default, Position centre = default)
{
    public const int Everybody = -1;
    public const int OnePlayer = -2;

    public PeerId Player { get; } = player;

    public Position Centre { get; } = centre;

    public int Radius { get; } = radius;
}
