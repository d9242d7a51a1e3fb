using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Immunity;
using Egregore.World.Replication;
using Egregore.World.Rollback;

namespace Egregore.Server.Core.Routing;

// The handlers of MessageKinds that run on the connection's thread. Each returns false for a malformed message.
internal sealed partial class MessageRouter
{
    /// <summary>The maximum number of links in one report.</summary>
    public const int ReportedLinksMax = 32;

    public static bool OnBatch(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (connection.ReadState.IsInBatch)
            return false;
        var batch = new BatchReader(payload);
        connection.ReadState.IsInBatch = true;
        // The batch itself has paid for its first message.
        for (var isPaid = true; batch.TryNext(out var envelope); isPaid = false)
            router.Route(connection, envelope, isPaid);
        connection.ReadState.IsInBatch = false;
        return batch.Error == VerifyError.None;
    }

    /// <summary>Queues inputs in order with the sender's calls. They do not wake the loop.</summary>
    public static bool OnInputs(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        var digestBytes =
            header.Kind == Kind.RollbackInputs && router._game.IsRollback ? InputDigest.SizeOf(payload) : 0;
        if (
            router._game.Motion is not IMotion motion
            || (digestBytes == 0) != (header.Kind == Kind.Inputs)
            || InputRuns.CountTicks(payload[digestBytes..], motion.InputSizeBytes) == 0
        )
        {
            return false;
        }

        router.Queue(connection, session, header, payload, wakes: false, CommandType.Inputs);
        return true;
    }

    public static bool OnSeat(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (payload is not [> 0 and < ProtocolLimits.SeatsMax and var number, _, var kind, .. var inner])
            return false;
        if ((Kind)kind == Kind.Inputs)
        {
            // It is no offence: a seat may be kicked while its inputs are in flight.
            if (connection.Seats[number] is not { IsClosing: false, Session: { } seated } seat)
                return true;
            seat.LastReceivedMs = connection.LastReceivedMs;
            if (seat.Inputs.TryTake(1, seat.LastReceivedMs))
                connection.Allowance.Messages.Charge(-1);
            return OnInputs(router, seat, seated, new Header(header.Sequence, Kind.Inputs, 0, 0), inner);
        }

        var isHello = (Kind)kind == Kind.Hello && Hello.TryRead(inner, out _) == VerifyError.None;
        if (connection.IsInDatagram || !(isHello || (Kind)kind == Kind.PeerLeave))
            return false;
        router.Queue(connection, session, header, payload, wakes: true, CommandType.Message);
        return true;
    }

    public static bool OnSnapshotAck(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (!MemoryMarshal.TryRead(payload, out SnapshotSet acked))
            return false;
        connection.Datagrams?.OnAck(acked);
        if (MemoryMarshal.Cast<byte, uint>(payload) is [_, _, var newest, var bits, var delta])
            connection.Datagrams?.OnRowsAck(new SnapshotSet(newest, bits), delta);
        return true;
    }

    public static bool OnSignal(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (connection.Datagrams is null || Signal.TryRead(payload, out var signal) != VerifyError.None)
            return false;
        connection.Datagrams.OnSignal(signal!, router._services.Budgets);
        return true;
    }

    public static bool OnPing(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (PingView.TryRead(payload, out var ping) != VerifyError.None)
            return false;
        session.Report.Record(ping);
        var pong = new Pong
        {
            Id = ping.Id,
            Sent = ping.Sent,
            Received = (ulong)router.NowMs,
        };
        Span<byte> bytes = stackalloc byte[pong.SizeMax];
        bytes = bytes[..pong.Write(bytes)];
        if (connection.IsInDatagram)
            connection.Datagrams!.Reply(Kind.Pong, bytes);
        else
            session.Send(Kind.Pong, bytes);
        return true;
    }

    public static bool OnLinkReport(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (MeshReportView.TryRead(payload, out var view) != VerifyError.None || view.Links.Count > ReportedLinksMax)
            return false;
        MeshReport.TryRead(payload, out var report);
        MeshLink[] links = [.. report!.Links];
        session.Report.SetLinks(links);
        // A relay that a player has chosen is nothing that the operator could repair.
        if (router._links.Allows(session))
            router._services.Relays.Add(connection, Array.FindAll(links, router.CouldBeDirect));
        foreach (var link in links)
        {
            // Invented players would push real ones out of the reputation table.
            if (link.Type == LinkType.Direct && router._sessions.Find(link.Peer) is not null)
                router._services.Reputation.RecordWitness(session.Peer, link.Peer, connection.LastReceivedMs);
        }

        return true;
    }

    /// <summary>
    /// Sends each snapshot once on a connection: it has up to 20 KiB. A reloaded page needs it again, so the key pays
    /// for it as if it had sent these bytes itself.
    /// </summary>
    public static bool OnTrustRequest(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (TrustSnapshotView.TryRead(payload, out var known) != VerifyError.None)
            return false;
        var snapshot = router._services.Trust.Current(router.NowMs);
        if (snapshot.Time != known.Time && snapshot.Time != connection.ReadState.TrustMs)
        {
            var bytes = snapshot.ToArray();
            connection.Allowance.Bytes.Charge(bytes.Length);
            connection.Send(Kind.Trust, 0, bytes);
        }

        connection.ReadState.TrustMs = snapshot.Time;
        return true;
    }

    /// <summary>Verifies the signature of another player's inputs here, off the world's loop.</summary>
    public static bool OnEvidence(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (InputProof.Read(payload) is not { } signed)
            return false;
        // The sender cannot know that a device has left or was revoked, so that is no offence.
        if (InputProof.SignerOf(signed, router.SignsFor, router._services.Trust.Verify) is null)
            ServerMeter.Refused(RefusalCode.Unauthenticated);
        else
            router.Queue(connection, session, header, payload, wakes: false, CommandType.Message);
        return true;
    }

    private bool CouldBeDirect(MeshLink link) => _sessions.Find(link.Peer) is not { } other || _links.Allows(other);

    /// <summary>
    /// With accounts, only the device of a session signs evidence: a revoked one could frame its player.
    /// </summary>
    private bool SignsFor(PeerId device, PeerId player) =>
        device == (_services.Accounts is null ? player : _sessions.Find(player)?.Login?.Device);
}
