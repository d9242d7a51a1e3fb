using System.Buffers;
using Egregore.Tasks;
using Egregore.Wire;
using Egregore.Work;
using Egregore.Work.Credits;

namespace Egregore.Helpers;

/// <summary>
/// Carries out the coordinator's decisions, under its lock: leases and receipts go to helpers, local runs to the
/// server's own threads, results to the waiting callers.
/// </summary>
internal sealed class WorkDecisions(
    HelperConnections helpers,
    ReceiptSigner signer,
    WorkTally tally,
    Func<HelperId, HelperView?> standingOf,
    LocalRuns local,
    Func<long> nowMs,
    EarningsBatches? earnings
) : IWorkSink
{
    private readonly Dictionary<ulong, ISettlements> _listeners = [];
    private ulong _lastTag;

    /// <summary>See <see cref="WorkHost.Listen"/>.</summary>
    public ulong Listen(ISettlements listener)
    {
        // The tags wrap around after 16 million rooms.
        do _lastTag += WorkHost.KeyMask + 1;
        while (_lastTag == 0 || !_listeners.TryAdd(_lastTag, listener));
        return _lastTag;
    }

    public void StopListening(ulong tag) => _listeners.Remove(tag);

    /// <summary>Tells a helper how it stands.</summary>
    public void TellStanding(HelperSession session)
    {
        session.ToldMs = nowMs();
        if (standingOf(session.Id) is not { } view)
            return;
        if (view.BannedUs > 0)
            tally.Refused(session, default, "Banned", view.Reason, session.ToldMs);
        helpers.Send(session, Kind.WorkStanding, WorkWire.ToWire(view).ToArray());
    }

    public void Assign(HelperId helper, in Assignment assignment)
    {
        if (helpers.Find(helper) is not { } session)
            return;
        var size = WorkWire.AssignSizeMax(assignment);
        var buffer = ArrayPool<byte>.Shared.Rent(size);
        helpers.Send(
            session,
            Kind.WorkAssign,
            buffer.AsSpan(0, WorkWire.WriteAssign(assignment, buffer.AsSpan(0, size)))
        );
        ArrayPool<byte>.Shared.Return(buffer);
    }

    public void Cancel(HelperId helper, ulong lease)
    {
        if (helpers.Find(helper) is { } session)
            helpers.Send(session, Kind.WorkCancel, new WorkCancel { Lease = lease }.ToArray());
    }

    public void Receipt(HelperId helper, in Receipt receipt)
    {
        if (helpers.Find(helper) is not { } session)
            return;
        if (earnings is not null && receipt.Credits > 0)
            earnings.Withhold(session, receipt);
        else
            SendReceipt(session, receipt);
    }

    public void SendReceipt(HelperSession session, in Receipt receipt)
    {
        session.Worked = true;
        var now = nowMs();
        var signature = signer.Sign(session.Owner, receipt, now);
        var size = WorkWire.ReceiptSizeMax(receipt);
        var buffer = ArrayPool<byte>.Shared.Rent(size);
        helpers.Send(
            session,
            Kind.WorkReceipt,
            buffer.AsSpan(0, WorkWire.WriteReceipt(receipt, (ulong)now, signature, buffer.AsSpan(0, size)))
        );
        ArrayPool<byte>.Shared.Return(buffer);
        if (receipt.Verdict is WorkVerdict.Wrong or WorkVerdict.Refused or WorkVerdict.Late)
            tally.Refused(session, receipt.Kernel, receipt.Verdict.ToString(), receipt.Text ?? "", now);
    }

    public void StandingChanged(HelperId helper)
    {
        if (helpers.Find(helper) is { } session)
            TellStanding(session);
    }

    public void RunHere(in LocalRun run) => local.Add(run);

    public void Settled(in Settlement settlement)
    {
        tally.Count(settlement);
        _listeners.GetValueOrDefault(settlement.Tag & ~WorkHost.KeyMask)?.Settled(settlement);
    }

    public void Posted(in LedgerLine line) => earnings?.Add(line, nowMs());
}
