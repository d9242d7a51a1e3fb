using Egregore.Protocol;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Joining;

/// <summary>Adds and removes the further players of a device, each with its <see cref="SeatConnection"/>.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class LocalJoins(WorldSettings settings, Admission admission, Departures departures)
{
    /// <summary>Handles a local player's validated hello or goodbye.</summary>
    public void Receive(Session device, ReadOnlySpan<byte> payload, long nowMs)
    {
        var header = SeatHeader.Read(payload);
        ref var tunnel = ref device.Connection!.Seats[header.Number];
        // A client repeats its hello until it has an answer.
        if (tunnel?.Header == header)
            return;
        var connection = device.Connection;
        // Its held calls are its device's, which stays, and must not get ahead of its rivals by running now.
        if (tunnel?.Session is { } session && session.Connection == tunnel)
            departures.Leave(session, mayReturn: false, nowMs);
        tunnel?.Close(RefusalCode.None, "", CloseStatus.Normal);
        if (header.Kind != Kind.Hello)
            return;

        tunnel = new SeatConnection(connection, header, settings.Options, nowMs);
        var max = settings.Game.LocalPlayersMax;
        if (header.Number >= max)
        {
            tunnel.Refuse(RefusalCode.Rejected, $"This device has no more seats: the game's LocalPlayersMax is {max}.");
            return;
        }

        Hello.TryRead(payload[SeatHeader.SizeBytes..], out var asked);
        var hello = new Hello
        {
            Ticket = "",
            Name = asked!.Name,
            Session = asked.Session,
        };
        var login = Login.OfGuest(device.Peer.LocalSeat(header.Number));
        admission.Try(new JoinAttempt(tunnel, new VerifiedHello(login, hello)));
    }
}
