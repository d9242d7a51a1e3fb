using Egregore.Protocol;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>The host's side of the kernel ABI. Every address and length that a kernel returns is checked.</summary>
internal static class KernelCall
{
    public static KernelRun Failed(WorkFault fault, long fuelUsed, string text) =>
        new(fault, [], (ulong)Math.Max(0, fuelUsed), text);

    /// <summary>Calls <c>alloc</c> and <c>run</c> of a new instance.</summary>
    public static KernelRun Run(
        Instance instance,
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        long fuel,
        int outputMax
    )
    {
        var gauge = new FuelGauge(instance) { Fuel = fuel };
        var memory = instance.GetMemory("memory")!;
        try
        {
            var length = shared.Length + input.Length;
            long start = (uint)instance.GetFunction<int, int>("alloc")!(length);
            if (start + length > memory.GetLength())
                return Fail(WorkFault.Trapped, $"alloc({length}) returned {start}, which is outside its memory");
            var task = memory.GetSpan(start, length);
            shared.CopyTo(task);
            input.CopyTo(task[shared.Length..]);
            var result = instance.GetFunction<int, int, long>("run")!((int)start, length);
            if (result < 0)
            {
                return Fail(WorkFault.Trapped, $"it rejected its input with code {-result}") with
                {
                    RefusalCode = -result,
                };
            }
            var (address, count) = (result >> 32, (uint)result);
            if (count > (ulong)outputMax)
                return Fail(WorkFault.TooLarge, $"its output has {count} bytes; the limit is {outputMax}");
            return address + count > memory.GetLength()
                ? Fail(WorkFault.Trapped, $"its output of {count} bytes at {address} is outside its memory")
                : new KernelRun(WorkFault.None, memory.GetSpan(address, (int)count).ToArray(), (ulong)Used(), null);
        }
        catch (WasmtimeException e) when (e.InnerException is OperationCanceledException interruption)
        {
            return Fail(WorkFault.TooLate, interruption.Message);
        }
        catch (TrapException e)
        {
            var trap = gauge.TrapOf(e);
            return trap == WasmTrap.OutOfFuel
                ? Fail(WorkFault.OutOfFuel, $"it used all of its {fuel} fuel")
                : Fail(WorkFault.Trapped, $"it trapped: {trap}");
        }

        long Used() => fuel - Math.Max(0, gauge.Fuel);

        KernelRun Fail(WorkFault fault, string text) => Failed(fault, Used(), text);
    }
}
