namespace Egregore.Tools.Scenarios;

/// <summary>Statistics that all simulations use.</summary>
internal static class Measures
{
    public static double Percentile(List<float> sorted, double share) =>
        sorted.Count == 0
            ? 0
            : Math.Round(sorted[Math.Min(sorted.Count - 1, (int)Math.Ceiling(share * sorted.Count) - 1)], 1);
}
