using Egregore.Protocol;

namespace Egregore.World.Client;

/// <summary>A call whose result or rows have not arrived yet.</summary>
internal sealed class PendingCall(CallRequest request, ReducerDefinition reducer, PeerId sender)
{
    public CallRequest Request { get; set; } = request;

    public ReducerDefinition Reducer => reducer;

    public PeerId Sender => sender;

    /// <summary>Null unless it is predicted.</summary>
    public object? Arguments { get; set; }

    /// <summary>The time that its prediction sees.</summary>
    public long WorldTimeMs { get; init; }

    /// <summary>The server's transaction once it is confirmed.</summary>
    public ulong Transaction { get; set; }

    /// <summary>The confirmation, kept until the rows have arrived.</summary>
    public CallResult? Result { get; set; }

    /// <summary>Whether it was ever sent, and so may have run.</summary>
    public bool WasSent { get; set; }

    /// <summary>Whether it was sent on this connection.</summary>
    public bool IsInFlight { get; set; }

    /// <summary>The motion states that it has seen in its tick; null until it has run there.</summary>
    public byte[]? States { get; set; }

    /// <summary>The rows that its sender controlled just before.</summary>
    public List<ControlledRow> Rows { get; } = [];

    /// <summary>Whether an exception of its prediction was reported.</summary>
    public bool HasFailed { get; set; }

    /// <summary>What the prediction wrote.</summary>
    public List<RowChange> Changes { get; } = [];
}
