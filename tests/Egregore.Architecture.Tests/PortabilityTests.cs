using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Egregore.Architecture.Tests;

/// <summary>A clone must have the same files, with the same bytes, on Windows and macOS.</summary>
public sealed partial class PortabilityTests
{
    /// <summary>Of Windows' 260 characters, this leaves half for the clone's folder and for build outputs.</summary>
    private const int PathLengthMax = 130;

    private static readonly string[] Paths = TrackedFiles();

    [Fact]
    public void Windows_can_create_every_path()
    {
        Assert.DoesNotContain(Paths, path => NotPortable().IsMatch(path));
        Assert.DoesNotContain(Paths, path => path.Length > PathLengthMax);
    }

    [Theory]
    [InlineData("src/Aux.cs")]
    [InlineData("com1/a.cs")]
    [InlineData("docs/what?.md")]
    [InlineData("docs./a.md")]
    [InlineData("docs/é.md")]
    public void A_path_that_is_not_portable_is_found(string path) => Assert.Matches(NotPortable(), path);

    [Fact]
    public void No_two_files_or_folders_differ_only_in_case()
    {
        var entries = Paths
            .Select(path => path.Split('/'))
            .SelectMany(parts => parts.Select((_, i) => string.Join('/', parts[..(i + 1)])));
        Assert.All(entries.Distinct().GroupBy(path => path.ToUpperInvariant()), same => Assert.Single(same));
    }

    /// <summary>Git for Windows checks a symbolic link out as a text file.</summary>
    [Fact]
    public void There_are_no_symbolic_links() =>
        Assert.DoesNotContain(TrackedFiles("--stage"), line => line.StartsWith("120000", StringComparison.Ordinal));

    /// <summary>Scripts, word lists and hashes of sources depend on it, whatever <c>core.autocrlf</c> says.</summary>
    [Fact]
    public void Text_files_are_stored_and_checked_out_with_line_feeds() =>
        Assert.All(TrackedFiles("--eol"), line => Assert.Matches(@"^i/-text|attr/-text|^i/(lf|none) .* eol=lf", line));

    private static string[] TrackedFiles(params string[] options)
    {
        string[] arguments = ["-C", Repository.Root, "ls-files", "-z", .. options];
        using var git = Process.Start(new ProcessStartInfo("git", arguments) { RedirectStandardOutput = true })!;
        var lines = git.StandardOutput.ReadToEnd().Split('\0', StringSplitOptions.RemoveEmptyEntries);
        Assert.True(lines.Length > 0, "These tests need a Git clone.");
        return lines;
    }

    /// <summary>
    /// Matches a device name, a forbidden character, a trailing dot or space, or text that macOS normalizes.
    /// </summary>
    [GeneratedRegex(@"(?i:(^|/)(con|prn|aux|nul|com\d|lpt\d)($|[./]))|[<>:""\\|?*]|[. ]($|/)|[^ -~]")]
    private static partial Regex NotPortable();
}
