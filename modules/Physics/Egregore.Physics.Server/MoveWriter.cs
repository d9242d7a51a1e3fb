using Egregore.Physics.Internal;
using Egregore.Physics.Journal;
using Egregore.World;

namespace Egregore.Physics.Server;

/// <summary>
/// Writes bodies' rows through a reducer, so that the journal replays them without computing physics.
/// </summary>
internal sealed class MoveWriter(Transactor transactor)
{
    // With these limits, the arguments stay below the size of a message, which the journal's reader expects.
    private const int MovesMax = 256;
    private const int KeyBytesMax = 16 * 1024;

    private readonly List<(BodyRecord Body, BodyState State, MoveKind Kind)> _waiting = [];
    private readonly List<BodyMove> _moves = [];
    private readonly List<byte> _keys = [];

    public void Add(BodyRecord body, in BodyState state, MoveKind kind) => _waiting.Add((body, state, kind));

    /// <summary>
    /// Writes what was added. The bodies' <see cref="BodyRecord.Known"/> follows, except for a woken one.
    /// </summary>
    public void Flush(long nowMs)
    {
        foreach (var table in _waiting.GroupBy(move => move.Body.Tracked.Kind))
        {
            foreach (var (body, state, kind) in table)
            {
                var key = table.Key.KeyOf(body.Tracked.Row);
                var move = BodyRecord.MoveOf(state, kind, key.Length);
                if (
                    transactor.Zone is not null
                    && !body.IsLocalAs(
                        table.Key.With(body.Tracked.Row, BodyTable.Moved(body.Tracked.Body, move, nowMs))
                    )
                )
                {
                    // It was squeezed through a zone's border. It stays where it was.
                    move = move with { Kind = MoveKind.Woken, Velocity = default, Spin = default };
                    body.Touched++;
                }

                _moves.Add(move);
                _keys.AddRange(key);
                if (_moves.Count == MovesMax || _keys.Count > KeyBytesMax)
                    Run(table.Key, nowMs);
            }

            Run(table.Key, nowMs);
        }

        foreach (var (body, _, kind) in _waiting)
        {
            if (kind is MoveKind.Moved or MoveKind.Slept)
                body.Known = body.Tracked.Body;
        }

        _waiting.Clear();
    }

    // The server logs a failure. The rows then differ from the frame, and the cascade starts over from them.
    private void Run(BodyTable table, long nowMs)
    {
        if (_moves.Count == 0)
            return;
        var moves = new BodyMoves
        {
            TableName = table.Name,
            AtMs = nowMs,
            Keys = _keys.ToArray(),
            Moves = [.. _moves],
        };
        _moves.Clear();
        _keys.Clear();
        transactor.Run(BodyTable.MoveReducer, moves, sender: default, nowMs);
    }
}
