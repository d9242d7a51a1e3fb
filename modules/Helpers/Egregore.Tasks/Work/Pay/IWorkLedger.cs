using Egregore.Kernels.Work;

namespace Egregore.Tasks.Work;

/// <summary>The pay for one result.</summary>
/// <param name="Helper">The helper's owner.</param>
/// <param name="Payer">The player who has asked for the task; none for the world's own work.</param>
/// <param name="Amount">In millionths of a work credit; above 0.</param>
/// <param name="Kernel">The task's kernel.</param>
/// <param name="Fuel">The result's fuel.</param>
public readonly record struct WorkPayment(PeerId Helper, PeerId Payer, long Amount, KernelHash Kernel, ulong Fuel);

/// <summary>Holds the credits that helpers earn. Amounts are in millionths of a work credit.</summary>
public interface IWorkLedger
{
    /// <summary>
    /// Whether its credits are worth money. Keys are free, so bans deter nobody then. The coordinator therefore audits
    /// pay, and assigns tasks at random.
    /// </summary>
    bool HasValue { get; }

    /// <summary>An owner's balance; 0 if it has no account.</summary>
    long BalanceOf(PeerId owner);

    /// <summary>Credits a helper. Returns false if it cannot.</summary>
    bool TryPay(WorkPayment payment, long nowUs);

    /// <summary>Debits a player for a task beyond its allowance. Returns false if it cannot.</summary>
    bool TrySpend(PeerId player, long amount, long nowUs);
}
