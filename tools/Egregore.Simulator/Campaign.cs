using System.Numerics;
using System.Text;

namespace Egregore.Simulator;

/// <summary>Runs seeds, and reports each distinct failure with a shrunk script.</summary>
/// <param name="shrinkRunsMax">The runs that may be spent on shrinking one failure.</param>
internal sealed class Campaign(int shrinkRunsMax = Campaign.ShrinkRunsDefault)
{
    public const int ShrinkRunsDefault = 1_000;

    private readonly HashSet<string> _titles = [];

    public int Runs { get; private set; }

    public int FailedRuns { get; private set; }

    /// <inheritdoc cref="RunLog.Counts"/>
    public SortedDictionary<string, long> Counts { get; } = new(StringComparer.Ordinal);

    /// <summary>Combines the <see cref="RunLog.Checksum"/> of each run.</summary>
    public uint Checksum { get; private set; }

    /// <summary>Plays one seed. Returns its report if it fails, and null if it passes.</summary>
    public string? Play(ulong seed, CancellationToken cancel = default)
    {
        var script = Script.Draw(seed);
        var log = Run.Play(script);
        Runs++;
        Checksum = BitOperations.Crc32C(Checksum, log.Checksum);
        foreach (var (what, count) in log.Counts)
            Counts[what] = Counts.GetValueOrDefault(what) + count;
        if (log.Failure is not { } failure)
            return null;
        FailedRuns++;
        return _titles.Add(failure.Title)
            ? Describe(new Shrinker(script, failure, shrinkRunsMax).Shrink(cancel))
            : $"Seed {seed} fails in the same way. {failure.Title}";
    }

    private static string Describe(Script script)
    {
        var log = Run.Play(script);
        var text = new StringBuilder();
        text.AppendLine($"Seed {script.Seed} fails. {log.Failure?.Title}");
        text.AppendLine($"Features: {script.Features}");
        foreach (var line in log.Story)
            text.AppendLine($"  {line}");
        text.AppendLine(log.Failure?.Detail);
        return text.Append($"To repeat it: ./egregore simulate all --seed {script.Seed}").ToString();
    }
}
