using Egregore.Protocol;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Joining;

/// <summary>
/// Decides on each hello: it is refused, sent to another zone, made to wait, or passed on to the
/// <see cref="SessionOpener"/>.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Admission(
    WorldSettings settings,
    Transactor transactor,
    SessionTable sessions,
    RoomState room,
    RoomStatus status,
    Bans bans,
    AccountSync accounts,
    EntryRules rules,
    WaitingHellos waiting,
    SessionOpener opener,
    TickRunner ticks,
    ZoneRunner? zone,
    SharedLink? shared,
    TimeProvider time
)
{
    private const string BeyondShare = "You have created too many rooms. Join one of them, or wait until some expire.";

    /// <summary>Handles a device's hello. A player who is kept out gets no further, since any step may fault.</summary>
    public void OnHello(Connection connection, VerifiedHello hello)
    {
        if (bans.FindForFaults(hello.Peer, connection.Address, time.NowMs()) is { } keptOut)
            connection.Refuse(RefusalCode.Removed, keptOut);
        else
            Try(new JoinAttempt(connection, hello));
    }

    public void RetryWaiting()
    {
        for (var left = waiting.Count; left > 0; left--)
        {
            var attempt = waiting.Take();
            try
            {
                Try(attempt);
            }
            catch (Exception e) when (MessageFaultException.ShouldWrap(e))
            {
                throw new MessageFaultException(FaultedMessage.Of(attempt.Connection, attempt.Verified), e);
            }
        }
    }

    public void Try(JoinAttempt attempt)
    {
        var connection = attempt.Connection;
        var nowMs = time.NowMs();
        if (connection.IsClosing || !IsSignedIn(attempt, nowMs) || !BelongsInZone(attempt))
            return;
        var device = (connection as SeatConnection)?.Owner;
        var stage = attempt.Stage;
        var allowance = sessions.FindAllowance(device?.Peer ?? attempt.Peer);
        if (stage == HelloStage.New && allowance?.Joins.TryTake(1, nowMs) != false)
            stage = HelloStage.Counted;
        // The player gets its account's rows with the first update.
        if (stage == HelloStage.New || shared?.Mirror.TryPreload(attempt.Peer) == false)
        {
            waiting.Add(attempt, stage);
            return;
        }

        // Overdue work runs before a player joins: sessions that were not resumed end, scheduled reducers run.
        ticks.RunDue(nowMs);
        transactor.Tick(nowMs);
        var old = sessions.Find(attempt.Peer) is { IsSpectator: false } player ? player : null;
        if (rules.RefusalOf(attempt, hasSession: old is not null, nowMs) is var (code, text))
        {
            var mayRetry = code == RefusalCode.Overloaded;
            connection.Refuse(code, text, mayRetry ? CloseStatus.TryAgainLater : CloseStatus.Policy);
            return;
        }

        // The overdue work may have removed a local player's device.
        if (device is { IsOpen: false })
            return;
        accounts.Store(attempt.Verified.Login, nowMs);
        if (TryCreateRoom(attempt, stage, nowMs))
            opener.Open(attempt, old, nowMs);
    }

    private bool IsSignedIn(JoinAttempt attempt, long nowMs)
    {
        var login = attempt.Verified.Login;
        if (attempt.Kind == SeatKind.LocalPlayer)
            return true;
        if (accounts.RefusalOf(login, attempt.Hello.Player ?? login.Device, nowMs) is not var (code, text))
            return true;
        attempt.Connection.Refuse(code, text);
        return false;
    }

    /// <summary>Whether a player belongs in this zone. If not, its client is redirected after the handoff.</summary>
    private bool BelongsInZone(JoinAttempt attempt)
    {
        if (zone is null)
            return true;
        if (!zone.TryFind(attempt.Peer, out var path))
        {
            waiting.Add(attempt, HelloStage.New);
            return false;
        }

        if (path is null)
            return true;
        ServerMeter.Refused(RefusalCode.Moved);
        Departures.HandOff(attempt.Connection, new Handoff { Path = path });
        return false;
    }

    /// <summary>Runs <c>OnCreate</c> for the first player. If that has not succeeded, it waits or is refused.</summary>
    private bool TryCreateRoom(JoinAttempt attempt, HelloStage stage, long nowMs)
    {
        // The first player must not choose the rules of a match, or of the main world.
        var choosesRules = settings.Kind is WorldKind.PublicRoom or WorldKind.PrivateRoom;
        var creation = status.IsBeyondShare(attempt.Peer)
            ? new CallOutcome(RefusalCode.Rejected, BeyondShare, 0)
            : room.Create(choosesRules ? attempt.Hello.Options : default, attempt.Peer, nowMs);
        if (creation.IsWaiting)
        {
            waiting.Add(attempt, stage);
            return false;
        }

        status.OnCreate(attempt.Peer, creation.Code);
        if (creation.Code != RefusalCode.None)
            attempt.Connection.Refuse(creation.Code, creation.Text);
        return creation.Code == RefusalCode.None;
    }
}
