using Egregore.Protocol;

namespace Egregore.Kernels.Work;

/// <summary>The final verdict on a helper's result. The server signs the receipts that carry pay.</summary>
/// <param name="Lease">The result's lease.</param>
/// <param name="Kernel">Its kernel; none if the lease is unknown.</param>
/// <param name="Verdict">Whether it was accepted.</param>
/// <param name="Fuel">The fuel that is paid for.</param>
/// <param name="Credits">The pay, in millionths of a credit.</param>
/// <param name="Text">Why it was not accepted, or null.</param>
public readonly record struct Receipt(
    ulong Lease,
    KernelHash Kernel,
    WorkVerdict Verdict,
    ulong Fuel,
    long Credits,
    string? Text
);
