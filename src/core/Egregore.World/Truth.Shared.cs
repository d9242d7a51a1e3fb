using Egregore.Wire;
using Egregore.World.Journal;
using Egregore.World.Shared;

namespace Egregore.World;

/// <content>What a world's link to the shared tables needs of it.</content>
public sealed partial class Truth
{
    /// <summary>The head of the last durable group.</summary>
    internal ReadOnlySpan<byte> Head => _head;

    /// <summary>Writes tables that are not durable, in a transaction without a reducer.</summary>
    internal void WriteDerived(Action write) => Execute(new Call(RecordKind.Border, null, "") { Write = write });

    /// <summary>Adds a record without changes, unless the journal has something to write anyway.</summary>
    internal void ProbeJournal()
    {
        if (NewestGroup is null)
            Execute(new Call(RecordKind.Action, null, ""));
    }

    /// <summary>Commits the shared changes of the transaction whose record was just added.</summary>
    private void CommitShared()
    {
        try
        {
            Db.Shared!.Commit(_writing, _open);
        }
        catch
        {
            _open.RemoveLast();
            throw;
        }
    }

    private CallOutcome RetryOrRefuse(in Call call, SharedTablesException failure)
    {
        Simulation.Rollback();
        Db.Shared!.End();
        return failure.MayRetry ? Execute(call) : Refused(RefusalCode.StorageUnavailable, failure.Message);
    }
}
