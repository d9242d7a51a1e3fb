using System.Security.Cryptography;
using System.Text;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Server.Seams;
using Egregore.Tasks.Work;

namespace Egregore.Helpers;

/// <summary>
/// The ledger of a game with payments. It sums up helpers' earnings, and hands them to the payroll in signed batches. A
/// helper gets a task's receipt only afterwards, so a crash loses nothing that was acknowledged.
/// </summary>
/// <param name="payroll">Stores the batches.</param>
/// <param name="key">The server's key, used only by this object.</param>
/// <param name="credits">Keeps counting the work credits that helpers are shown.</param>
/// <param name="nowMs">Returns the Unix time.</param>
internal sealed class EarningsBatches(IHelperPayroll payroll, EcdsaP256 key, WorkCredits credits, Func<long> nowMs)
    : IWorkLedger,
        IDisposable
{
    // Further receipts are not sent, but their pay is kept.
    private const int WaitingMax = 65_536;
    private const string OpeningFile = "opening-balances.txt";
    private const long HourMs = 3_600_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<(PeerId Helper, PeerId Payer, long HourMs), Total> _totals = [];
    private readonly List<(HelperSession Session, Receipt Receipt)> _waiting = [];

    public bool HasValue => true;

    /// <summary>
    /// Carries over the balances from before the game had payments. The first start fixes them in a file, and each
    /// start sends them under the same ids.
    /// </summary>
    public void CarryOver(string dataFolder)
    {
        var path = Path.Combine(dataFolder, OpeningFile);
        if (!File.Exists(path))
        {
            using (var file = File.Create(path + ".part"))
            {
                var lines = credits.Balances.Select(one => $"{NewId()} {one.Key} {one.Value}\n");
                file.Write(Encoding.ASCII.GetBytes(string.Concat(lines)));
                file.Flush(flushToDisk: true);
            }
            File.Move(path + ".part", path);
        }
        foreach (var fields in File.ReadLines(path).Select(line => line.Split(' ')))
        {
            if (
                fields is not [var id, var owner, var sum]
                || !PeerId.TryParse(owner, out var helper)
                || !long.TryParse(sum, out var work)
            )
            {
                throw new EgregoreEnvironmentException($"{path} is damaged; restore it from a backup");
            }
            _totals[(helper, default, 0)] = new(id) { Work = work };
        }
    }

    public long BalanceOf(PeerId owner) => credits.BalanceOf(owner);

    /// <summary>Earnings go to a wallet, and must not be spent a second time.</summary>
    public bool TrySpend(PeerId player, long amount, long nowUs) => false;

    public bool TryPay(WorkPayment payment, long nowUs)
    {
        if (!credits.TryPay(payment, nowUs))
            return false;
        var name = (payment.Helper, payment.Payer, nowMs() / HourMs * HourMs);
        lock (_gate)
        {
            if (!_totals.TryGetValue(name, out var total))
                _totals[name] = total = new(NewId());
            total.Work += payment.Amount;
            total.Fuel += (long)payment.Fuel;
        }
        return true;
    }

    public void Withhold(HelperSession session, Receipt receipt)
    {
        lock (_gate)
        {
            if (_waiting.Count < WaitingMax)
                _waiting.Add((session, receipt));
        }
    }

    /// <summary>
    /// Stores the totals that have grown, and returns the receipts that they cover. One call at a time.
    /// </summary>
    public async Task<List<(HelperSession Session, Receipt Receipt)>> StoreAsync()
    {
        List<EarningsReceipt> batch = [];
        List<(HelperSession, Receipt)> covered;
        lock (_gate)
        {
            covered = [.. _waiting];
            foreach (var (name, total) in _totals)
            {
                if (total.Work > total.Stored)
                    batch.Add(new(total.Id, name.Helper, name.Payer, name.HourMs, total.Work, total.Fuel));
                else if (name.HourMs + HourMs <= nowMs())
                    _totals.Remove(name);
            }
        }
        if (batch.Count > 0 && !await payroll.TryRecordAsync(batch.ConvertAll(one => one.SignedWith(key))))
            return [];
        lock (_gate)
        {
            batch.ForEach(one => _totals[(one.Helper, one.Payer, one.HourMs)].Stored = one.Work);
            _waiting.RemoveRange(0, covered.Count);
        }
        return covered;
    }

    public void Dispose() => key.Dispose();

    private static string NewId() => RandomNumberGenerator.GetHexString(24, lowercase: true);

    private sealed record Total(string Id)
    {
        public long Work { get; set; }

        public long Fuel { get; set; }

        public long Stored { get; set; }
    }
}
