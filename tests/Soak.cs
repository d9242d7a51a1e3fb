namespace Egregore;

/// <summary>Seeds for the cases of <c>./soak</c>, which sets a fresh one for each case and prints it.</summary>
internal static class Soak
{
    /// <summary>From 1 to 999,999,999. Without <c>./soak</c>, it is 1.</summary>
    public static int Seed { get; } = int.Parse(Environment.GetEnvironmentVariable("EGREGORE_SEED") ?? "1");

    /// <summary>Runs a test with consecutive seeds, and names the one that fails.</summary>
    public static void ForSeeds(int count, Action<int> test)
    {
        for (var seed = Seed; seed < Seed + count; seed++)
        {
            if (Record.Exception(() => test(seed)) is { } error)
                throw new InvalidOperationException($"Seed {seed} fails. ./soak --seed {seed} starts with it.", error);
        }
    }
}
