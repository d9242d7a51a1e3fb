using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Egregore.Cli.Deploy;

/// <summary>Reads the remotes of this computer's rclone, so that the game's machine can use them too.</summary>
internal static partial class Rclone
{
    /// <summary>Whether a text has the form <c>REMOTE:PATH</c>. One letter would be a drive of Windows.</summary>
    public static bool IsLocation(string text) => Location().IsMatch(text);

    /// <summary>The configuration that some locations need, and no other. It has secrets.</summary>
    /// <exception cref="EgregoreEnvironmentException">rclone is missing, or does not know a remote.</exception>
    public static async Task<string> ReadConfigurationAsync(IEnumerable<string> locations, CancellationToken cancel)
    {
        try
        {
            using var rclone = Process.Start(
                new ProcessStartInfo("rclone", ["config", "dump"]) { RedirectStandardOutput = true }
            )!;
            var dump = await rclone.StandardOutput.ReadToEndAsync(cancel);
            await rclone.WaitForExitAsync(cancel);
            return rclone.ExitCode == 0
                ? Select(dump, locations)
                : throw new EgregoreEnvironmentException("rclone cannot read its configuration; the reason is above");
        }
        catch (Win32Exception e)
        {
            throw new EgregoreEnvironmentException("install rclone from https://rclone.org, and run: rclone config", e);
        }
    }

    /// <summary>Turns the JSON of <c>rclone config dump</c> into a configuration file.</summary>
    public static string Select(string dump, IEnumerable<string> locations)
    {
        var remotes = JsonNode.Parse(dump)!.AsObject();
        var names = locations.Select(location => location.Split(':')[0]).Distinct().ToList();
        var file = new StringBuilder();
        for (var i = 0; i < names.Count; i++)
        {
            var remote = remotes[names[i]]?.AsObject()
                ?? throw new EgregoreEnvironmentException(
                    $"rclone has no remote '{names[i]}'; add it with: rclone config"
                );
            file.Append($"[{names[i]}]\n");
            foreach (var (setting, value) in remote)
            {
                file.Append($"{setting} = {value}\n");
                // A remote such as crypt or alias wraps another one.
                if (setting == "remote" && IsLocation($"{value}"))
                    names = [.. names.Union([$"{value}".Split(':')[0]])];
            }
        }

        return file.ToString();
    }

    [GeneratedRegex(@"\A\w[\w.@+ -]+:[^\p{C}]*\z")]
    private static partial Regex Location();
}
