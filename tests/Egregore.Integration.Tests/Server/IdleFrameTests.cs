using Egregore.Testing;

namespace Egregore.Server.Tests;

public sealed class IdleFrameTests
{
    private const int Frames = 30;
    private const int FrameMs = 16;

    [Fact]
    public void A_linked_client_allocates_nothing_in_a_frame_without_messages()
    {
        var world = new TestWorld<Pond>();
        var (core, bob) = (world.Join("Ada").ClientCore, world.Join("Bob"));
        world.AdvanceUntil(() => core.IsDirect(bob.Id));
        world.Advance(seconds: 3);
        var (input, allocating) = (new byte[core.World.Motion!.InputSizeBytes], 0);
        for (var frame = 1; frame <= Frames; frame++)
        {
            var (nowMs, before) = (world.NowMs + (frame * FrameMs), GC.GetAllocatedBytesForCurrentThread());
            core.Tick(nowMs);
            core.Player.Advance(nowMs, input);
            core.TryShow(core.Neighbours[0], nowMs, out _, out _);
            core.Cache.RaiseChanges();
            allocating += GC.GetAllocatedBytesForCurrentThread() > before ? 1 : 0;
        }

        // A ping, a heartbeat and the upkeep of the mesh may fall into this time.
        Assert.InRange(allocating, 0, 3);
    }
}
