using Egregore.Kernels.Work;

namespace Egregore.Tasks.Work;

/// <summary>The owners of helpers, with their rewards, penalties and bans.</summary>
/// <remarks>
/// A reputation is a Beta distribution over the probability of a right result (Jøsang and Ismail, <i>The Beta
/// Reputation System</i>, 2002). Only audited results raise it. A penalty's weight is counted in failures.
/// </remarks>
/// <param name="counters">The coordinator's counters.</param>
/// <param name="onCaught">Called after each wrong or forged result, with the time.</param>
internal sealed class Reputations(WorkCounters counters, Action<OwnerEntry, long> onCaught)
{
    public const int OwnersMax = 65_536;
    public const long BanUs = 3_600_000_000;

    private const double LatePenalty = 0.1;
    private const double WrongPenalty = 5;
    private const double ForgedPenalty = 20;

    // More offences than this, without a clean day between them, lead to a ban.
    private const int OffencesMax = 3;
    private const long CleanDayUs = 24 * 3_600_000_000L;

    // An eviction skips at most this many banned owners.
    private const int BannedSkippedMax = 64;

    private readonly Dictionary<PeerId, OwnerEntry> _owners = [];
    private readonly LinkedList<OwnerEntry> _absent = [];

    public ulong Version { get; private set; }

    /// <summary>All owners, in the order in which they would be evicted.</summary>
    public IEnumerable<OwnerEntry> All => _absent.Concat(_owners.Values.Where(owner => owner.Helpers.Count > 0));

    public OwnerEntry? Find(PeerId id) => _owners.GetValueOrDefault(id);

    /// <summary>If there is no room, it evicts the owner that has been absent longest, and banned ones last.</summary>
    /// <returns>Null if all owners are connected.</returns>
    public OwnerEntry? FindOrAdd(PeerId id, long nowUs)
    {
        if (Find(id) is { } known)
            return known;
        if (_owners.Count >= OwnersMax)
        {
            var oldest = _absent.Take(BannedSkippedMax + 1);
            if ((oldest.FirstOrDefault(one => !one.IsBanned(nowUs)) ?? oldest.LastOrDefault()) is not { } evicted)
                return null;
            _absent.Remove(evicted.AbsentNode);
            _owners.Remove(evicted.Id);
        }

        var owner = _owners[id] = new OwnerEntry(id);
        _absent.AddLast(owner.AbsentNode);
        return owner;
    }

    public void Connect(HelperEntry helper)
    {
        if (helper.Owner.Helpers.Count == 0)
            _absent.Remove(helper.Owner.AbsentNode);
        helper.Owner.Helpers.Add(helper);
    }

    public void Disconnect(HelperEntry helper)
    {
        helper.Owner.Helpers.Remove(helper);
        if (helper.Owner.Helpers.Count == 0)
            _absent.AddLast(helper.Owner.AbsentNode);
    }

    public void RecordAccepted(Lease lease, bool wasAudited, long nowUs)
    {
        Version++;
        var record = lease.Helper.Owner.RecordOf(lease.Task.Kernel);
        record.Accepted++;
        if (!wasAudited)
            return;
        record.AuditsInRow++;
        record.AddEvidence(1, 0, nowUs);
    }

    public void RecordLate(Lease lease, long nowUs)
    {
        Version++;
        counters.Late++;
        var record = lease.Helper.Owner.RecordOf(lease.Task.Kernel);
        record.Late++;
        record.AddEvidence(0, LatePenalty, nowUs);
        lease.Helper.Owner.Reason = "late: no result before the lease expired";
        lease.Helper.Link?.SendStanding();
    }

    /// <summary>Penalizes a wrong result for the receipt's kernel, and sends the receipt.</summary>
    public void RecordWrong(HelperEntry helper, Receipt receipt, long nowUs)
    {
        counters.Wrong++;
        var record = helper.Owner.RecordOf(receipt.Kernel);
        record.Wrong++;
        Penalize(helper, [record], WrongPenalty, receipt, "wrong", nowUs);
    }

    /// <summary>Penalizes a forgery for every kernel, and sends the receipt.</summary>
    public void RecordForged(HelperEntry helper, Receipt receipt, long nowUs)
    {
        counters.Forged++;
        Penalize(helper, helper.Owner.Records.Values, ForgedPenalty, receipt, "forged", nowUs);
    }

    private void Penalize(
        HelperEntry helper,
        IEnumerable<KernelRecord> records,
        double penalty,
        Receipt receipt,
        string offence,
        long nowUs
    )
    {
        Version++;
        foreach (var record in records)
        {
            record.AuditsInRow = 0;
            record.AddEvidence(0, penalty, nowUs);
        }

        var owner = helper.Owner;
        owner.Offences = nowUs - owner.LastOffenceUs > CleanDayUs ? 1 : owner.Offences + 1;
        (owner.LastOffenceUs, owner.Reason) = (nowUs, $"{offence}: {receipt.Text}");
        if (owner.Offences > OffencesMax && !owner.IsBanned(nowUs))
        {
            counters.Bans++;
            (owner.BannedUntilUs, owner.Offences) = (nowUs + BanUs, 0);
        }

        helper.Link?.SendReceipt(receipt);
        onCaught(owner, nowUs);
        helper.Link?.SendStanding();
    }
}
