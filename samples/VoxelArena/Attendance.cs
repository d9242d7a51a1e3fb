using Egregore;
using Egregore.Npcs;
using static VoxelArena.Progression;
using static VoxelArena.VillageLife;

namespace VoxelArena;

/// <summary>Tracks which players are online, and their names.</summary>
public sealed partial class Attendance : GameSystem
{
    /// <summary>A player who has joined at least once.</summary>
    /// <param name="Peer">The player's id.</param>
    /// <param name="Name">The display name.</param>
    /// <param name="Colour">0xRRGGBB.</param>
    /// <param name="Online">Whether the player is online.</param>
    [Table, Gone(4, 5, 6)]
    public partial record Player([Key] PeerRef Peer, string Name, uint Colour, bool Online);

    /// <inheritdoc/>
    protected override void OnJoin(ReducerContext ctx)
    {
        if (ctx.IsNpc(ctx.Sender))
            return;
        var name = "Guest " + ctx.Sender.ToString()[..4];
        var player = Players.Find(ctx.Sender) ?? new Player(ctx.Sender, name, ColourOf(ctx.Sender.Low), Online: true);
        Players.Put(player with { Online = true });
        if (Villages.Count > 0)
            Save(AdventurerOf(ctx.Sender));
    }

    /// <inheritdoc/>
    protected override void OnDrop(ReducerContext ctx)
    {
        if (Players.Find(ctx.Sender) is { Online: true } player)
            Players.Put(player with { Online = false });
    }

    /// <inheritdoc/>
    protected override void OnReturn(ReducerContext ctx) => OnJoin(ctx);

    /// <inheritdoc/>
    protected override void OnLeave(ReducerContext ctx) => OnDrop(ctx);

    [Reducer(Predicted = true)]
    private void SetName(ReducerContext ctx, string name, uint colour)
    {
        name = name.Trim();
        if (PlayerName.Problem(name) is { } problem)
            throw ctx.Reject(problem);
        var player = Players.Find(ctx.Sender) ?? throw ctx.Reject("You have not joined.");
        Players.Put(player with { Name = name, Colour = colour == 0 ? player.Colour : colour & 0xFFFFFF });
    }

    /// <summary>For operators and tests: puts a player somewhere else.</summary>
    [Reducer(Internal = true)]
    private void MovePlayer(ReducerContext ctx, PeerId player, Position to)
    {
        if (IsAway(player))
            throw ctx.Reject("That player is not in the world.");
        ctx.Teleport(player, to);
    }

    /// <summary>A bright colour derived from a player's id.</summary>
    private static uint ColourOf(ulong low) =>
        (low % 6) switch
        {
            0 => 0xE4572E,
            1 => 0x2E86AB,
            2 => 0x76B041,
            3 => 0xFFC914,
            4 => 0x9B5DE5,
            _ => 0xF15BB5,
        };

    public static string NameOfPlayer(PeerId player) => Players.Find(player)?.Name ?? NameOf(player);

    public static bool IsAway(PeerId player) => Players.Find(player) is not { Online: true };
}
