using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>The result of a reducer call.</summary>
/// <param name="Code">None on success; otherwise why the call was refused. A refused call changes nothing.</param>
/// <param name="Text">The reason for a refusal.</param>
/// <param name="Transaction">
/// The transaction's number, or 0 if the call was refused. The transaction is durable once
/// <see cref="Transactor.DurableTransaction"/> has reached this number.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct CallOutcome(RefusalCode Code, string Text, ulong Transaction)
{
    /// <summary>
    /// The reducer's return value, for <see cref="ReducerCall{TValue}.Read"/>. Empty if the reducer is void or the call
    /// was refused.
    /// </summary>
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>Whether it has not run only because its shared rows are on their way. Run it again then.</summary>
    internal bool IsWaiting { get; init; }
}
