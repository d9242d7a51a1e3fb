namespace Egregore.World.Immunity.Tests;

public sealed class SuspicionTests
{
    [Fact]
    public void A_detector_that_is_wrong_once_in_five_times_accuses_only_cheaters()
    {
        var (random, honest) = (new Random(1), default(Suspicion));
        var accused = 0;
        for (var i = 0; i < 1_000_000; i++)
            accused += honest.Add(isSuspicious: random.Next(5) == 0, nowMs: i) ? 1 : 0;
        Assert.Equal(0, accused);

        var observations = new List<int>();
        for (var run = 0; run < 1_000; run++)
        {
            var cheat = default(Suspicion);
            var count = 1;
            while (!cheat.Add(isSuspicious: random.Next(5) != 0, nowMs: count))
                count++;
            observations.Add(count);
        }

        Assert.InRange(observations.Average(), 18, 22);
        Assert.InRange(observations.Max(), 20, 80);
    }

    [Fact]
    public void A_player_is_accused_once_in_five_seconds_and_never_for_a_normal_observation()
    {
        var suspicion = default(Suspicion);
        var accusedMs = Enumerable.Range(1, 120).Select(i => 100 * i).Where(ms => suspicion.Add(true, ms)).ToArray();
        Assert.Equal([1_200, 6_200, 11_200], accusedMs);
        Assert.False(suspicion.Add(false, 20_000));
    }

    [Fact]
    public void Good_behaviour_buys_no_credit()
    {
        var suspicion = default(Suspicion);
        for (var i = 0; i < 1_000; i++)
            suspicion.Add(false, i);
        Assert.Equal(12, Enumerable.Range(1, 100).First(count => suspicion.Add(true, 1_000 + count)));
    }
}
