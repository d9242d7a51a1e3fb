using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <content>Lag compensation for rows with smoothed fields.</content>
public sealed partial class ReducerContext
{
    /// <summary>Null in predictions and replays.</summary>
    internal IRowHistory? History { get; set; }

    /// <summary>
    /// Lag compensation: a row as the sender's screen showed it at the moment of the call. Test hits against it. Its
    /// <c>[Smooth]</c> fields are rewound by the latency and the interpolation delay that the sender's client
    /// reports, but by no more than the motion's <c>RewindMs</c>.
    /// </summary>
    /// <param name="row">A current row of a table with <c>[Smooth]</c> fields.</param>
    /// <returns>
    /// The row with the earlier values of those fields; do not write it back. The row is unchanged if the sender is
    /// not a player. A prediction rewinds only the rows that a <c>[Touch]</c> can touch.
    /// </returns>
    /// <exception cref="InvalidOperationException">The motion's <c>RewindMs</c> is 0.</exception>
    /// <exception cref="ArgumentException">The record is not a table with a <c>[Smooth]</c> field.</exception>
    public TRow SeenBySender<TRow>(TRow row)
        where TRow : class, IFlatTable<TRow> => SeenBy(Sender, row);

    /// <summary>
    /// Returns a row as any given player saw it while that player was at <see cref="PositionOf"/>. Use it in a game
    /// loop to test whether a moving hazard touches that player.
    /// </summary>
    /// <param name="player">The viewer.</param>
    /// <param name="row">A current row of a table with <c>[Smooth]</c> fields.</param>
    /// <returns>See <see cref="SeenBySender{TRow}(TRow)"/>, which also throws the same exceptions.</returns>
    public TRow SeenBy<TRow>(PeerId player, TRow row)
        where TRow : class, IFlatTable<TRow>
    {
        RequireRewind();
        foreach (var table in Db.Tables)
        {
            if (table.Definition.SmoothFields.Count > 0 && table.Rewind(row, player, History) is TRow seen)
            {
                return seen;
            }
        }
        throw new ArgumentException($"{typeof(TRow).Name} is not a table with a [Smooth] field.", nameof(row));
    }

    private void RequireRewind()
    {
        if (Db.Definition.Motion is not { RewindMs: > 0 })
        {
            throw new InvalidOperationException("Lag compensation needs RewindMs on the game's motion, such as 250.");
        }
    }
}
