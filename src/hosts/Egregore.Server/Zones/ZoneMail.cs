using System.Collections.Concurrent;
using System.Collections.Immutable;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Server.Zones;

/// <summary>
/// One zone's messages to others. Each message and each reply carries its sender's deeds, so zones that speak with
/// each other learn of splits and merges.
/// </summary>
/// <remarks>Belongs to the world's loop, where replies are handled as well.</remarks>
internal sealed class ZoneMail(Truth truth, ZonePost post, Action wake)
{
    /// <summary>A parcel that was not confirmed is sent again after so long.</summary>
    public const int RetryMs = 500;

    private readonly ConcurrentQueue<Action<long>> _waiting = new();

    public ImmutableArray<ZoneDeed> Deeds => [.. truth.Deeds.Select(Write)];

    public static ZoneDeed Write(Deed deed) => new(deed.Quarter.X, deed.Quarter.Z, deed.Quarter.Depth, deed.Number);

    public static Deed Read(ZoneDeed deed) => new(new ZoneId(deed.X, deed.Z, deed.Depth), deed.Number);

    /// <summary>Runs something in the loop's next turn. Any thread.</summary>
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

    /// <summary>Sends a message; one of the two actions follows, with the time.</summary>
    public void Post(ZoneId zone, ZoneMessage message, Action<ZoneReply, long> done, Action<string, long> missed)
    {
        var here = truth.Map.Here;
        _ = SendAsync(message with { FromX = here.X, FromZ = here.Z, FromDepth = here.Depth, Deeds = Deeds });

        async Task SendAsync(ZoneMessage own)
        {
            try
            {
                var reply = await post.SendAsync(zone, own);
                Later(now =>
                {
                    truth.Hear(reply.Deeds.Select(Read), now);
                    done(reply, now);
                });
            }
            // The other zone may be moving, or its node may have gone: the sender decides what then.
#pragma warning disable CA1031
            catch (Exception e)
#pragma warning restore CA1031
            {
                Later(now => missed(e.Message, now));
            }
        }
    }
}
