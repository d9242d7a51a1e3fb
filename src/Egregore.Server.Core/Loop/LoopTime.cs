using Egregore.Server.Core.Routing;

namespace Egregore.Server.Core.Loop;

/// <summary>Charges the time of one world's loop to the addresses that have caused it.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class LoopTime(WorldLoop loop, AddressBudgets budgets, TimeProvider time)
{
    /// <summary>Whether an address's work has to wait. A world that stops finishes all of it.</summary>
    public bool IsUsedUp(string address) => !loop.IsFinishing && budgets.HasUsedLoopTime(address);

    /// <summary>Charges the time since a timestamp, and returns it in milliseconds.</summary>
    public double Charge(string address, long started)
    {
        var ms = Math.Min(time.GetElapsedTime(started).TotalMilliseconds, AddressBudgets.CommandMsMax);
        budgets.ChargeLoopTime(address, ms);
        return ms;
    }
}
