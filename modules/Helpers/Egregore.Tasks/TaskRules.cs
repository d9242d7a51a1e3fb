using System.ComponentModel;
using Egregore.Effects;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Tasks;

/// <summary>
/// A reducer that waits for a task's result, with its other arguments. The build writes a method in <c>Calls</c> that
/// returns one, for each reducer whose last parameter is a <see cref="TaskResult{TResult}"/>.
/// </summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
public sealed class TaskCallback<TResult>
    where TResult : ITaskResult<TResult>
{
    /// <summary>For generated code.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TaskCallback(string reducer, byte[] arguments) => (Reducer, Arguments) = (reducer, arguments);

    internal string Reducer { get; }

    internal byte[] Arguments { get; }
}

/// <summary>Lets reducers start tasks.</summary>
public static class TaskRules
{
    /// <summary>
    /// Starts a task once the transaction is durable. It is stored in the same transaction, so it also survives a
    /// crash. Its verified result, or its error, arrives exactly once, in a transaction of its own with the same
    /// <c>ctx.Sender</c>. That player pays for it; if there is none, the world does.
    /// </summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="task">As in <c>GridPath.Find(grid, from, to)</c>.</param>
    /// <param name="done">The reducer that takes the result, as in <c>Calls.Routed(monster)</c>.</param>
    /// <exception cref="ReducerRejectedException">
    /// The input is larger than 1 MiB, or the world has reached its limit of scheduled calls.
    /// </exception>
    public static void Compute<TResult>(this ReducerContext ctx, ComputeTask<TResult> task, TaskCallback<TResult> done)
        where TResult : ITaskResult<TResult>
    {
        if (ctx.IsPrediction)
            return;
        if ((long)task.SharedBytes.Length + task.Input.Length is > WorkLimits.TaskBytesMax and var bytes)
        {
            throw ctx.Reject(
                $"the task for {done.Reducer} takes {bytes} bytes; the limit is {WorkLimits.TaskBytesMax}"
            );
        }
        var stored = task with { IsSecret = task.IsSecret ?? ctx.HasSeenSecrets };
        EffectDefinition.StartTask(ctx, done.Reducer, done.Arguments, TaskCodec.Write(stored));
    }

    /// <inheritdoc cref="Compute{TResult}(ReducerContext, ComputeTask{TResult}, TaskCallback{TResult})"/>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="task">As in <c>GridPath.Find(grid, from, to)</c>.</param>
    /// <param name="done">A reducer that takes nothing but the result, as in <c>Calls.Done</c>.</param>
    public static void Compute<TResult>(
        this ReducerContext ctx,
        ComputeTask<TResult> task,
        Func<TaskCallback<TResult>> done
    )
        where TResult : ITaskResult<TResult> => ctx.Compute(task, done());

    /// <summary>For generated code: registers a reducer that takes a task's result.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static void Register<TArgs, TResult>(
        WorldBuilder world,
        string name,
        Action<ReducerContext, TArgs, TaskResult<TResult>> reducer
    )
        where TArgs : class, IFlatTable<TArgs>
        where TResult : ITaskResult<TResult> =>
        EffectDefinition.RegisterTask<TArgs>(world, name, Start<TResult>, (ctx, arguments, data, result, error) =>
        {
            var report = result.IsEmpty ? new TaskReport(default, error) : TaskCodec.ReadReport(result);
            if (report.Error is not null)
                ctx.Log.Warning($"its task has failed: {report.Error}");
            var task = report.Error is null ? TaskCodec.ReadTask<TResult>(data) : new(ReadOnlyMemory<byte>.Empty);
            // The result and the arguments are as secret as the task was. A failed task is not decoded.
            ctx.Db.HasOpenedHiddenRows |= task.IsSecret != false;
            reducer(ctx, arguments, new TaskResult<TResult>(task, report));
        });

    private static Task<byte[]?> Start<TResult>(EffectContext ctx, ReadOnlyMemory<byte> data)
        where TResult : ITaskResult<TResult>
    {
        // The world polls it, so nothing continues under the coordinator's lock.
        var done = new TaskCompletionSource<byte[]?>();
        try
        {
            var host = ctx.Services.GetService(typeof(IWorkService)) as IWorkService ?? throw ctx.Fail(TaskRun.NoHost);
            new TaskRun(host, Report).Start(TaskCodec.ReadTask<TResult>(data), ctx.Sender, ctx.Room);
        }
        // The game's own code supplies the kernel, and may throw anything.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            done.TrySetException((e as TypeInitializationException)?.InnerException ?? e);
        }

        return done.Task;

        void Report(TaskReport report)
        {
            if (!report.IsEarly)
                done.TrySetResult(TaskCodec.Write(report));
        }
    }
}
