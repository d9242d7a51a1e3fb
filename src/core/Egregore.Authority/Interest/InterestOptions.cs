using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using static Egregore.Authority.OptionBounds;

namespace Egregore.Authority.Interest;

/// <summary>
/// Interest management: which other players a client receives, how often, and within what bandwidth.
/// </summary>
public sealed record InterestOptions : IValidatableObject
{
    /// <summary>The limit of bodies. The server sets it.</summary>
    [Browsable(false), Range(1, ushort.MaxValue)]
    public int Capacity { get; init; } = 1024;

    /// <summary>Snapshots per second. The server sets it.</summary>
    [Browsable(false), Range(1, 60)]
    public int TickRateHz { get; init; } = 20;

    /// <summary>The horizontal radius in which other players are relevant to a player, in units.</summary>
    [Range(1, 96)]
    public int SightBlocks { get; init; } = 64;

    /// <summary>
    /// How many of the nearest players are sent in every snapshot. At most <see cref="AttendedMax"/>.
    /// </summary>
    [Range(0, int.MaxValue)]
    public int Focus { get; init; } = 5;

    /// <summary>The update rate of the nearest players outside the focus. The snapshot rate caps it.</summary>
    [Range(1, 60)]
    public int NearRateHz { get; init; } = 4;

    /// <summary>
    /// The update rate at the edge of <see cref="SightBlocks"/>. At most <see cref="NearRateHz"/>; between the two, the
    /// rate falls linearly with distance.
    /// </summary>
    [Range(1, 60)]
    public int FarRateHz { get; init; } = 1;

    /// <summary>The limit of players that are relevant to one player. The nearest are chosen.</summary>
    [Range(1, 1_024)]
    public int AttendedMax { get; init; } = 128;

    /// <summary>The bytes of a packed state after its handle and position. The server sets it.</summary>
    [Browsable(false), Range(0, LookBytesMax + 1)]
    public int LookBytes { get; init; } = 6;

    /// <summary>The largest <see cref="LookBytes"/> of a game. The server adds one byte of its own.</summary>
    public const int LookBytesMax = 64;

    /// <summary>
    /// The bandwidth budget of a player with at most <see cref="SmallCrowd"/> others in sight. All messages count
    /// against it, but only snapshots are held back, and they always get a quarter of it. In a game with lag
    /// compensation, they get all of it.
    /// </summary>
    [Range(1, int.MaxValue)]
    public int SmallCrowdBytesPerSecond { get; init; } = 4000;

    /// <summary>The number of players in sight up to which <see cref="SmallCrowdBytesPerSecond"/> applies.</summary>
    [Range(1, int.MaxValue)]
    public int SmallCrowd { get; init; } = 20;

    /// <summary>
    /// The bandwidth budget of a player with at least <see cref="LargeCrowd"/> others in sight. At least
    /// <see cref="SmallCrowdBytesPerSecond"/>; between the two, the budget grows linearly.
    /// </summary>
    public int LargeCrowdBytesPerSecond { get; init; } = 10000;

    /// <summary>
    /// The number of players in sight from which <see cref="LargeCrowdBytesPerSecond"/> applies. More than
    /// <see cref="SmallCrowd"/>.
    /// </summary>
    public int LargeCrowd { get; init; } = 100;

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (Focus > AttendedMax)
            yield return Invalid(Focus, $"0 to {AttendedMax} (AttendedMax)");
        if (FarRateHz > NearRateHz)
            yield return Invalid(FarRateHz, $"1 to {NearRateHz} (NearRateHz)");
        if (LargeCrowd <= SmallCrowd)
            yield return Invalid(LargeCrowd, $"more than {SmallCrowd} (SmallCrowd)");
        if (LargeCrowdBytesPerSecond < SmallCrowdBytesPerSecond)
        {
            yield return Invalid(
                LargeCrowdBytesPerSecond,
                $"at least {SmallCrowdBytesPerSecond} (SmallCrowdBytesPerSecond)"
            );
        }
    }
}
