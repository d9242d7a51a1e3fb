using Egregore.Bench.Play;

namespace Egregore.Bench;

/// <summary>One area of measures: <c>egregore bench NAME</c>.</summary>
public interface IBenchArea
{
    /// <summary>The name, which is also what its measures' names begin with.</summary>
    string Name { get; }

    /// <summary>What <c>egregore bench --help</c> says of it.</summary>
    AreaHelp Help { get; }

    /// <summary>Runs the area's measures, each with its peer in the same run.</summary>
    /// <exception cref="BenchException">Something that the area needs is not there.</exception>
    IAsyncEnumerable<Measure> RunAsync(BenchContext context, CancellationToken cancellation);
}

/// <summary>What a person wants to know before running an area.</summary>
/// <param name="About">What is measured beside what, in a few words.</param>
/// <param name="Needs">What it needs besides the .NET SDK.</param>
/// <param name="Seconds">About how long it takes on two idle cores with the default repetitions.</param>
public sealed record AreaHelp(string About, string Needs, int Seconds);

/// <summary>What an area is run with.</summary>
/// <param name="PeersDirectory">
/// The folder tools/bench/peers, where the libraries to measure against are installed.
/// </param>
/// <param name="Log">Takes lines of progress; never the results.</param>
public sealed record BenchContext(string PeersDirectory, Action<string> Log)
{
    /// <summary>How often a measure is repeated; the median counts.</summary>
    public int Repeats { get; init; } = 3;

    /// <summary>Whether <c>cluster</c>, <c>net</c> and <c>play</c> only show that they run.</summary>
    public bool IsQuick { get; init; }

    /// <summary>The one part of the area <c>play</c> to run; null: all.</summary>
    public PlayPart? PlayPart { get; init; }

    /// <summary>A file of ratings, as MovieLens writes <c>u.data</c>; null: none.</summary>
    public string? RatingsFile { get; init; }

    /// <summary>The folder with <c>u1.base</c>, <c>u1.test</c> and so on to <c>u5.test</c>; null: none.</summary>
    public string? FoldsDirectory { get; init; }

    /// <summary>A duration or a count, or an eighth of it (rounded up) if <see cref="IsQuick"/> is set.</summary>
    public int Scaled(int amount) => IsQuick ? (amount + 7) / 8 : amount;

    /// <summary>Finds tools/bench/peers from a folder inside the checkout.</summary>
    /// <exception cref="BenchException">No folder above holds it.</exception>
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
/// Something that a benchmark needs is not there; the message is one line for a person and says which command installs
/// it.
/// </summary>
public sealed class BenchException : Exception
{
    /// <summary>Makes one.</summary>
    public BenchException() { }

    /// <summary>Makes one.</summary>
    public BenchException(string message)
        : base(message) { }

    /// <summary>Makes one.</summary>
    public BenchException(string message, Exception innerException)
        : base(message, innerException) { }
}
