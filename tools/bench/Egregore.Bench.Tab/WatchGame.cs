using System.Buffers.Binary;
using Egregore.Modules;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Bench.Tab;

/// <summary>
/// A game that only measures: it counts what players do, and its module watches a neighbour when the page asks it to.
/// </summary>
public sealed partial class WatchGame : Game
{
    /// <summary>How often a player has acted.</summary>
    [Table]
    public partial record Tally([Key] PeerId Player, int Count);

    /// <inheritdoc/>
    public override IReadOnlyList<Module> Modules => [new Watch()];

    [Reducer]
    private void Act(ReducerContext ctx) =>
        Tallies.Put(new Tally(ctx.Sender, (Tallies.Find(ctx.Sender)?.Count ?? 0) + 1));

    private sealed class Watch : Module
    {
        public override ClientModule CreateClient() => new WatchClient();
    }

    private sealed class WatchClient : ClientModule
    {
        private NeighbourWalk? _walk;

        /// <summary>Watches as many states as the request says, 32 bits, little-endian.</summary>
        public override byte[] HandleRequest(ReadOnlySpan<byte> request)
        {
            var count = BinaryPrimitives.ReadInt32LittleEndian(request);
            if (_walk?.States.Count != count)
                _walk = new NeighbourWalk(count);
            return [_walk.Watch() ? (byte)1 : (byte)0];
        }
    }
}
