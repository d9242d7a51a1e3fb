namespace Egregore;

/// <summary>
/// Makes a method of a game or system an effect: asynchronous work on the server, such as an HTTP request, as in
/// <c>async Task Announce(EffectContext ctx, PeerId winner)</c>. A reducer starts it with
/// <c>ctx.Start(Calls.Announce(winner))</c>. Its parameters have the types of a row's fields.
/// </summary>
/// <remarks>
/// It runs on the thread pool after the transaction is durable, and cannot use tables. If it throws or times out, or if
/// the server stops, it runs again with the same idempotency key. Browsers never receive its code.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class EffectAttribute : Attribute
{
    /// <summary>
    /// The method that runs exactly once, as a transaction, when the effect has succeeded. It takes a
    /// <see cref="ReducerContext"/>, the effect's parameters and, if the effect returns a <c>Task&lt;T&gt;</c>, the
    /// result. <c>ctx.Sender</c> is that of the reducer that started the effect.
    /// </summary>
    public string? OnSuccess { get; init; }

    /// <summary>
    /// The method that runs exactly once, as a transaction, when the last attempt has failed. It takes a
    /// <see cref="ReducerContext"/>, the effect's parameters and a <c>string</c> with the error. Without it, the server
    /// keeps the failed effect for the operator to retry.
    /// </summary>
    public string? OnFailure { get; init; }

    /// <summary>The number of attempts, 1 to 1,000. Default 12.</summary>
    public int Attempts { get; init; }

    /// <summary>
    /// The time limit of one attempt, 1 to 3,600 seconds. Default
    /// 30.
    /// </summary>
    public int TimeoutSeconds { get; init; }
}

/// <summary>
/// Keeps a class, method, property or constant out of all code that players get. The build fails if code that runs on
/// a player's device needs it.
/// </summary>
/// <remarks>
/// Effects, reducers that are not predicted, and private code that only they use are left out without this attribute. A
/// field's initializer runs wherever its class is used, so put secret data into a static class with this attribute.
/// A client that can host a room gets all rules and effects that do not have this attribute.
/// </remarks>
[AttributeUsage(
    AttributeTargets.Class | AttributeTargets.Method | AttributeTargets.Property | AttributeTargets.Field,
    Inherited = false
)]
public sealed class ServerOnlyAttribute : Attribute
{
    /// <summary>
    /// Whether a client that can host a room gets it, and so anybody can download it. It has no effect in a game that
    /// players cannot host, or inside a server-only class without it. Default false.
    /// </summary>
    public bool VisibleToHosts { get; init; }
}
