namespace Egregore.Helpers.Lend;

/// <summary>Shows a helper's status to the user who started it. Only the helper's loop calls it.</summary>
internal interface ILendView
{
    /// <summary>How often figures are wanted, in milliseconds.</summary>
    int EveryMs { get; }

    /// <summary>Figures, at that pace and whenever the state is another one.</summary>
    void Show(LendSnapshot snapshot, LendLedger ledger);

    /// <summary>A task ended, or its receipt came.</summary>
    void Task(TaskRecord record, bool isReceipt);
}
