using System.Collections.Concurrent;
using System.Collections.Immutable;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.Authority.Zones;

/// <summary>
/// One zone's messages to others. Each message and each reply carries its sender's ownership records, so zones that
/// communicate learn of splits and merges.
/// </summary>
/// <remarks>Belongs to the world's loop, where replies are handled as well.</remarks>
internal sealed class ZoneMessenger(
    WorldDefinition game,
    ZonePartition partition,
    IZoneTransport transport,
    Action wake
)
{
    /// <summary>A handoff that was not confirmed is sent again after this time.</summary>
    public const int RetryMs = 500;

    private readonly ConcurrentQueue<Action<long>> _waiting = new();
    private readonly SchemaDigest _schemas = SchemaDigest.ForZone(game);
    private readonly ImmutableArray<ulong> _tables = SchemaDigest.OfZone(game, hasCalls: false);

    public ImmutableArray<ZoneOwnership> Ownerships => [.. partition.Regions.Ownerships.Select(Write)];

    public static ZoneOwnership Write(Ownership ownership) =>
        new(ownership.Quadrant.X, ownership.Quadrant.Z, ownership.Quadrant.Depth, ownership.Number);

    public static Ownership Read(ZoneOwnership ownership) =>
        new(new ZoneId(ownership.X, ownership.Z, ownership.Depth), ownership.Number);

    /// <summary>Whether the rows in a message mean the same here as in its sender.</summary>
    public bool Fits(ZoneMessage message) =>
        message.Schemas.IsEmpty
        || message.Schemas.AsSpan().SequenceEqual(_tables.AsSpan())
        || _schemas.FindMismatch(message.Schemas) is null;

    /// <summary>Runs something in the loop's next iteration. Any thread.</summary>
    public void Later(Action<long> action)
    {
        _waiting.Enqueue(action);
        wake();
    }

    /// <summary>Handles the replies that have come.</summary>
    public void Run(long nowMs)
    {
        while (_waiting.TryDequeue(out var action))
            action(nowMs);
    }

    /// <summary>Sends a message. One of the two callbacks is later called with the current time.</summary>
    public void Post(ZoneId zone, ZoneMessage message, Action<ZoneReply, long> done, Action<string, long> missed)
    {
        var here = partition.Map.Here;
        var own = message with
        {
            FromX = here.X,
            FromZ = here.Z,
            FromDepth = here.Depth,
            Ownerships = Ownerships,
            Schemas = message switch
            {
                { Land: not null } => SchemaDigest.OfZone(game, hasCalls: true),
                { Handoff: not null } or { News: not null } => _tables,
                _ => [],
            },
        };
        transport.Send(zone, own.ToArray(), (bytes, failure) => Later(nowMs => End(bytes, failure, nowMs)));

        void End(byte[]? bytes, string? failure, long nowMs)
        {
            if (failure is not null || ZoneReply.TryRead(bytes, out var reply) != VerifyError.None)
            {
                missed(failure ?? "not a zone's reply", nowMs);
                return;
            }

            partition.Regions.ApplyOwnerships(reply!.Ownerships.Select(Read), nowMs);
            done(reply, nowMs);
        }
    }
}
