using System.Buffers.Binary;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Bench.Tab;

/// <summary>
/// A game that only measures: it counts what players do, and its part watches a neighbour when the page asks it to.
/// </summary>
public sealed partial class WatchGame : Game
{
    /// <summary>How often a player has acted.</summary>
    [Table]
    public partial record Tally([Key] PeerId Player, int Count);

    /// <inheritdoc/>
    public override IReadOnlyList<GamePart> Parts => [new WatchPart()];

    [Reducer]
    private void Act(ReducerContext ctx) =>
        Tallies.Put(new Tally(ctx.Sender, (Tallies.Find(ctx.Sender)?.Count ?? 0) + 1));

    private sealed class WatchPart : GamePart
    {
        private NeighbourWalk? _walk;

        public override string Name => "watch";

        public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect) => false;

        /// <summary>Watches as many states as the question says, 32 bits, little-endian.</summary>
        public override byte[] Ask(ReadOnlySpan<byte> question)
        {
            var count = BinaryPrimitives.ReadInt32LittleEndian(question);
            if (_walk?.States.Count != count)
                _walk = new NeighbourWalk(count);
            return [_walk.Watch() ? (byte)1 : (byte)0];
        }
    }
}
