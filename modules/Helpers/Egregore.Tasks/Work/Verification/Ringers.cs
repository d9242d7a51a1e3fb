using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>A past task with the server's own result, and the owners that have seen it.</summary>
internal sealed record Ringer(ReadOnlyMemory<byte> Input, KernelHash Shared, Answer Result, HashSet<PeerId> SeenBy);

/// <summary>
/// Past tasks of one kernel, which are sent again to test helpers (Golle and Mironov, <i>Uncheatable Distributed
/// Computations</i>, 2001). They are real work, so a helper cannot recognise them.
/// </summary>
internal sealed class Ringers
{
    private const int RingersMax = 64;
    private const int InputBytesMax = 64 * 1024;

    // A ringer that this many owners have seen makes room for a newer one.
    private const int SeenByMax = 16;

    private readonly List<Ringer> _ringers = [];

    public void Offer(TaskEntry task, Answer result)
    {
        // Any helper may get a ringer, so a task for only some of them never becomes one.
        var isRestricted = task.Work.IsSecret || task.Work.Helpers is not null;
        if (isRestricted || _ringers.Count == RingersMax || task.Input.Length > InputBytesMax)
            return;
        HashSet<PeerId> seenBy = [task.Work.Payer, .. task.TriedHelpers.Select(helper => helper.Owner)];
        _ringers.Add(new(task.Input.ToArray(), task.Block?.Hash ?? default, result with { Output = [] }, seenBy));
    }

    /// <returns>A random one; null if the owner has seen it.</returns>
    public Ringer? Draw(PeerId owner, Random random)
    {
        if (_ringers.Count == 0)
            return null;
        var index = random.Next(_ringers.Count);
        var ringer = _ringers[index];
        if (!ringer.SeenBy.Add(owner))
            return null;
        if (ringer.SeenBy.Count >= SeenByMax)
            _ringers.RemoveAt(index);
        return ringer;
    }
}
