namespace Egregore.Tools.Bench;

/// <summary>One area of measures: <c>egregore bench NAME</c>.</summary>
public interface IBenchArea
{
    /// <summary>The area's name, which also prefixes the names of its measures.</summary>
    string Name { get; }

    /// <summary>The area's description in <c>egregore bench --help</c>.</summary>
    AreaHelp Help { get; }

    /// <summary>Runs the area's measures, each with its peer in the same run.</summary>
    /// <exception cref="BenchException">A dependency of the area is missing.</exception>
    IAsyncEnumerable<Measure> RunAsync(BenchContext context, CancellationToken cancellation);
}

/// <summary>The help text of an area.</summary>
/// <param name="About">A short description of what is measured, and against what.</param>
/// <param name="Needs">What it needs besides the .NET SDK.</param>
/// <param name="Seconds">About how long it takes on two idle cores with the default repetitions.</param>
public sealed record AreaHelp(string About, string Needs, int Seconds);

/// <summary>The settings with which an area runs.</summary>
/// <param name="PeersDirectory">
/// The folder tools/bench/peers, where the libraries to measure against are installed.
/// </param>
/// <param name="Log">Receives progress messages, but no results.</param>
public sealed record BenchContext(string PeersDirectory, Action<string> Log)
{
    /// <summary>The number of repetitions of each measure. The median is reported.</summary>
    public int Repeats { get; init; } = 3;

    /// <summary>Whether the long areas only run a short smoke test.</summary>
    public bool IsQuick { get; init; }

    /// <summary>The name of the one part of an area to run; null: all.</summary>
    public string? Part { get; init; }

    /// <summary>The parts to run.</summary>
    /// <exception cref="BenchException">The area has no part of that name.</exception>
    internal T[] Parts<T>()
        where T : struct, Enum =>
        Part is null ? Enum.GetValues<T>()
        : Enum.TryParse<T>(Part, ignoreCase: true, out var only) ? [only]
        : throw new BenchException($"--part must be one of {string.Join(", ", Enum.GetNames<T>()).ToLowerInvariant()}");

    /// <summary>The rooms or players with which <c>load</c> measures; null to search for the limit.</summary>
    public int? Load { get; init; }

    /// <summary>The folder with the samples as another version has published them; null: none.</summary>
    public string? BeforeDirectory { get; init; }

    /// <summary>The folder with the published samples to measure; null to publish them from the packages.</summary>
    public string? FromDirectory { get; init; }

    /// <summary>A ratings file in the format of MovieLens' <c>u.data</c>, or null.</summary>
    public string? RatingsFile { get; init; }

    /// <summary>The folder with <c>u1.base</c>, <c>u1.test</c> and so on to <c>u5.test</c>; null: none.</summary>
    public string? FoldsDirectory { get; init; }

    /// <summary>A duration or a count, or an eighth of it (rounded up) if <see cref="IsQuick"/> is set.</summary>
    public int Scaled(int amount) => IsQuick ? (amount + 7) / 8 : amount;

    /// <summary>Finds tools/bench/peers from a folder inside the checkout.</summary>
    /// <exception cref="BenchException">No parent folder contains it.</exception>
    public static string FindPeers(string startDirectory)
    {
        for (DirectoryInfo? at = new(startDirectory); at is not null; at = at.Parent)
        {
            var candidate = Path.Combine(at.FullName, "tools", "bench", "peers");
            if (File.Exists(Path.Combine(candidate, "package-lock.json")))
                return candidate;
        }
        throw new BenchException(
            $"tools/bench/peers was not found above {startDirectory}: run the benchmarks from a clone of the project."
        );
    }
}

/// <summary>
/// A dependency of a benchmark is missing. The message is one readable line with the command that installs it.
/// </summary>
public sealed class BenchException : Exception
{
    /// <summary>Creates the exception.</summary>
    public BenchException() { }

    /// <summary>Creates the exception with a message.</summary>
    public BenchException(string message)
        : base(message) { }

    /// <summary>Creates the exception with a message and a cause.</summary>
    public BenchException(string message, Exception innerException)
        : base(message, innerException) { }
}
