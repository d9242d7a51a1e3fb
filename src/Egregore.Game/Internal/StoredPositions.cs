using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Internal;

/// <summary>Persists each player's last position, so that a returning player starts there.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StoredPositions
{
    // Finding the least recently seen player scans all rows, so a fraction of the rows is evicted at once.
    private const int EvictionDivisor = 16;
    private const int EvictedAtOnceMax = 1_000;

    public const string TableName = "kept_places";
    private const string ReducerName = "keep_place";

    /// <param name="world">The game's world.</param>
    /// <param name="positionsMax">
    /// The maximum number of stored positions. Above it, the least recently seen players are evicted.
    /// </param>
    internal static void Register(WorldBuilder world, int positionsMax)
    {
        var positions = world.Table<KeptPlace, PeerId>(TableName, PlayerOf).Hidden();
        world
            .Reducer<KeptPlace>(ReducerName, (ctx, position) => Put(ctx.Db.Table(positions), position, positionsMax))
            .Internal();
    }

    /// <summary>
    /// Writes a player's stored state and returns its time, or writes the spawn state and returns 0. Fields that were
    /// added at the end of the state since then are 0, and so is an input whose size has changed.
    /// </summary>
    public static long Restore(IMotion motion, PeerId player, Database world, Span<byte> state)
    {
        var stored = world.Table<KeptPlace, PeerId>().Find(player);
        var fields = motion.StateFields;
        if (stored?.State.Length == state.Length && (stored.Layout == 0 || stored.Layout == LayoutOf(motion)))
        {
            stored.State.Span.CopyTo(state);
            return stored.Seen;
        }

        // Without a layout, only the length tells the fields. TopDown's input then had no aim and no buttons.
        var inputBytes = motion is TopDown ? 2 : motion.InputSizeBytes;
        for (var count = 1; stored is not null && count <= fields.Count; count++)
        {
            var bytes = fields[count - 1].Offset + fields[count - 1].SizeBytes;
            var isPrefix =
                stored.Layout == 0
                    ? stored.State.Length == bytes + inputBytes
                    : stored.Layout == LayoutOf(motion, count) && stored.State.Length >= bytes;
            if (!isPrefix)
                continue;
            state.Clear();
            stored.State.Span[..bytes].CopyTo(state);
            return stored.Seen;
        }

        motion.Start(world.PseudonymOf?.Invoke(player) ?? player, state);
        return 0;
    }

    /// <summary>Stores a player's motion state, in a transaction of its own.</summary>
    public static void Keep(
        IMotion motion,
        Transactor transactor,
        PeerId player,
        ReadOnlySpan<byte> state,
        long timeMs
    ) =>
        transactor.Run(
            ReducerName,
            new KeptPlace
            {
                Player = new PlayerRef(player.High, player.Low),
                State = state.ToArray(),
                Seen = timeMs,
                Layout = LayoutOf(motion),
            },
            player,
            timeMs
        );

    /// <summary>A hash of the state's fields. Store it with a state's bytes, which need the same fields.</summary>
    public static uint LayoutOf(IMotion motion) => LayoutOf(motion, motion.StateFields.Count);

    private static uint LayoutOf(IMotion motion, int fields)
    {
        var hash = 2166136261;
        for (var i = 0; i < fields; i++)
        {
            // The built-in states were first stored without this prefix.
            var (name, type) = (motion.StateFields[i].FlatName, motion.StateFields[i].Type);
            foreach (var letter in (name.StartsWith("Raw", StringComparison.Ordinal) ? name[3..] : name) + type)
                hash = (hash ^ letter) * 16777619;
        }
        return hash;
    }

    private static PeerId PlayerOf(KeptPlace position) => new(position.Player.High, position.Player.Low);

    private static void Put(Table<KeptPlace, PeerId> positions, KeptPlace position, int positionsMax)
    {
        if (positions.Count >= positionsMax && !positions.Contains(PlayerOf(position)))
        {
            var forgotten = Math.Min(
                positions.Count - positionsMax + 1 + (positionsMax / EvictionDivisor),
                EvictedAtOnceMax
            );
            foreach (var old in positions.Rows.OrderBy(known => known.Seen).Take(forgotten).ToArray())
                positions.Delete(PlayerOf(old));
        }
        positions.Put(position);
    }
}
