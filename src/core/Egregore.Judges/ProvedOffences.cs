namespace Egregore.Judges;

/// <summary>
/// What one player's own signatures prove. The number of offences depends on the proofs alone, and not on their order:
/// all machines that know the same ones count the same.
/// </summary>
/// <param name="pauseTicks">Proofs nearer to each other are of the same offence, movement ticks.</param>
internal sealed class ProvedOffences(uint pauseTicks)
{
    private readonly List<(ulong Chain, uint End)> _proofs = [];
    private (ulong Chain, uint End) _settled;

    // So many are four offences, a removal: nobody can fill the list with proofs of one of their own.
    private long ProofsMax => (3L * Math.Max(1, pauseTicks)) + 1;

    /// <summary>Offences that count.</summary>
    public int Count { get; private set; }

    /// <summary>Whether a proof would add anything to what is known of those seconds.</summary>
    public bool IsNews(ulong chain, uint end) =>
        (chain, end).CompareTo(_settled) > 0
        && !_proofs.Exists(one => one.Chain == chain && Math.Abs((long)one.End - end) < pauseTicks);

    /// <summary>
    /// Adds a proof by the checkpoint that was signed; false: it is known, or the player has paid for it.
    /// </summary>
    public bool TryAdd(ulong chain, uint end)
    {
        var place = _proofs.BinarySearch((chain, end));
        if (place >= 0 || _proofs.Count == ProofsMax || (chain, end).CompareTo(_settled) <= 0)
            return false;
        _proofs.Insert(~place, (chain, end));
        Count = 0;
        (ulong Chain, uint End) last = default;
        foreach (var proof in _proofs)
        {
            if (Count > 0 && proof.Chain == last.Chain && proof.End - last.End < pauseTicks)
                continue;
            Count++;
            last = proof;
        }

        return true;
    }

    /// <summary>The player has paid for all that is known: nobody can bring it up again.</summary>
    public void Settle()
    {
        if (_proofs.Count == 0)
            return;
        _settled = _proofs[^1];
        _proofs.Clear();
        Count = 0;
    }
}
