using Egregore.World;

namespace Egregore.Authority.Sessions;

/// <summary>
/// The states to which truth has just put a player back. The player walks on until a correction reaches it, and truth
/// may accept those steps. The jump back is then no new offence; else each correction would cause the next one.
/// </summary>
/// <remarks>Holds a few: truth corrects four times a second at most. Belongs to the world's loop.</remarks>
internal sealed class SentCorrections
{
    private const int RoundTripMsMax = 2_000;

    private readonly List<(byte[] State, long AtMs)> _sent = [];

    public void Add(ReadOnlySpan<byte> state, long nowMs)
    {
        Forget(nowMs);
        _sent.Add((state.ToArray(), nowMs));
    }

    /// <summary>Whether a state is the first step from one of them. Each counts once.</summary>
    public bool TryFollow(ReadOnlySpan<byte> state, IMotionRules rules, Database db, long nowMs)
    {
        Forget(nowMs);
        for (var i = 0; i < _sent.Count; i++)
        {
            if (rules.Check(_sent[i].State, state, 1, db).Kind != VerdictKind.Accept)
                continue;
            _sent.RemoveRange(0, i + 1);
            return true;
        }

        return false;
    }

    private void Forget(long nowMs)
    {
        while (_sent.Count > 0 && nowMs - _sent[0].AtMs > RoundTripMsMax)
            _sent.RemoveAt(0);
    }
}
