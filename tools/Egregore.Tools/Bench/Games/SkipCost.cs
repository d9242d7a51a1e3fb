using System.Diagnostics;
using Egregore.Testing;

namespace Egregore.Tools.Bench.Games;

/// <summary>How long a maker's test waits for a month in which nothing is due.</summary>
internal static partial class SkipCost
{
    private const int Rooms = 20;

    public static Task<Measure[]> RunAsync(BenchContext context)
    {
        var times = Figure.Of([.. Enumerable.Range(0, context.Repeats).Select(_ => SkipMs())]);
        var note = $"TestWorld.Skip of 30 days, in which the players of {Rooms} kept rooms leave, and the rooms sleep";
        return Task.FromResult<Measure[]>([Measure.Alone("games.skip_month_ms", "ms", times, note)]);
    }

    private static double SkipMs()
    {
        var world = new TestWorld<Cabin>();
        for (var room = 0; room < Rooms; room++)
        {
            var player = world.Join("Ada", $"cabin-{room}");
            player.Call(Cabin.Calls.Keep());
            player.Leave();
        }

        var started = Stopwatch.GetTimestamp();
        world.Skip(TimeSpan.FromDays(30));
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }

    internal sealed partial class Cabin : Game
    {
        protected override IMotion Motion => new TopDown();

        [Reducer]
        private static void Keep(ReducerContext ctx) => ctx.KeepRoom();
    }
}
