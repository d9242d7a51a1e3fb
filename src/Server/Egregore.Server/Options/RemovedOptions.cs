using Microsoft.Extensions.Configuration;

namespace Egregore.Server.Options;

/// <summary>
/// The options of earlier versions. Each line of <c>removed.txt</c> has a name, and its new name if it has one.
/// </summary>
internal static class RemovedOptions
{
    /// <summary>What has become of an unknown key; null if it never was an option.</summary>
    public static string? Explain(string prefix, IConfigurationSection entry)
    {
        // A whole section may be gone.
        var key = $"{prefix}{entry.Key}:";
        for (; entry.GetChildren().FirstOrDefault() is { } child; entry = child)
            key += $"{child.Key}:";

        using var list = new StreamReader(typeof(RemovedOptions).Assembly.GetManifestResourceStream("removed.txt")!);
        while (list.ReadLine()?.Split(' ') is [var name, .. var rest])
        {
            if (!key.StartsWith($"{name}:", StringComparison.OrdinalIgnoreCase))
                continue;
            return rest is [var replacement]
                ? $"{name} was removed; set {replacement} instead"
                : $"{name} was removed, and the server now chooses its value; delete the setting";
        }

        return null;
    }
}
