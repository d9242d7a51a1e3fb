using System.Buffers.Binary;
using Egregore.Kernels.Work;

namespace Egregore.Tools.Scenarios.Work;

/// <summary>
/// A kernel without a module. Its input is a number, which determines its output and fuel. The invariant checks only
/// four bits of the output, so a wrong result can pass it.
/// </summary>
internal sealed class VirtualKernel : IInvariant
{
    public const int OutputBytes = 32;

    private const ulong FuelMin = 400_000;
    private const int FuelSpread = 3_200_000;

    public static KernelManifest Manifest { get; } =
        new()
        {
            Hash = KernelHash.Of("virtual"u8),
            Name = "virtual",
            Class = VerificationClass.Cosmetic,
            Invariant = new VirtualKernel(),
            FuelMax = 20_000_000,
        };

    public static ulong Fuel(ulong number) => FuelMin + (SimulationRandom.Of(number, 1, 0) % FuelSpread);

    /// <summary>The right output; or, for a lie other than 0, a wrong one that passes the invariant.</summary>
    public static byte[] Output(ulong number, ulong lie = 0)
    {
        var output = new byte[OutputBytes];
        for (var i = 0; i < OutputBytes; i += 8)
            BinaryPrimitives.WriteUInt64LittleEndian(output.AsSpan(i), SimulationRandom.Of(number, (ulong)i, lie));
        output[0] = Checksum(number);
        return output;
    }

    public InvariantVerdict Check(ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, ReadOnlySpan<byte> output) =>
        output.Length == OutputBytes && ((output[0] ^ Checksum(BitConverter.ToUInt64(input))) & 0x0F) == 0
            ? InvariantVerdict.Held
            : InvariantVerdict.Broken("checksum");

    private static byte Checksum(ulong number) => (byte)SimulationRandom.Of(number, 2, 0);
}
