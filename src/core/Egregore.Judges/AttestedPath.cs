using Egregore.Immunity;
using Egregore.Wire;

namespace Egregore.Judges;

/// <summary>
/// How far one player's steps are known to obey the rules. The path begins at a place that truth was told. It grows by
/// each stretch that all witnesses of one draw attest, or that truth has checked itself.
/// </summary>
/// <remarks>About 9 KB for states of 24 bytes. One thread.</remarks>
/// <param name="player">Whose steps they are.</param>
/// <param name="stateBytes">The size of a state.</param>
public sealed class AttestedPath(PeerId player, int stateBytes)
{
    /// <summary>Fewer witnesses clear nobody.</summary>
    public const int Quorum = 2;

    private const int WaitingMax = 2 * SignedPast.CheckpointsMax;

    private readonly List<Waiting> _waiting = [];

    // The stretch that the path ends with; null: it ends at a place that truth was told.
    private byte[]? _ends;
    private uint _toldTick;

    /// <summary>The places that the player told truth.</summary>
    public ChainVerifier Told { get; } = new(player, stateBytesMax: stateBytes);

    /// <summary>Up to this tick, the path grows only by what truth has checked itself.</summary>
    public uint DoubtedUntil { get; set; }

    /// <summary>The tick of the path's last state.</summary>
    public uint End { get; private set; }

    /// <summary>
    /// The player told truth a place, later than all before. The path never grows beyond it: a player could sign a
    /// blameless future, and walk elsewhere.
    /// </summary>
    public void Tell(uint tick, ReadOnlySpan<byte> state)
    {
        Told.Add(_toldTick = tick, state);
        foreach (var one in _waiting)
        {
            if (tick < one.First || tick > one.Last || Stretch.Mark(state, one.Salt) == one.Marks[tick - one.First])
                continue;
            _waiting.Clear();
            return;
        }

        Grow();
    }

    /// <summary>Begins anew at one of the places in <see cref="Told"/>.</summary>
    public void Begin(uint tick)
    {
        (End, _ends) = (tick, null);
        Grow();
    }

    /// <summary>The steps between the path's end and the last told place that truth has not seen.</summary>
    /// <returns>At most <see cref="SignedPast.StatesMax"/>.</returns>
    public int CountMissingPlayers()
    {
        var count = 0;
        for (var tick = End + 1L; tick < _toldTick && count < SignedPast.StatesMax; tick++)
            count += Told.TryGet((uint)tick, out _) ? 0 : 1;
        return count;
    }

    /// <summary>Takes a stretch, in any order.</summary>
    /// <param name="witness">A witness that truth has drawn for the player; null: truth itself.</param>
    /// <param name="stretch">What it attests.</param>
    /// <param name="salt">Of its marks.</param>
    /// <param name="draws">
    /// Witnesses who count for it. All of one draw must agree: a player could send its steps to its friends only.
    /// </param>
    /// <returns>False: the stretch accuses the player, or contradicts a told place or another witness.</returns>
    public bool Add(PeerId? witness, in Stretch stretch, ulong salt, params ReadOnlySpan<PeerId[]> draws)
    {
        if (stretch.Marks.IsEmpty || Contradicts(stretch, salt))
            return false;
        var last = stretch.First + (uint)stretch.Marks.Length - 1;
        if (last <= End)
            return true;
        foreach (var other in _waiting)
        {
            if (witness is null || other.First != stretch.First)
                continue;
            if (other.Last != last || !stretch.Ends.SequenceEqual(other.Ends))
                return false;
            if (other.Witness == witness)
                return true;
        }

        var isAgreed = witness is null;
        foreach (var draw in draws)
            isAgreed |= draw.Length >= Quorum && CountAgreeing(draw, witness, stretch.First) == draw.Length;
        if (_waiting.Count == WaitingMax)
            _waiting.RemoveAt(0);
        _waiting.Add(
            new Waiting(witness, stretch.First, last, stretch.Ends.ToArray(), stretch.Marks.ToArray(), salt, isAgreed)
        );
        if (isAgreed)
            Grow();
        return true;
    }

    private int CountAgreeing(PeerId[] draw, PeerId? newest, uint first)
    {
        var count = IsIn(newest);
        foreach (var other in _waiting)
            count += other.First == first ? IsIn(other.Witness) : 0;
        return count;

        int IsIn(PeerId? witness) => witness is { } one && draw.Contains(one) ? 1 : 0;
    }

    private bool Contradicts(in Stretch stretch, ulong salt)
    {
        var tick = stretch.First;
        foreach (var mark in stretch.Marks)
        {
            if (Told.TryGet(tick++, out var state) && Stretch.Mark(state, salt) != mark)
                return true;
        }

        return false;
    }

    private void Grow()
    {
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            var next = _waiting[i];
            if (next.Last <= End)
            {
                _waiting.RemoveAt(i);
            }
            else if (
                next.IsAgreed
                && (next.Witness is null || next.First >= DoubtedUntil)
                && next.Last <= _toldTick
                && Continues(next)
            )
            {
                (End, _ends) = (next.Last, next.Ends);
                i = _waiting.Count;
            }
        }
    }

    private bool Continues(in Waiting next) =>
        _ends is null
            ? next.First <= End
            : next.First == End && next.Ends.AsSpan(0, stateBytes).SequenceEqual(_ends.AsSpan(stateBytes));

    private readonly record struct Waiting(
        PeerId? Witness,
        uint First,
        uint Last,
        byte[] Ends,
        byte[] Marks,
        ulong Salt,
        bool IsAgreed
    );
}
