using Egregore.Protocol;
using Egregore.Tasks.Work;

namespace Egregore.Tools.Scenarios.Work;

/// <summary>How a helper behaves.</summary>
internal enum HelperKind : byte
{
    Honest,

    /// <summary>Returns random bytes.</summary>
    Garbage,

    /// <summary>Returns wrong results that pass the invariant.</summary>
    Plausible,

    /// <summary>Answers with what it computed for an earlier task.</summary>
    Lazy,

    /// <summary>Honest until it is trusted, and then sometimes wrong.</summary>
    Sleeper,

    /// <summary>The right output, with overstated fuel.</summary>
    FuelLiar,

    /// <summary>Takes tasks and does not answer.</summary>
    Staller,

    /// <summary>Honest at first, and then sometimes wrong in the same way as the other colluders.</summary>
    Colluder,
}

/// <summary>A virtual helper, with its speed, latency and behaviour.</summary>
internal sealed class VirtualHelper
{
    /// <summary>
    /// The device classes (high-end, mid-range, laptop, old). Each has its share of helpers, fuel per microsecond and
    /// slot, slots, and one-way delay and jitter in microseconds.
    /// </summary>
    public static readonly (double Share, double FuelPerUs, int Slots, int DelayUs, int JitterUs)[] Classes =
    [
        (0.15, 320, 4, 12_000, 3_000),
        (0.40, 180, 4, 20_000, 6_000),
        (0.30, 110, 2, 28_000, 12_000),
        (0.15, 60, 2, 40_000, 20_000),
    ];

    /// <summary>
    /// A cloud worker's fuel per microsecond and slot, slots, and one-way delay and jitter in microseconds.
    /// </summary>
    private static readonly (double FuelPerUs, int Slots, int DelayUs, int JitterUs) CloudClass = (
        300,
        16,
        6_000,
        2_000
    );

    private const int SleeperHonest = 60;
    private const int ColluderHonest = 25;
    private const double SleeperLieRate = 0.15;
    private const double ColluderLieRate = 0.3;

    private int _answered;
    private ulong _lastNumber;

    public required int Index { get; init; }

    public required HelperKind Kind { get; init; }

    public required int Class { get; init; }

    public required double FuelPerUs { get; init; }

    public required int Slots { get; init; }

    public required int DelayUs { get; init; }

    public required int JitterUs { get; init; }

    public required HelperProfile Profile { get; init; }

    /// <summary>The coordinator's entry for this helper; null while it is disconnected.</summary>
    public HelperEntry? Entry { get; set; }

    /// <summary>Whether it is gone, and the server has not noticed yet.</summary>
    public bool IsSilent { get; set; }

    public bool WasOfflineInSpike { get; set; }

    public double SpikeFuel { get; set; }

    /// <summary>The fuel per microsecond of all its slots.</summary>
    public double Capacity => FuelPerUs * Slots;

    public bool IsCloud => Profile.Tier == HelperTier.Cloud;

    public bool IsLiar => Kind is not (HelperKind.Honest or HelperKind.Staller);

    /// <summary>The output and the fuel that it claims for a task.</summary>
    public (byte[] Output, ulong Fuel) Answer(ulong number, ref SimulationRandom random)
    {
        var (fuel, previous) = (VirtualKernel.Fuel(number), _lastNumber);
        (_answered, _lastNumber) = (_answered + 1, number);
        var lie = Kind switch
        {
            HelperKind.Garbage or HelperKind.Plausible => random.Next() | 1,
            HelperKind.Sleeper when _answered > SleeperHonest && random.Chance(SleeperLieRate) => random.Next() | 1,
            // The lie depends only on the task, so that two colluders' answers match.
            HelperKind.Colluder
                when _answered > ColluderHonest
                    && SimulationRandom.Of(number, 77, 77) % 1_000 < ColluderLieRate * 1_000 => 0xC0111DEUL,
            _ => 0UL,
        };
        var repeats = Kind == HelperKind.Lazy && previous != 0 && _answered % 4 != 0;
        var output = VirtualKernel.Output(repeats ? previous : number, lie);
        if (Kind == HelperKind.Garbage)
            output[0] = (byte)random.Next();
        return (output, Kind == HelperKind.FuelLiar ? fuel + (fuel / 2) : fuel);
    }

    /// <summary>Makes helpers of all kinds in all classes. A third of the colluders share a network.</summary>
    public static VirtualHelper[] Create(WorkSettings settings, ref SimulationRandom random)
    {
        var helpers = new VirtualHelper[settings.Helpers + settings.Cloud];
        var kinds = new HelperKind[settings.Helpers];
        var at = 0;
        HelperKind[] liarKinds =
        [
            HelperKind.Garbage,
            HelperKind.Plausible,
            HelperKind.Lazy,
            HelperKind.Sleeper,
            HelperKind.FuelLiar,
        ];
        for (var i = 0; i < (int)(settings.Liars * settings.Helpers); i++)
            kinds[at++] = liarKinds[i % liarKinds.Length];
        for (var i = 0; i < (int)(settings.Stallers * settings.Helpers); i++)
            kinds[at++] = HelperKind.Staller;
        for (var i = 0; i < (int)(settings.Colluders * settings.Helpers); i++)
            kinds[at++] = HelperKind.Colluder;
        for (var i = kinds.Length - 1; i > 0; i--)
        {
            var other = random.Next(i + 1);
            (kinds[i], kinds[other]) = (kinds[other], kinds[i]);
        }

        for (var i = 0; i < settings.Helpers; i++)
            helpers[i] = Create(i, kinds[i], ref random);
        for (var i = settings.Helpers; i < helpers.Length; i++)
            helpers[i] = CreateCloud(i);
        return helpers;
    }

    private static VirtualHelper CreateCloud(int index) =>
        new()
        {
            Index = index,
            Kind = HelperKind.Honest,
            Class = 0,
            FuelPerUs = CloudClass.FuelPerUs,
            Slots = CloudClass.Slots,
            DelayUs = CloudClass.DelayUs,
            JitterUs = CloudClass.JitterUs,
            Profile = new HelperProfile
            {
                Owner = new PeerId(SimulationRandom.Of((ulong)index, 3, 3), (ulong)index + 1),
                AddressRange = 1_000UL + (ulong)index,
                Slots = CloudClass.Slots,
                Tier = HelperTier.Cloud,
            },
        };

    private static VirtualHelper Create(int index, HelperKind kind, ref SimulationRandom random)
    {
        var draw = random.Next(1_000) / 1_000.0;
        var classIndex = 0;
        while (classIndex < Classes.Length - 1 && (draw -= Classes[classIndex].Share) >= 0)
            classIndex++;
        var (_, speed, slots, delay, jitter) = Classes[classIndex];
        var together = kind == HelperKind.Colluder && index % 3 == 0;
        return new VirtualHelper
        {
            Index = index,
            Kind = kind,
            Class = classIndex,
            Slots = slots,
            JitterUs = jitter,
            FuelPerUs = speed * (800 + random.Next(400)) / 1_000.0,
            DelayUs = delay * (700 + random.Next(600)) / 1_000,
            Profile = new HelperProfile
            {
                Owner = new PeerId(SimulationRandom.Of((ulong)index, 3, 3), (ulong)index + 1),
                AddressRange = together ? 99UL : 1_000UL + (ulong)index,
                Slots = slots,
            },
        };
    }
}
