namespace Egregore.Server.Security;

/// <summary>The domains below which anybody can get a name, such as <c>co.uk</c> and <c>github.io</c>.</summary>
internal static class PublicSuffixes
{
    private static readonly Lazy<string[]> Rules = new(Read);

    /// <summary>Whether anybody can get a name somewhere below a domain.</summary>
    /// <param name="domain">In ASCII and lower case.</param>
    public static bool AreAtOrBelow(string domain) =>
        domain.Split('.', 2) is not [_, var parent]
        || Rules.Value.Intersect([domain, $"*.{parent}"]).Any()
        || Rules.Value.Any(rule => rule.EndsWith($".{domain}", StringComparison.Ordinal));

    private static string[] Read()
    {
        using var list = typeof(PublicSuffixes).Assembly.GetManifestResourceStream("public-suffixes.txt")!;
        using var reader = new StreamReader(list);
        var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
        return Array.FindAll(lines, line => !line.StartsWith("//", StringComparison.Ordinal));
    }
}
