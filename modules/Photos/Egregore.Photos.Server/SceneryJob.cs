using System.IO.Compression;
using Egregore.Protocol;
using Egregore.Tasks;

namespace Egregore.Photos.Server;

/// <summary>Where a request for scenery came from, and how its tasks run.</summary>
/// <param name="Player">Pays for the tasks, and gets the answer.</param>
/// <param name="Number">The number that the client chose for the request.</param>
/// <param name="AtMs">When it arrived, in world time.</param>
/// <param name="Tasks">The world's tasks.</param>
internal readonly record struct SceneryCaller(PeerId Player, uint Number, long AtMs, TaskQueue Tasks);

/// <summary>
/// One request for scenery: it reads blocks, runs tasks at its player's expense, and produces a response.
/// </summary>
internal abstract class SceneryJob(SceneryCaller caller)
{
    private const int PartBytesMax = 56_000;
    private const int TaskDeadlineMs = 10_000;

    private readonly List<long> _submitted = [];

    public PeerId Player => caller.Player;

    public long StartedMs => caller.AtMs;

    /// <summary>The messages that are still to be sent; null until the job has ended.</summary>
    public Queue<SceneryPart>? Answer { get; private set; }

    public bool HasFailed { get; private set; }

    /// <summary>Reads blocks, and submits the tasks once it has them all. Does nothing after that.</summary>
    /// <param name="workLeft">The units of work that are left in this tick. The last step may overdraw them.</param>
    /// <param name="nowMs">The world's time.</param>
    public abstract void Advance(ref int workLeft, long nowMs);

    /// <summary>Cancels its tasks, and answers with the problem.</summary>
    public void Fail(string problem)
    {
        foreach (var task in _submitted)
            caller.Tasks.Cancel(task);
        HasFailed = true;
        Answer = new([new SceneryPart { Request = caller.Number, Problem = problem }]);
    }

    /// <summary>Runs a task. If it fails, so does the job.</summary>
    protected void Submit<TResult>(ComputeTask<TResult> task, Action<TResult> done)
        where TResult : ITaskResult<TResult>
    {
        _submitted.Add(
            caller.Tasks.Submit(task with { DeadlineMs = TaskDeadlineMs, IsSecret = false }, Handle, Player)
        );

        void Handle(TaskResult<TResult> result)
        {
            if (result.Error is { } error)
                Fail(error);
            else
                done(result.Value);
        }
    }

    /// <param name="data">It is compressed, and cut into messages.</param>
    /// <param name="last">The fields of the last message.</param>
    protected void Finish(ReadOnlySpan<byte> data, SceneryPart last)
    {
        using var compressed = new MemoryStream();
        using (var deflate = new DeflateStream(compressed, CompressionLevel.Fastest, leaveOpen: true))
            deflate.Write(data);
        ReadOnlyMemory<byte> rest = compressed.ToArray();
        Answer = new();
        for (; rest.Length > PartBytesMax; rest = rest[PartBytesMax..])
            Answer.Enqueue(new SceneryPart { Request = caller.Number, Data = rest[..PartBytesMax] });
        Answer.Enqueue(last with { Request = caller.Number, Data = rest, IsLast = true });
    }
}
