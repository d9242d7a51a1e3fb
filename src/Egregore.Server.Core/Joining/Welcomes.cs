using Egregore.Protocol;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Joining;

/// <summary>
/// Writes the <see cref="Welcome"/>, from which a client learns its session, its limits and its state.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Welcomes(
    WorldSettings settings,
    Transactor transactor,
    LinkControl links,
    IceLogins ice,
    PositionStore positions,
    Corrections corrections,
    AuthorityServices services
)
{
    public void Send(Session session)
    {
        var options = settings.Options;
        var turn = session.IsPlayer ? ice.CreateLogin(session.Peer) : new TurnLogin("", "");
        ice.ScheduleRenewal(session);
        var callsPerSecond = Math.Min(options.CallsPerSecond, options.MessagesPerSecond / 4);
        var welcome = new Welcome
        {
            Session = session.Id,
            Peer = session.Peer,
            World = options.World,
            Game = settings.GameId,
            Seed = options.Seed,
            TickRateHz = (byte)settings.SendRateHz,
            Time = (ulong)services.Time.NowMs(),
            Transaction = session.IsLocalPlayer ? transactor.Transaction : transactor.DurableTransaction,
            CallsPerSecond = (ushort)Math.Clamp(callsPerSecond, 1, WorldLimits.AnswersMax),
            MessagesPerSecond = (uint)options.MessagesPerSecond,
            BytesPerSecond = (uint)options.BytesPerSecond,
            ArgumentBytesMax = WorldLimits.ArgumentBytesMax,
            IceServers = [.. options.IceServers],
            Links = session.IsSpectator ? LinkPolicy.None : links.Policy,
            HasStrangers = links.HasStrangers,
            FiltersChat = settings.Game.Hooks.FiltersChat,
            StunPort = session.Connection?.StunPort ?? 0,
            TakesDatagrams = session.Connection?.Datagrams is not null && settings.HasTicks,
            State = session.Seat.State,
            Rows = corrections.EncodeRows(session),
            StateTick = positions.TickOf(session.Seat),
            ConnectionId = session.Inputs?.ConnectionId ?? 0,
            ServerKey = services.Accounts is null ? default : services.Trust.PublicKey,
            TurnUsername = turn.Username,
            TurnPassword = turn.Password,
        };
        session.Send(Kind.Welcome, welcome.ToArray());
    }
}
