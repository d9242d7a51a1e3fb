using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Leaving;

/// <summary>Says whether a player is kept out of a world, by the game, by an operator, or for its faults.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Bans(Game game, Transactor transactor, OperatorSanctions sanctions, FaultHistory faults)
{
    /// <summary>The message for a player who is banned, or one of whose local players is; otherwise null.</summary>
    public string? Find(PeerId player, long nowMs)
    {
        for (var number = 0; number < game.LocalPlayersMax; number++)
        {
            var seat = player.LocalSeat(number);
            if ((sanctions.FindBan(seat, nowMs) ?? Sanctions.FindBan(transactor, seat)) is { } ban)
                return ban;
        }

        return null;
    }

    /// <summary>The message for a player who is kept out because of this world's faults; otherwise null.</summary>
    public string? FindForFaults(PeerId player, string address, long nowMs) =>
        faults.FindRefusal(player, address, hasSession: transactor.Sessions.Find(player) is not null, nowMs);
}
