namespace Egregore.Server.Core;

internal static class Clocks
{
    /// <summary>Milliseconds since the Unix epoch.</summary>
    public static long NowMs(this TimeProvider time) => time.GetUtcNow().ToUnixTimeMilliseconds();
}
