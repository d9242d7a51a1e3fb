namespace Egregore.Server.Security;

/// <summary>The syntax of a content security policy.</summary>
internal static class ContentPolicy
{
    public const string FrameAncestors = "frame-ancestors";

    private const string None = "'none'";

    /// <summary>Adds sources to a policy's directives, and the directives that it lacks.</summary>
    public static string Widen(string policy, IEnumerable<string> additions) =>
        string.Join(
            "; ",
            Directives([policy, .. additions])
                .GroupBy(directive => directive[0], directive => directive[1..], StringComparer.Ordinal)
                .Select(directive =>
                {
                    var sources = directive.SelectMany(some => some).Distinct().ToList();
                    if (sources.Count > 1)
                        sources.Remove(None);
                    return string.Join(' ', sources.Prepend(directive.Key));
                })
        );

    /// <summary>Each directive as its name and its sources.</summary>
    public static IEnumerable<string[]> Directives(IEnumerable<string> policies) =>
        policies
            .SelectMany(policy => policy.Split(';'))
            .Select(directive => directive.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(directive => directive.Length > 0);

    public static bool IsSource(string text) =>
        text.Length > 0 && text.All(c => c is > ' ' and <= '~' and not (';' or ','));
}
