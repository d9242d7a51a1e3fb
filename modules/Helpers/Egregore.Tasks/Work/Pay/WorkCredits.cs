using System.Globalization;
using System.Text;

namespace Egregore.Tasks.Work;

/// <summary>The ledger of a game without payments: a balance for each owner, and the latest transfers.</summary>
public sealed class WorkCredits : IWorkLedger
{
    internal const int AccountsMax = 1 << 20;
    private const int TransfersMax = 65_536;

    private readonly Dictionary<PeerId, long> _balances = [];
    private readonly Queue<(long TimeUs, WorkPayment Payment)> _transfers = new();

    /// <summary>The balances that are not 0.</summary>
    public IReadOnlyDictionary<PeerId, long> Balances => _balances;

    /// <summary>Increases with each transfer.</summary>
    public ulong Version { get; private set; }

    /// <inheritdoc/>
    public bool HasValue => false;

    /// <summary>The transfers of earlier processes, after which the numbers in the CSV continue.</summary>
    internal ulong EarlierTransfers { get; set; }

    /// <summary>The sum of all balances, which the world owes.</summary>
    internal long Total { get; private set; }

    /// <inheritdoc/>
    public long BalanceOf(PeerId owner) => _balances.GetValueOrDefault(owner);

    /// <inheritdoc/>
    public bool TryPay(WorkPayment payment, long nowUs)
    {
        if (!TryAdd(payment.Helper, payment.Amount))
            return false;
        if (_transfers.Count == TransfersMax)
            _transfers.Dequeue();
        _transfers.Enqueue((nowUs, payment));
        Version++;
        return true;
    }

    /// <inheritdoc/>
    public bool TrySpend(PeerId player, long amount, long nowUs) =>
        TryPay(new(player, player, -amount, default, 0), nowUs);

    /// <summary>Returns the latest 65,536 transfers as CSV.</summary>
    public string ToCsv()
    {
        var csv = new StringBuilder("number,time_us,from,to,amount_millionths,kernel,fuel\r\n");
        var number = EarlierTransfers + Version - (ulong)_transfers.Count;
        foreach (var (timeUs, (owner, _, amount, kernel, fuel)) in _transfers)
        {
            var transfer = amount < 0 ? $"owner:{owner},world,{-amount}," : $"world,owner:{owner},{amount},{kernel}";
            csv.Append(CultureInfo.InvariantCulture, $"{++number},{timeUs},{transfer},{fuel}\r\n");
        }

        return csv.ToString();
    }

    /// <returns>False if the balance would be negative, the total would overflow, or there is no room.</returns>
    internal bool TryAdd(PeerId owner, long amount)
    {
        var before = BalanceOf(owner);
        if (amount < -before || amount > long.MaxValue - Total || (before == 0 && _balances.Count >= AccountsMax))
            return false;
        Total += amount;
        if (before + amount == 0)
            _balances.Remove(owner);
        else
            _balances[owner] = before + amount;
        return true;
    }
}
