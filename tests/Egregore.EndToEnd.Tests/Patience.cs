namespace Egregore.EndToEnd.Tests;

/// <summary>How long a test waits for something that takes seconds. Only a test that hangs reaches it.</summary>
internal static class Patience
{
    public const int Ms = 120_000;

    public static TimeSpan Time => TimeSpan.FromMilliseconds(Ms);
}
