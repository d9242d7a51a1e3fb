using Egregore;

namespace VoxelArena.Tests;

/// <summary>The tables of players, characters and quests before the arena had a village. Never change them.</summary>
public sealed partial class ArenaWithoutVillage : Game
{
    public override string Name => "voxel-arena";

    [Table]
    public partial record Player([Key] PeerRef Peer, string Name, uint Colour, bool Online, int X, int Y, int Z);

    [Table]
    public partial record Adventurer(
        [Key] PeerId Player,
        ulong Quest,
        byte Step,
        byte Items,
        uint Gold,
        uint Experience
    );

    [Table]
    public partial record Thing(
        [Key] ulong Id,
        ThingKind Kind,
        Triple At,
        [Index] PeerId Maker,
        [Index] ulong Speaker,
        string Name,
        ReadOnlyMemory<byte> Creation
    );

    [Reducer(Internal = true)]
    private void Play(ReducerContext ctx, PeerId player, ReadOnlyMemory<byte> character)
    {
        Players.Put(new Player(player, "Ada", 0, Online: false, 0, 21 << 12, 0));
        Adventurers.Put(new Adventurer(player, Quest: 9, Step: 1, Items: 0, Gold: 30, Experience: 5));
        Things.Put(new Thing(1, ThingKind.Character, new(0, 21 << 12, 0), player, 0, "Pell", character.ToArray()));
    }
}
