using System.ComponentModel;

namespace Egregore.World;

/// <summary>The bounds of a <see cref="Transactor"/>. A caller who exceeds one is refused with a reason.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TransactorOptions
{
    private const int RowChangesDefault = 4096;
    private const int RowSizeBytesDefault = 16 * 1024;
    private const int StatesAskedDefault = 256;

    /// <summary>Most scheduled calls that wait in the world.</summary>
    private const int ScheduledMax = 100_000;

    /// <summary>Longest arguments of a reducer call, in bytes. Default 4,096.</summary>
    public int ArgumentBytesMax { get; init; } = 4096;

    /// <summary>Most row changes in one transaction. Default 4,096.</summary>
    public int RowChangesMax { get; init; } = RowChangesDefault;

    /// <summary>Longest row, in bytes, counted as the record's <c>SizeMax</c>. Default 16,384.</summary>
    public int RowSizeBytesMax { get; init; } = RowSizeBytesDefault;

    /// <summary>Players whose movement state one transaction may ask for. Default 256.</summary>
    public int StatesAskedMax { get; init; } = StatesAskedDefault;

    /// <summary>
    /// How late a run of a game loop may be, in milliseconds. Older runs are skipped, except the newest. Default 250.
    /// </summary>
    public int LoopCatchUpMsMax { get; init; } = 250;

    /// <summary>Sessions in memory, connected or resumable. Default 10,000.</summary>
    public int SessionsMax { get; init; } = 10_000;

    /// <summary>
    /// Time after a disconnect (or a restart) in which a session may be resumed, in milliseconds. Default 120,000.
    /// </summary>
    public long ResumeWithinMs { get; init; } = 120_000;

    /// <summary>Answers remembered for each session. Default 64.</summary>
    public int ResultsPerSessionMax { get; init; } = 64;

    /// <summary>Subscriptions of a session. Default 64.</summary>
    public int SubscriptionsPerSessionMax { get; init; } = 64;

    /// <summary>Largest radius of an area of interest, in cells. Default 16 (1,089 cells).</summary>
    public int RadiusMax { get; init; } = RadiusDefault;

    /// <summary>The default of <see cref="RadiusMax"/>, which clients keep to.</summary>
    public const int RadiusDefault = 16;

    /// <summary>
    /// Row changes kept for sessions that resume; behind it a session gets all rows again. Default 65,536.
    /// </summary>
    public int RecentChangesMax { get; init; } = 65_536;

    /// <summary>
    /// Longest Delta message, in bytes; a longer batch is sent as several that the client applies as one. Default 48
    /// KiB.
    /// </summary>
    public int DeltaBytesMax { get; init; } = 48 * 1024;

    /// <summary>
    /// The secret from which session ids and the keys of <see cref="ReducerContext.Random"/> are derived. A host passes
    /// 32 new random bytes at each start, and stores them nowhere. Default empty, which is predictable: for tests only.
    /// </summary>
    public ReadOnlyMemory<byte> RandomSecret { get; init; }

    /// <summary>The bounds of predictions and of the shared tables.</summary>
    internal static SimulationLimits DefaultLimits =>
        new(new TransactionLimits(RowChangesDefault, RowSizeBytesDefault), StatesAskedDefault);

    internal SimulationLimits Limits =>
        new(new TransactionLimits(RowChangesMax, RowSizeBytesMax), StatesAskedMax, ScheduledMax, LoopCatchUpMsMax);

    /// <exception cref="ArgumentException">Names a bound that cannot work.</exception>
    internal void Validate()
    {
        Check(ArgumentBytesMax, 0, 60 * 1024, nameof(ArgumentBytesMax));
        Check(RowChangesMax, 1, 1_000_000, nameof(RowChangesMax));
        Check(RowSizeBytesMax, 16, 40 * 1024, nameof(RowSizeBytesMax));
        Check(StatesAskedMax, 0, 4096, nameof(StatesAskedMax));
        Check(LoopCatchUpMsMax, 0, 10_000, nameof(LoopCatchUpMsMax));
        Check(SessionsMax, 1, 1_000_000, nameof(SessionsMax));
        Check(ResultsPerSessionMax, 1, 65_536, nameof(ResultsPerSessionMax));
        Check(SubscriptionsPerSessionMax, 1, 65_536, nameof(SubscriptionsPerSessionMax));
        Check(RadiusMax, 0, 64, nameof(RadiusMax));
        Check(RecentChangesMax, 0, 16_777_216, nameof(RecentChangesMax));
        Check(DeltaBytesMax, RowSizeBytesMax + 1024, 60 * 1024, nameof(DeltaBytesMax));
    }

    private static void Check(long value, long min, long max, string name)
    {
        if (value < min || value > max)
        {
            throw new ArgumentException($"{name} is {value}; it must be {min} to {max}.", name);
        }
    }
}
