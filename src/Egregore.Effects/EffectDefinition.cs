using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Effects;

/// <summary>A registered effect. For generated code, and for modules that add a kind of task.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class EffectDefinition
{
    // Twice the longest deadline of a task.
    private const int TaskTimeoutSeconds = 120;

    private EffectDefinition() { }

    /// <summary>Receives a task's input, and its encoded result or, if there is none, the error.</summary>
    public delegate void TaskHandler<in TArgs>(
        ReducerContext ctx,
        TArgs arguments,
        ReadOnlyMemory<byte> data,
        ReadOnlyMemory<byte> result,
        string error
    );

    /// <summary>The number of attempts; 0 for the server's default.</summary>
    internal int Attempts { get; private init; }

    /// <summary>The time limit of an attempt; 0 for the server's default.</summary>
    internal int TimeoutSeconds { get; private init; }

    /// <summary>
    /// Runs one attempt with encoded arguments, or with a task's input, and returns the encoded result.
    /// </summary>
    internal Func<EffectContext, ReadOnlyMemory<byte>, Task<byte[]?>> Run { get; private init; } = null!;

    internal Action<ReducerContext, ReadOnlyMemory<byte>, ReadOnlyMemory<byte>>? OnSuccess { get; private init; }

    internal Action<ReducerContext, ReadOnlyMemory<byte>, string>? OnFailure { get; private init; }

    /// <summary>The reducer that receives the outcome of a task; null for other effects.</summary>
    internal TaskHandler<ReadOnlyMemory<byte>>? OnTask { get; private init; }

    /// <summary>Registers an effect, and an internal reducer of the same name that starts it.</summary>
    /// <param name="world">The game's builder.</param>
    /// <param name="name">The effect's name, which follows the rules for reducer names.</param>
    /// <param name="run">One attempt. It returns the encoded result, or null.</param>
    /// <param name="onSuccess">Deterministic. Gets the encoded result.</param>
    /// <param name="onFailure">Deterministic. Gets the last error.</param>
    /// <param name="attempts">0 for the server's default.</param>
    /// <param name="timeoutSeconds">0 for the server's default.</param>
    public static void Register<TArgs>(
        WorldBuilder world,
        string name,
        Func<EffectContext, TArgs, Task<byte[]?>> run,
        Action<ReducerContext, TArgs, ReadOnlyMemory<byte>>? onSuccess,
        Action<ReducerContext, TArgs, string>? onFailure,
        int attempts,
        int timeoutSeconds
    )
        where TArgs : class, IFlatTable<TArgs>
    {
        Outbox.Register(world);
        var reducer = world.Reducer<TArgs>(name, (ctx, arguments) => Outbox.Add(ctx, name, arguments.ToArray()));
        reducer.Internal().Effect = new EffectDefinition
        {
            Attempts = attempts,
            TimeoutSeconds = timeoutSeconds,
            Run = (ctx, arguments) => run(ctx, Read<TArgs>(arguments)),
            OnSuccess = onSuccess is null ? null : (ctx, bytes, result) => onSuccess(ctx, Read<TArgs>(bytes), result),
            OnFailure = onFailure is null ? null : (ctx, bytes, error) => onFailure(ctx, Read<TArgs>(bytes), error),
        };
    }

    /// <summary>Decodes an effect's arguments or its result.</summary>
    public static T Read<T>(ReadOnlyMemory<byte> bytes)
        where T : class, IFlatTable<T> =>
        T.TryRead(bytes.Span, out var value) == VerifyError.None
            ? value!
            : throw new EffectFailedException($"the stored bytes are not {typeof(T).Name}");

    /// <summary>
    /// Registers a reducer that receives the outcome of a task. A task is an effect with one attempt, which starts on
    /// the world's thread, and whose input is stored beside its arguments.
    /// </summary>
    public static void RegisterTask<TArgs>(
        WorldBuilder world,
        string name,
        Func<EffectContext, ReadOnlyMemory<byte>, Task<byte[]?>> run,
        TaskHandler<TArgs> onTask
    )
        where TArgs : class, IFlatTable<TArgs>
    {
        Outbox.Register(world);
        EffectData.Register(world);
        var reducer = world.Reducer<TArgs>(name, (ctx, _) => ctx.Reject($"{name} runs only through ctx.Compute."));
        reducer.Internal().Effect = new EffectDefinition
        {
            Attempts = 1,
            TimeoutSeconds = TaskTimeoutSeconds,
            Run = run,
            OnTask = (ctx, bytes, data, result, error) => onTask(ctx, Read<TArgs>(bytes), data, result, error),
        };
    }

    /// <summary>Stores a task of <see cref="RegisterTask"/>, which starts when the transaction is durable.</summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="name">The reducer that receives the outcome.</param>
    /// <param name="arguments">That reducer's encoded arguments, at most 12 KiB.</param>
    /// <param name="data">The task's input. Each 12 KiB of it counts as a scheduled call.</param>
    public static void StartTask(ReducerContext ctx, string name, byte[] arguments, ReadOnlyMemory<byte> data) =>
        Outbox.Add(ctx, name, arguments, data);

    internal static EffectDefinition? Find(WorldDefinition world, string name) =>
        world.FindReducer(name)?.Effect as EffectDefinition;
}
