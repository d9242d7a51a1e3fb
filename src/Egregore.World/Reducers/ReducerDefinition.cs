using System.ComponentModel;
using System.Text;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>A reducer that a game has registered.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ReducerDefinition
{
    private protected ReducerDefinition(string name)
    {
        Name = name;
        NameUtf8 = Encoding.UTF8.GetBytes(name);
    }

    /// <summary>The reducer's name on the wire.</summary>
    public string Name { get; }

    /// <summary>Whether clients run it on their cache at once.</summary>
    public bool IsPredicted { get; private set; }

    /// <summary>Whether only the server may start it (lifecycle and scheduled reducers).</summary>
    public bool IsInternal { get; private protected set; }

    /// <summary>Its name in messages to the game's developer.</summary>
    internal string Title =>
        Name == EngineNames.Tick ? "OnTick"
        : Name == EngineNames.RoomEnd ? "OnRoomEnd"
        : Name.IndexOf('#') is > 0 and var end ? Name[1..end]
        : Name;

    /// <summary>Whether spectators may call it too.</summary>
    public bool IsForSpectators { get; private set; }

    /// <summary>The period of a game loop, in milliseconds; 0 for other reducers.</summary>
    public int EveryMs { get; private set; }

    /// <summary>The schema of its arguments; null for lifecycle reducers, which have none.</summary>
    public abstract TableSchema? Arguments { get; }

    /// <summary>The schema of its return value: a table with one field. Null for a void reducer.</summary>
    public TableSchema? Result { get; internal init; }

    /// <summary>The class of <see cref="Result"/>. Null for a void reducer.</summary>
    public Type? ResultType { get; internal init; }

    /// <summary>Whether other services may call it with a key of the role <c>webhook</c>.</summary>
    public bool IsWebhook { get; private set; }

    /// <summary>The definition of the effect that this reducer starts; null for other reducers.</summary>
    internal object? Effect { get; set; }

    /// <summary>The arguments of a loop: a FlatBuffer with no fields.</summary>
    internal static ReadOnlySpan<byte> NoArguments => [8, 0, 0, 0, 4, 0, 4, 0, 4, 0, 0, 0];

    internal byte[] NameUtf8 { get; }

    /// <summary>The bound of the encoded arguments that a player sends, and of the return value.</summary>
    internal int BytesMax { get; private set; } = WorldLimits.ArgumentBytesMax;

    /// <summary>The role that a calling player needs; null if no role is required.</summary>
    internal string? Role { get; private set; }

    /// <summary>Rejects the calls of players whose account lacks a role.</summary>
    public ReducerDefinition ForRole(string role)
    {
        Role = role;
        return this;
    }

    /// <summary>Lets clients run it on their cache at once, and the server confirm it or roll it back.</summary>
    public ReducerDefinition Predicted()
    {
        IsPredicted = true;
        return this;
    }

    /// <summary>Bounds its encoded arguments and its return value, each to at most 1 MiB.</summary>
    public ReducerDefinition WithBytesMax(int bytes)
    {
        BytesMax = WorldLimits.CheckBytesMax(bytes, Name);
        return this;
    }

    /// <summary>Lets spectators call it too.</summary>
    public ReducerDefinition ForSpectators()
    {
        IsForSpectators = true;
        return this;
    }

    /// <summary>Forbids clients to call it. Only <see cref="ReducerContext.Schedule"/> starts it.</summary>
    public ReducerDefinition Internal()
    {
        IsInternal = true;
        return this;
    }

    /// <summary>Exposes it to other services as an incoming webhook, and forbids clients to call it.</summary>
    public ReducerDefinition Webhook()
    {
        IsWebhook = true;
        return Internal();
    }

    /// <summary>Makes it a game loop: the server runs it without arguments, and clients cannot call it.</summary>
    /// <param name="periodMs">10 to 86,400,000 milliseconds.</param>
    /// <exception cref="ArgumentException">The period is out of range.</exception>
    public ReducerDefinition Every(int periodMs)
    {
        EveryMs = periodMs is >= 10 and <= 86_400_000
            ? periodMs
            : throw new ArgumentException($"EveryMs of {Name} is {periodMs}; it must be 10 to 86,400,000.");
        return Internal();
    }

    /// <summary>Decodes arguments that a world has accepted, or that its own code has encoded.</summary>
    /// <param name="bytes">The encoded arguments.</param>
    /// <param name="meter">Needed on a client. On a world's thread, the open scope has one.</param>
    /// <returns>Null if <see cref="Decode"/> returns it, or exceeds the budget.</returns>
    internal object? ReadArguments(ReadOnlySpan<byte> bytes, StepMeter? meter = null)
    {
        try
        {
            using var scope = meter is null ? StepMeter.BeginNested() : meter.BeginRecord();
            return Decode(bytes);
        }
        catch (StepBudgetException)
        {
            return null;
        }
    }

    /// <summary>Runs the game's constructors, within the caller's scope.</summary>
    /// <returns>Null if the bytes are not this reducer's argument table.</returns>
    internal abstract object? Decode(ReadOnlySpan<byte> bytes);

    /// <summary>Encodes valid arguments anew, so that a caller cannot pad what other players are sent.</summary>
    internal virtual ReadOnlySpan<byte> Reencode(ReadOnlySpan<byte> arguments) => arguments;

    /// <summary>Why a player may not send these arguments; null if they are valid.</summary>
    internal virtual string? Validate(object arguments) => null;

    /// <summary>Runs the reducer, with <see cref="ReducerContext.Current"/> set to its context.</summary>
    /// <returns>The encoded result table; null for a void reducer.</returns>
    internal byte[]? Run(ReducerContext context, object arguments)
    {
        if (Role is not null)
        {
            context.RequireRole(Role);
        }
        var outer = ReducerContext.Enter(context);
        var caller = context.Running;
        context.Running = this;
        try
        {
            using var scope = context.Db.Meter.Begin();
            return Invoke(context, arguments);
        }
        finally
        {
            context.Running = caller;
            ReducerContext.Enter(outer);
        }
    }

    private protected abstract byte[]? Invoke(ReducerContext context, object arguments);
}

/// <summary>A reducer with arguments of <typeparamref name="TArgs"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ReducerDefinition<TArgs> : ReducerDefinition
    where TArgs : class, IFlatTable<TArgs>
{
    private readonly Func<ReducerContext, TArgs, byte[]?> _body;
    private readonly Func<TArgs, string?>? _validate;

    internal ReducerDefinition(string name, Func<ReducerContext, TArgs, byte[]?> body, Func<TArgs, string?>? validate)
        : base(name)
    {
        _body = body;
        _validate = validate;
    }

    /// <inheritdoc/>
    public override TableSchema Arguments => TArgs.Schema;

    internal override object? Decode(ReadOnlySpan<byte> bytes) =>
        TArgs.TryRead(bytes, out var arguments) == VerifyError.None ? arguments : null;

    internal override ReadOnlySpan<byte> Reencode(ReadOnlySpan<byte> arguments)
    {
        try
        {
            using var scope = StepMeter.BeginNested();
            var own = ((TArgs)Decode(arguments)!).ToArray();
            return own.Length < arguments.Length ? own : arguments;
        }
        catch (Exception e) when (e is ArgumentException or StepBudgetException)
        {
            // Their records share bytes, and would be too large each by itself, or their getters run away.
            return arguments;
        }
    }

    internal override string? Validate(object arguments) => _validate?.Invoke((TArgs)arguments);

    private protected override byte[]? Invoke(ReducerContext context, object arguments) =>
        _body(context, (TArgs)arguments);
}

/// <summary>A lifecycle reducer: no arguments, started by the server.</summary>
internal sealed class LifecycleReducer : ReducerDefinition
{
    private static readonly object Nothing = new();
    private readonly Action<ReducerContext> _body;

    public LifecycleReducer(string name, Action<ReducerContext> body)
        : base(name)
    {
        _body = body;
        IsInternal = true;
    }

    public override TableSchema? Arguments => null;

    internal override object? Decode(ReadOnlySpan<byte> bytes) => bytes.IsEmpty ? Nothing : null;

    private protected override byte[]? Invoke(ReducerContext context, object arguments)
    {
        _body(context);
        return null;
    }
}
