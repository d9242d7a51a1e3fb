using Egregore.Protocol;

namespace Egregore.Testing;

/// <summary>A reducer call that may still be under way.</summary>
public class TestCall
{
    private readonly TestWorld _world;
    private readonly string _reducer;
    private RefusalCode _code;
    private Exception? _cause;

    internal TestCall(TestWorld world, ReducerCall call) => (_world, _reducer) = (world, call.Reducer);

    /// <summary>Whether the server's answer has arrived.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Why the server refused the call; null if it has not.</summary>
    public string? Error { get; private set; }

    /// <summary>The encoded return value.</summary>
    private protected ReadOnlyMemory<byte> Value { get; private set; }

    /// <summary>Advances time until the answer has arrived.</summary>
    /// <exception cref="ReducerRejectedException">The reducer rejected the call.</exception>
    /// <exception cref="InvalidOperationException">
    /// The server refused it for another reason, or lost its return value. If the reducer threw, that is the inner
    /// exception.
    /// </exception>
    /// <exception cref="TimeoutException">There was no answer within a minute of virtual time.</exception>
    public void Wait()
    {
        _world.AdvanceUntil(() => IsDone);
        if (_code == RefusalCode.Rejected)
            throw new ReducerRejectedException(Error!);
        if (_code != RefusalCode.None)
            throw new InvalidOperationException($"The call of {_reducer} failed ({_code}): {Error}", _cause);
    }

    internal void Settle(RefusalCode code, string text, ReadOnlyMemory<byte> value = default)
    {
        Value = value;
        (IsDone, _code, Error) = (true, code, code == RefusalCode.None ? null : text);
        _cause = code == RefusalCode.Internal ? _world.Logger.LastException : null;
    }
}

/// <summary>A call of a reducer that returns a value. It may still be under way.</summary>
/// <typeparam name="TValue">The reducer's return type.</typeparam>
public sealed class TestCall<TValue> : TestCall
{
    private readonly ReducerCall<TValue> _call;

    internal TestCall(TestWorld world, ReducerCall<TValue> call)
        : base(world, call) => _call = call;

    /// <summary>Advances time until the answer has arrived, and returns the reducer's value.</summary>
    /// <inheritdoc cref="TestCall.Wait" path="/exception"/>
    public new TValue Wait()
    {
        base.Wait();
        return _call.Read(Value);
    }
}
