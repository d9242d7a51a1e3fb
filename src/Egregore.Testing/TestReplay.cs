using Egregore.Client.Core;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Testing;

/// <summary>A recorded match of a rollback game, so that a player's bug report can be a unit test.</summary>
public sealed class TestReplay
{
    private readonly ReplayViewer _viewer;
    private readonly List<object> _events = [];

    internal TestReplay(Game game, byte[] bytes)
    {
        var file = new ReplayFile(bytes);
        _viewer = new ReplayViewer(WorldDefinition.Of(game, file.Options), file, default);
        _viewer.Events.Received += (_, value, _) => _events.Add(value);
        Seek(StartMs);
    }

    /// <summary>The server's time at the start, in milliseconds since the Unix epoch.</summary>
    public long StartMs => _viewer.StartMs;

    /// <summary>The server's time at the end, in milliseconds since the Unix epoch.</summary>
    public long EndMs => _viewer.EndMs;

    /// <summary>Jumps to a time, forwards or backwards, and clears the events.</summary>
    /// <exception cref="InvalidDataException">
    /// The game's rules give a result that differs from the recording.
    /// </exception>
    public void Seek(long timeMs)
    {
        _viewer.MoveTo(timeMs, isSeek: true);
        _events.Clear();
    }

    /// <summary>Advances the replay, stopping at its end.</summary>
    /// <inheritdoc cref="Seek" path="/exception"/>
    public void Advance(double seconds) => _viewer.MoveTo(_viewer.TimeMs + (seconds * 1_000), isSeek: false);

    /// <summary>The public rows of a table at the current time, in the order of their keys.</summary>
    /// <exception cref="ArgumentException">The game has no table of such rows.</exception>
    public IReadOnlyList<TRow> Rows<TRow>()
        where TRow : class, IFlatTable<TRow> => _viewer.Cache.Db.Rows<TRow>();

    /// <summary>The events of one type that simulated code has emitted to all players since the last seek.</summary>
    public IReadOnlyList<TEvent> Events<TEvent>()
        where TEvent : class, IFlatTable<TEvent> => [.. _events.OfType<TEvent>()];

    /// <summary>A player's position at the current time; null if it is not in the match.</summary>
    public Position? PositionOf(PeerId player) =>
        _viewer.Players.FirstOrDefault(one => one.Id == player) is { } found
            ? _viewer.Cache.Db.Definition.Motion!.Position(found.State)
            : null;
}
