using System.Buffers;
using System.Text;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Client.Core;

/// <summary>Verifies the server's messages, and dispatches each to the part of the client that handles it.</summary>
/// <remarks>Nearly every part gets messages, so this is the only one that knows the whole client core.</remarks>
internal sealed class ServerMessages(ClientCore client)
{
    private ArrayBufferWriter<byte>? _parts;

    /// <summary>The socket has closed, perhaps within a long message.</summary>
    public void OnClosed() => _parts = null;

    public void Receive(ReadOnlySpan<byte> message)
    {
        client.Stats.ServerBytesIn += message.Length;
        if (EnvelopeCodec.TryRead(message, out var view) != VerifyError.None)
        {
            client.Stats.ServerMessagesRefused++;
            return;
        }

        if (view.Header.Kind != Kind.Batch)
        {
            Receive(view);
            return;
        }

        var batch = new BatchReader(view.Payload);
        while (batch.TryNext(out var inner))
        {
            if (EnvelopeCodec.TryRead(inner, out var part) == VerifyError.None && part.Header.Kind != Kind.Batch)
                Receive(part);
            else
                client.Stats.ServerMessagesRefused++;
        }
    }

    /// <summary>A datagram says nothing about the socket, whose silence must still be noticed.</summary>
    public void ReceiveDatagram(ReadOnlySpan<byte> message)
    {
        client.Stats.ServerBytesIn += message.Length;
        if (!TryDispatchDatagram(message))
            client.Stats.ServerMessagesRefused++;
    }

    private bool TryDispatchDatagram(ReadOnlySpan<byte> message)
    {
        if (message.Length is < ProtocolLimits.DatagramHeadBytes or > ProtocolLimits.DatagramBytesMax)
            return false;
        var (kind, sequence) = ((Kind)message[0], BitConverter.ToUInt32(message[1..]));
        var payload = message[ProtocolLimits.DatagramHeadBytes..];
        return kind switch
        {
            Kind.Batch when sequence < payload.Length => TryDispatchDatagram(payload[..(int)sequence])
                && TryDispatchDatagram(payload[(int)sequence..]),
            Kind.Delta => sequence > 0 && ReceiveRows(kind, payload, sequence) == RefusalCode.None,
            _ => TryDispatch(kind, sequence, payload, isDatagram: true),
        };
    }

    private void Receive(in EnvelopeView view)
    {
        client.Server.OnMessage();
        // The server stamps a relayed message with its sender.
        if (view.Header.Kind == Kind.Chat)
            client.Chat.Deliver(view.Sender, view.Payload);
        else if (view.HasSender && view.Sender != client.Self)
            client.Network?.Relay.Receive(view);
        else if (!TryDispatch(view.Header.Kind, view.Header.Sequence, view.Payload))
            client.Stats.ServerMessagesRefused++;
    }

    /// <summary>Returns false if the message is malformed or of an unknown kind.</summary>
    private bool TryDispatch(Kind kind, uint sequence, ReadOnlySpan<byte> payload, bool isDatagram = false)
    {
        const VerifyError Ok = VerifyError.None;
        switch (kind)
        {
            case Kind.CallResult or Kind.Delta:
                return ReceiveRows(kind, payload) == RefusalCode.None;
            case Kind.Event when ModuleMessageView.TryRead(payload, out var emitted) == Ok:
                var timing = EventTiming.Unpack(sequence, client.Context.NowMs + client.ServerOffsetMs);
                var wasPlayed = timing.IsOfOwnRule && client.Cache.Predictor.Events.Confirm(emitted.Name);
                return wasPlayed || client.Events.Receive(emitted, timing);
            case Kind.Snapshot:
                return client.Interest.ReceiveSnapshot(sequence, payload);
            case Kind.Seat:
                return client.Seats.Receive(sequence, payload, isDatagram);
            case Kind.Confirmation:
                // A datagram may arrive after the client has stopped simulating.
                return client.Rollback?.ReceiveConfirmation(payload, client.Inputs) ?? client.World.IsRollback;
            case Kind.Prediction when payload is [<= (byte)PredictionLevel.None and var level]:
                client.OnLevel((PredictionLevel)level);
                return true;
            case Kind.Keyframe:
                client.SetLevel(PredictionLevel.Full);
                return client.Rollback?.ReceiveKeyframe(payload) == true;
            case Kind.Replay:
                client.RaiseReplayReceived(payload.ToArray());
                return true;
            case Kind.Part when payload is [var innerKind and not (byte)Kind.Part, .. var piece]:
                return ReceivePart((Kind)innerKind, piece);
            case Kind.Piece when PieceView.TryRead(payload, out var asked) == Ok:
                client.Pacer.SendPiece(asked);
                return true;
            case Kind.Welcome when Welcome.TryRead(payload, out var welcome) == Ok:
                client.OnWelcome(welcome!);
                return true;
            case Kind.Refusal when Refusal.TryRead(payload, out var refusal) == Ok:
                ReceiveRefusal(refusal!);
                return true;
            case Kind.Announcement:
                client.RaiseAnnounced(Encoding.UTF8.GetString(payload));
                return true;
            case Kind.Handoff when Handoff.TryRead(payload, out var handoff) == Ok:
                client.Server.OnHandoff(handoff!);
                return true;
            case Kind.Pong when Pong.TryRead(payload, out var pong) == Ok:
                client.Server.OnPong(pong!);
                return true;
            case Kind.Neighbours when Neighbours.TryRead(payload, out var near) == Ok:
                client.Interest.OnNeighbours(near!);
                return true;
            case Kind.Introductions when Neighbours.TryRead(payload, out var distant) == Ok:
                client.Network?.Permissions.OnIntroductions(distant!);
                return true;
            case Kind.Strangers:
                client.Network?.Permissions.HasStrangers = true;
                client.Network?.Signalling.ApplyPermissions();
                return true;
            case Kind.IceServers when IceServers.TryRead(payload, out var ice) == Ok:
                client.RaiseIceServers(ice!);
                return true;
            case Kind.Motion when payload.Length > client.Rules.StateSizeBytes:
                client.OnCorrection(sequence, payload, isDatagram);
                return true;
            case Kind.Module when ModuleMessageView.TryRead(payload, out var message) == Ok:
                client.Modules.ReceiveFromServer(message);
                return true;
            case Kind.Trust:
                return client.Modules.ReceiveTrust(payload) == Ok;
            case Kind.Signal when Signal.TryRead(payload, out var signal) == Ok:
                client.Datagrams.OnSignal(signal!);
                return true;
            // It was sent to the thin client.
            case Kind.OwnState:
                return true;
            default:
                return false;
        }
    }

    private void ReceiveRefusal(Refusal refusal)
    {
        // The first final reason stands.
        if (client.ConnectionState == ConnectionState.Refused)
            return;
        if (refusal is { Code: RefusalCode.UnknownTarget, Target: { } target })
        {
            client.Network?.OnPeerLeft(target);
        }
        else if (refusal is { Code: RefusalCode.Removed, Target: { } removed } && removed != client.Self)
        {
            client.OnRemoved(removed);
        }
        else if (client.Server.OnRefusal(refusal))
        {
            if (refusal is { Code: RefusalCode.RateLimited or RefusalCode.Overloaded, Target: null })
                client.Pacer.OnDropped();
            client.RaiseRefused(refusal);
        }
    }

    private bool ReceivePart(Kind kind, ReadOnlySpan<byte> piece)
    {
        var parts = _parts ??= new();
        if (parts.WrittenCount + piece.Length > client.Context.Options.Cache.BatchBytesMax)
        {
            client.Abort(RefusalCode.TooLarge, "The world has more rows than this client can hold.");
            return false;
        }

        parts.Write(piece);
        client.Stats.PartBytesIn += piece.Length;
        if (kind == Kind.None)
            return true;
        _parts = null;
        return TryDispatch(kind, 0, parts.WrittenSpan);
    }

    private RefusalCode ReceiveRows(Kind kind, ReadOnlySpan<byte> payload, uint datagram = 0)
    {
        var code = client.Cache.Receive(kind, payload, datagram);
        if (code == RefusalCode.None && kind == Kind.Delta)
        {
            client.Datagrams.OnDelta(datagram);
        }
        else if (code == RefusalCode.Malformed && kind == Kind.Delta)
        {
            client.Abort(RefusalCode.VersionMismatch, "The server has sent rows that this client cannot read.");
        }
        else if (code == RefusalCode.TooLarge)
        {
            client.Abort(
                RefusalCode.TooLarge,
                $"The world has more rows than this client can hold ({client.Context.Options.Cache.RowsMax} rows, or "
                    + $"{client.Context.Options.Cache.BatchBytesMax >> 20} MiB)."
            );
        }

        return code;
    }
}
