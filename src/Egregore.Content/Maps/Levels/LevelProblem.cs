using System.Collections.Immutable;
using Egregore.World;

namespace Egregore.Content.Maps.Levels;

/// <summary>
/// A problem of the PCG Benchmark (Khalifa et al., 2025): it makes levels, and judges them by the benchmark's measures.
/// </summary>
/// <remarks>Keeps buffers between calls, so it serves one thread at a time.</remarks>
public abstract class LevelProblem
{
    private const int SparesMax = 10_000;

    // In units of Cost: what a pair of alike levels costs at least, how much worse a step of the search may be by
    // chance, and how much worse for each letter that its course gains. Long courses are seldom alike.
    private const int PairCost = 4;
    private const int Slack = 16;
    private const int LetterWorth = 2;

    private protected LevelProblem(string name, int width, int height, params ImmutableArray<LevelControl> controls)
    {
        Name = name;
        Width = width;
        Height = height;
        Controls = controls;
    }

    /// <summary>The benchmark's name for it.</summary>
    public string Name { get; }

    /// <summary>Tiles in a row.</summary>
    public int Width { get; }

    /// <summary>Rows.</summary>
    public int Height { get; }

    /// <summary>What can be asked for.</summary>
    public ImmutableArray<LevelControl> Controls { get; }

    /// <summary>The problems that there are generators for.</summary>
    public static ImmutableArray<LevelProblem> CreateAll() => [new Zelda(), new Sokoban(), new MiniDungeons()];

    /// <summary>Makes levels that are unlike each other. The seed also draws what is asked of each.</summary>
    public IEnumerable<Level> Make(ulong seed, int count)
    {
        var random = new DeterministicRandom(seed);
        var (made, spares) = (new List<Candidate>(), new Queue<Candidate>());
        while (made.Count < count)
        {
            var control = ImmutableArray.CreateRange(Controls, each => random.Next(each.Min, each.ExclusiveMax));
            var best = Search(control, made, spares, random);
            foreach (var other in made.Where(other => AreAlike(other, best)))
                (other.Alike, best.Alike) = (other.Alike + 1, best.Alike + 1);
            made.Add(best);
            yield return best.Level;
        }
    }

    /// <summary>Judges a level, which may be any tiles of the right number.</summary>
    public abstract LevelJudgement Judge(Level level);

    /// <summary>Whether two levels are played in ways that differ enough.</summary>
    internal abstract bool Differ(Level one, string course, Level other, string otherCourse);

    private protected abstract byte[] Make(ImmutableArray<int> control, DeterministicRandom random);

    /// <summary>How many levels to try for one that is like none before it.</summary>
    private protected virtual int TriesFor(ImmutableArray<int> control) => 24;

    /// <summary>Tiles much like others; they may be no good.</summary>
    private protected virtual byte[] Vary(Level level, DeterministicRandom random) => Make(level.Control, random);

    /// <summary>
    /// Begins with a new level or the best spare one, and varies it step by step. The levels on the way are spares for
    /// later searches.
    /// </summary>
    private Candidate Search(
        ImmutableArray<int> control,
        List<Candidate> made,
        Queue<Candidate> spares,
        DeterministicRandom random
    )
    {
        var best = Try(control, Make(control, random));
        while (best is null)
            best = Try(control, Make(control, random));
        var least = Cost(best, made, int.MaxValue);
        foreach (var spare in spares.Where(spare => spare.Level.Control.SequenceEqual(control)))
        {
            if (Cost(spare, made, least) is var cost && cost < least)
                (best, least) = (spare, cost);
        }
        var (last, lastCost) = (best, least);
        for (var i = 0; i < TriesFor(control) && least > 0; i++)
        {
            if (Try(control, Vary(last.Level, random)) is not { } next)
                continue;
            var allowed = lastCost + random.Next(Slack) + (LetterWorth * (next.Course.Length - last.Course.Length));
            var cost = Cost(next, made, Math.Max(allowed, least));
            if (cost < least)
                (best, least) = (next, cost);
            if (cost > allowed)
                continue;
            if (next.Course != last.Course)
                spares.Enqueue(next);
            if (spares.Count > SparesMax)
                spares.Dequeue();
            (last, lastCost) = (next, cost);
        }
        return best;
    }

    /// <summary>Null if the tiles are no good level.</summary>
    private Candidate? Try(ImmutableArray<int> control, byte[] tiles)
    {
        var level = new Level(control, [.. tiles]);
        return Judge(level) is { IsGood: true } judged ? new Candidate(level, judged.Course) : null;
    }

    /// <summary>
    /// Adds up the levels that are played like a new one, until the sum is above <paramref name="enough"/>. A level
    /// that is like many others costs more, so that no way to play becomes common.
    /// </summary>
    private int Cost(Candidate level, List<Candidate> made, int enough)
    {
        var cost = 0;
        for (var i = 0; i < made.Count && cost <= enough; i++)
            cost += AreAlike(made[i], level) ? PairCost + (made[i].Alike * made[i].Alike) : 0;
        return cost;
    }

    // The order matters: the benchmark compares the earlier level with the later one.
    private bool AreAlike(Candidate earlier, Candidate later) =>
        !Differ(earlier.Level, earlier.Course, later.Level, later.Course);

    private sealed class Candidate(Level level, string course)
    {
        public Level Level => level;

        public string Course => course;

        /// <summary>How many of the levels that were made are played like this one.</summary>
        public int Alike { get; set; }
    }
}
