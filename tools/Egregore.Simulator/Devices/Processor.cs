using Egregore.Testing;

namespace Egregore.Simulator.Devices;

/// <summary>The clock of a rollback client, on which each tick of its replica takes time.</summary>
internal sealed class Processor(TestWorld world) : TimeProvider
{
    private long _busyMs;

    public override long TimestampFrequency => 1_000;

    public static void Install(TestWorld world, TestPlayer player, Func<int> tickCostMs)
    {
        var processor = new Processor(world);
        player.ClientCore.Cache.Db.Meter.Clock = processor;
        player.ClientCore.Rollback!.Replica.Stepped += (seat, _, _) =>
            processor._busyMs += seat == player.Id ? tickCostMs() : 0;
    }

    public override long GetTimestamp() => world.NowMs + _busyMs;
}
