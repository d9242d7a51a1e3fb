using Egregore.Wire;

namespace Egregore.Work.Verification;

/// <summary>What a helper asks for one result. A ringer has no world, and is paid by the operator.</summary>
internal readonly record struct Earning(
    HelperEntry Helper,
    uint Generation,
    KernelEntry Kernel,
    ulong Lease,
    ulong Fuel,
    WorldEntry? World = null,
    PeerId Payer = default
)
{
    /// <summary>In millionths of a work credit.</summary>
    public long Amount { get; } =
        long.CreateSaturating(
            (Int128)Fuel * Kernel.Manifest.PricePerMegafuel * (World?.Terms.PricePermille ?? 1_000) / 1_000_000_000
        );
}

/// <summary>
/// One owner's results for one payer that the server has not computed itself. All are paid if a sample is right, and
/// none otherwise.
/// </summary>
/// <remarks>
/// Each result becomes the sample with a probability that is proportional to its price (monetary unit sampling). The
/// expected pay is therefore the price of the true results, whatever the others claim and accomplices confirm.
/// Payers do not share a batch, or a helper could hide lies among worthless tasks that it has ordered itself.
/// </remarks>
internal sealed class PayBatch(OwnerEntry owner, long dueUs)
{
    private const int EarningBytes = 128;

    private double _amount;

    public OwnerEntry Owner => owner;

    public long DueUs { get; set; } = dueUs;

    public List<Earning> Earnings { get; } = [];

    public (Earning Earning, KernelHash Output, byte[] Shared, byte[] Input) Sample { get; private set; } =
        (default, default, [], []);

    /// <summary>An upper bound of the memory that it holds.</summary>
    public long Bytes => ((long)Earnings.Count * EarningBytes) + Sample.Shared.Length + Sample.Input.Length;

    /// <summary>Weighted reservoir sampling (Chao 1982), so only one input is kept.</summary>
    public void Add(in Earning earning, TaskEntry task, in KernelHash output, ref WorkRandom random)
    {
        Earnings.Add(earning);
        _amount += earning.Amount;
        if (random.Chance(earning.Amount / _amount))
            Sample = (earning, output, task.Shared?.Bytes ?? [], task.InputBytes.ToArray());
    }
}
