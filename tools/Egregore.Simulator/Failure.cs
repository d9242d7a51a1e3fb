using System.Diagnostics;
using System.Numerics;

namespace Egregore.Simulator;

/// <summary>What must hold in every run.</summary>
internal enum Property
{
    /// <summary>No assertion fails, no world faults, and the engine throws on no server or client.</summary>
    NoFault,

    /// <summary>Nothing acknowledged is lost or doubled, and coins are conserved.</summary>
    Durability,

    /// <summary>What is scheduled runs once, where its rows are.</summary>
    Timers,

    /// <summary>A session's calls run in their order, and so do timers. Nothing runs after a room's end.</summary>
    Order,

    /// <summary>What has to be refused does not run: in a closed room, for a spectator, or for a client.</summary>
    Refusal,

    /// <summary>No secret reaches the wrong client.</summary>
    Secrecy,

    /// <summary>No address makes the server send or work beyond its limits.</summary>
    Limits,

    /// <summary>Once the faults stop, everybody agrees with the server, and can play.</summary>
    Liveness,

    /// <summary>The journal replays to the same state.</summary>
    Replay,
}

/// <summary>A violated property.</summary>
/// <param name="Property">The property.</param>
/// <param name="Summary">The same for all runs with this fault: it has no names or numbers.</param>
/// <param name="Detail">What was seen in this run.</param>
internal sealed record Failure(Property Property, string Summary, string Detail)
{
    private const int FramesInSummary = 2;

    /// <summary>Identifies the fault while a script is shrunk.</summary>
    public string Title => $"{Property}: {Summary}";

    public static Failure Of(Exception exception)
    {
        var methods = new StackTrace(exception.GetBaseException())
            .GetFrames()
            .Select(frame => frame.GetMethod())
            .Where(method => method?.DeclaringType?.Namespace?.StartsWith("Egregore", StringComparison.Ordinal) == true)
            .Where(method => method!.DeclaringType != typeof(Protocol.Invariant))
            .Select(method => $"{method!.DeclaringType!.Name}.{method.Name}");
        var where = string.Join(" < ", methods.Take(FramesInSummary));
        return new(Property.NoFault, $"{exception.GetBaseException().GetType().Name} in {where}", exception.ToString());
    }
}

/// <summary>What has happened in one run.</summary>
internal sealed class RunLog
{
    /// <summary>The steps that had an effect, in words.</summary>
    public List<string> Story { get; } = [];

    /// <summary>How often each kind of event has happened. It shows that a run has tested something.</summary>
    public SortedDictionary<string, long> Counts { get; } = new(StringComparer.Ordinal);

    /// <summary>The first failure; null while all properties hold.</summary>
    public Failure? Failure { get; private set; }

    /// <summary>The CRC-32C of the messages from the server. A pure refactoring leaves it as it is.</summary>
    public uint Checksum { get; private set; }

    public void Hear(ReadOnlySpan<byte> message)
    {
        foreach (var one in message)
            Checksum = BitOperations.Crc32C(Checksum, one);
    }

    public void Tell(string line) => Story.Add(line);

    public void Count(string what) => Counts[what] = Counts.GetValueOrDefault(what) + 1;

    public void Fail(Failure? failure) => Failure ??= failure;
}
