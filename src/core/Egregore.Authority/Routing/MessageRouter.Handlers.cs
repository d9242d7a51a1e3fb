using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Routing;

// The handlers of MessageKinds that run on the connection's thread. Each returns false for a malformed message.
internal sealed partial class MessageRouter
{
    /// <summary>The most links in one report.</summary>
    public const int ReportedLinksMax = 32;

    private const int CompareIntervalMs = 250;

    public static bool OnBatch(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (connection.IsInBatch)
            return false;
        var batch = new BatchReader(payload);
        connection.IsInBatch = true;
        while (batch.TryNext(out var envelope))
            router.Route(connection, envelope);
        connection.IsInBatch = connection.BatchHasInputs = false;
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
        if (router._game.Motion is not IMotion motion || InputRuns.CountTicks(payload, motion.InputSizeBytes) == 0)
            return false;
        connection.BatchHasInputs = connection.IsInBatch;
        router.Queue(connection, session, header, payload, wakes: false, CommandType.Inputs);
        return true;
    }

    /// <summary>
    /// A ping that came with inputs is answered with the next tick's messages, which saves a send. The answer
    /// says how long it waited.
    /// </summary>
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
        var nowMs = router.NowMs;
        session.RttMs = ping.RttMs;
        // At most one waits.
        session.AnswerPing(nowMs);
        session.Ping = new WaitingPing(ping.Id, ping.Sent, nowMs);
        if (!connection.BatchHasInputs)
        {
            session.AnswerPing(nowMs);
            session.Flush();
        }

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
        if (MeshReport.TryRead(payload, out var report) != VerifyError.None || report!.Links.Length > ReportedLinksMax)
            return false;
        session.Links = [.. report.Links];
        router._services.Relays.Add(connection, session.Links);
        foreach (var link in session.Links)
        {
            // Invented players would push real ones out of the reputation table.
            if (link.Type == LinkType.Direct && router._sessions.Find(link.Peer) is not null)
                router._services.Conduct.Heard(session.Peer, link.Peer, connection.LastReceivedMs);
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
        if (snapshot.Time != known.Time && snapshot.Time != connection.TrustMs)
        {
            var bytes = snapshot.ToArray();
            connection.Allowance.Bytes.Charge(bytes.Length);
            connection.Send(Kind.Trust, 0, bytes);
        }

        connection.TrustMs = snapshot.Time;
        return true;
    }

    /// <summary>
    /// Another player's checkpoint. The sender forwards it unverified, on a third player's word, so neither an invalid
    /// one nor one too many counts against the sender.
    /// </summary>
    public static bool OnCheckpoint(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        var nowMs = connection.LastReceivedMs;
        if (nowMs - session.ShowedMs < CompareIntervalMs)
        {
            ServerMeter.Refused(RefusalCode.RateLimited);
            return true;
        }

        session.ShowedMs = nowMs;
        var isShort = payload.Length <= ChainCheckpoint.TableBytesMax;
        if (!isShort || Equivocation.VerifyOne(payload, router.SignsFor) is not { } signed)
            ServerMeter.Refused(RefusalCode.Malformed);
        else if (router._sessions.Find(signed.Peer) is { } player)
            router._services.Conduct.Compare(player, signed, payload.ToArray(), nowMs);
        return true;
    }

    /// <summary>Verifies the proof here, off the world's loop. Only a removal is queued.</summary>
    public static bool OnAccusation(
        MessageRouter router,
        Connection connection,
        Session session,
        in Header header,
        ReadOnlySpan<byte> payload
    )
    {
        if (router._game.Motion is not { } rules)
            return false;
        // An accuser cannot know that a device has left or was revoked, so that is no offence.
        var counts = false;
        var proof = MovementProof.Verify(payload, rules, (device, player) =>
        {
            counts = router.SignsFor(device, player);
            return counts || router._services.Accounts is not null;
        });
        if (proof is null || !counts)
            return proof is not null;
        ServerMeter.Proofs.Add(1);
        var (conduct, nowMs) = (router._services.Conduct, connection.LastReceivedMs);
        var accused = router._sessions.Find(proof.Checkpoint.Peer);
        var penalty = conduct.Prove(proof, payload, accused?.Name, nowMs);
        if (penalty?.Step == PenaltyStep.Removal && accused is { Connection: { } theirs })
            router._commands.TryAdd(Command.Removal(theirs, accused));
        return true;
    }

    /// <summary>
    /// With accounts, only the device of a session signs evidence: a revoked one could frame its player.
    /// </summary>
    private bool SignsFor(PeerId device, PeerId player) =>
        device == (_services.Accounts is null ? player : _sessions.Find(player)?.Login?.Device);
}
