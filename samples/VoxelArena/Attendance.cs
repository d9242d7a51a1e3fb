using Egregore;
using Egregore.Npcs;

namespace VoxelArena;

// Tracks which players are online, and their names.
public partial class VoxelArenaGame
{
    private const int WorldRadius = 65_000;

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
    protected override void OnLeave(ReducerContext ctx)
    {
        OnDrop(ctx);
        Paces.Delete(ctx.Sender);
        Objectives.Delete(ctx.Sender);
        if (Errands.Find(ctx.Sender) is { } errand)
            EndQuest(ctx, errand);
#pragma warning disable EGGAME105 // A rate limit that has to survive rejections.
        _validationsUntil.Remove(ctx.Sender);
#pragma warning restore EGGAME105
    }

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
}
