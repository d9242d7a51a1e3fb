using Egregore.Protocol;

namespace Egregore.World.Client;

/// <summary>A call whose result or rows have not arrived yet.</summary>
internal sealed class PendingCall(CallRequest request, ReducerDefinition reducer, PeerId sender)
    : PredictedRun(reducer, sender)
{
    public CallRequest Request { get; set; } = request;

    /// <summary>The server's transaction once it is confirmed.</summary>
    public ulong Transaction { get; set; }

    /// <summary>The confirmation, kept until the rows have arrived.</summary>
    public CallResult? Result { get; set; }

    /// <summary>Whether it was ever sent, and so may have run.</summary>
    public bool WasSent { get; set; }

    /// <summary>Whether it was sent on this connection.</summary>
    public bool IsInFlight { get; set; }
}
