namespace Egregore;

/// <summary>
/// A reducer call was rejected: its transaction is rolled back, and the caller receives the reason. Thrown by
/// <see cref="ReducerContext.Reject"/> and by tables.
/// </summary>
public sealed class ReducerRejectedException : Exception
{
    public ReducerRejectedException() { }

    public ReducerRejectedException(string message)
        : base(message) { }

    public ReducerRejectedException(string message, Exception innerException)
        : base(message, innerException) { }
}
