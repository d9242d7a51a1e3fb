using Egregore;
using static VoxelArena.VillageLife;

namespace VoxelArena.Minds;

/// <summary>Something that a villager can do at one place, during some hours of the day.</summary>
/// <param name="Name">The name of its goal.</param>
/// <param name="At">The place.</param>
/// <param name="FromHour">The first hour.</param>
/// <param name="Hours">The number of hours, which may pass midnight.</param>
/// <param name="Worth">The reward for each second of it; for an errand, for doing it once.</param>
internal sealed record Activity(string Name, Position At, int FromHour, int Hours, int Worth)
{
    public int WorthAt(long hour) => (hour + 24 - FromHour) % 24 < Hours ? Worth : 0;
}

/// <summary>
/// Plans a villager's next eight hours, so that it is on time for lunch, is home by nightfall, and runs its errands
/// where they cost the least work. This is dynamic programming over the time, the place and the errands that are done.
/// </summary>
internal static class DayPlan
{
    private const int HorizonSeconds = 100;
    private const double BlocksPerSecond = 4;

    // Otherwise a needless stop on the way would be as good as walking on.
    private const int IdlePenalty = 1;

    /// <summary>Returns the activity with which the most rewarding plan begins.</summary>
    public static Activity Next(Activity[] errands, Activity[] routine, Position here, Village village, long nowMs)
    {
        Activity[] all = [.. errands, .. routine];
        var walks = Array.ConvertAll(all, from => SecondsToEach(from.At, all));
        var sets = 1 << errands.Length;

        // For each set of finished errands, by second and place: the most that can still be earned from there.
        var best = new int[sets][];
        for (var done = sets - 1; done >= 0; done--)
        {
            best[done] = new int[HorizonSeconds * all.Length];
            for (var second = HorizonSeconds - 1; second >= 0; second--)
            {
                var hour = village.HoursAt(nowMs + (second * 1_000));
                for (var place = 0; place < all.Length; place++)
                {
                    var errand = place < errands.Length ? 1 << place : 0;
                    var reward = (done & errand) == 0 ? all[place].WorthAt(hour) : 0;
                    var later = BestMove(best[reward > 0 ? done | errand : done], walks[place], second + 1);
                    best[done][(second * all.Length) + place] = (reward > 0 ? reward : -IdlePenalty) + later.Reward;
                }
            }
        }

        return all[BestMove(best[0], SecondsToEach(here, all), second: 0).Place];
    }

    /// <summary>Chooses the next place, given the seconds that it takes to walk to each.</summary>
    private static (int Place, int Reward) BestMove(int[] best, int[] walks, int second)
    {
        var move = (Place: 0, Reward: 0);
        for (var place = 0; place < walks.Length; place++)
        {
            var arrival = ((second + walks[place]) * walks.Length) + place;
            if (arrival < best.Length && best[arrival] >= move.Reward)
                move = (place, best[arrival]);
        }

        return move;
    }

    private static int[] SecondsToEach(Position from, Activity[] all) =>
        Array.ConvertAll(all, to =>
            DeterministicMath.ToInt(Math.Floor(VillagePlan.Across(from, to.At) / BlocksPerSecond))
        );
}
