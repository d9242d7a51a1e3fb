using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore;

/// <summary>
/// A reducer's name and arguments, as a client sends them or <see cref="ReducerContext"/> schedules them. The source
/// generator writes a typed factory method for each reducer.
/// </summary>
/// <param name="Reducer">The reducer's name.</param>
/// <param name="Arguments">The arguments, serialized as a FlatBuffers table.</param>
[method: EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ReducerCall(
    string Reducer,
    [property: EditorBrowsable(EditorBrowsableState.Never)] ReadOnlyMemory<byte> Arguments
)
{
    /// <summary>For generated code: the first player among the arguments, if there is one.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public PeerId Player { get; init; }

    /// <summary>
    /// Returns the type's name. The compiler's version would add unused code to the browser's download.
    /// </summary>
    public override string ToString() => nameof(ReducerCall);

    /// <summary>For generated code: adds the type of the return value.</summary>
    /// <param name="select">Takes the value from the reducer's result table.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ReducerCall<TValue> Returning<TResult, TValue>(Func<TResult, TValue> select)
        where TResult : class, IFlatTable<TResult>
    {
        var reducer = Reducer;
        return new ReducerCall<TValue>(this, bytes =>
            TResult.TryRead(bytes.Span, out var result) == VerifyError.None
                ? select(result!)
                : throw new InvalidOperationException($"The server's answer is not a return value of {reducer}.")
        );
    }
}

/// <summary>
/// A call of a reducer that returns a value. It converts to a <see cref="ReducerCall"/>, which discards the value.
/// </summary>
/// <typeparam name="TValue">The reducer's return type.</typeparam>
public sealed class ReducerCall<TValue>
{
    private readonly ReducerCall _call;
    private readonly Func<ReadOnlyMemory<byte>, TValue> _read;

    internal ReducerCall(ReducerCall call, Func<ReadOnlyMemory<byte>, TValue> read) => (_call, _read) = (call, read);

    /// <summary>Returns the same call without the type of its return value.</summary>
    public static implicit operator ReducerCall(ReducerCall<TValue> call) => call._call;

    /// <summary>Decodes a return value, such as <see cref="CallOutcome.Value"/>.</summary>
    /// <exception cref="InvalidOperationException">The bytes are not a return value of this reducer.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TValue Read(ReadOnlyMemory<byte> value) => _read(value);
}
