namespace Egregore;

/// <summary>
/// A reducer call was rejected: its transaction is rolled back, and the caller receives the reason. Thrown by
/// <see cref="ReducerContext.Reject"/> and by tables.
/// </summary>
public sealed class ReducerRejectedException(string message) : Exception(message);
