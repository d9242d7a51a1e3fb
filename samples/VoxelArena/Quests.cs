using System.Collections.Immutable;
using Egregore;

namespace VoxelArena;

/// <summary>What a step of a quest asks for. The values are stored in rows, so add new ones at the end.</summary>
public enum Deed
{
    /// <summary>Talk to the quest's giver. Every quest ends with it.</summary>
    Return,

    /// <summary>Go to the site.</summary>
    Visit,

    /// <summary>Have stone in the bag, which the giver takes at the end.</summary>
    Fetch,

    /// <summary>Dig blocks at the site.</summary>
    Dig,

    /// <summary>Place blocks at the site.</summary>
    Build,

    /// <summary>Lead a pilgrim to the site.</summary>
    Escort,

    /// <summary>Defeat goblins. Some lie in wait at the site.</summary>
    Defend,

    /// <summary>Place blocks on top of the fields' fences. The site is the gap that is nearest to the player.</summary>
    Fence,
}

/// <summary>A step of a quest, before it has a site.</summary>
/// <param name="Deed">What it asks for.</param>
/// <param name="Count">The number of blocks or goblins.</param>
/// <param name="Text">The instruction.</param>
/// <param name="Story">What the player reads when it is done.</param>
/// <param name="At">Its site; null for the quest's site, which is chosen at random.</param>
internal sealed record QuestStep(Deed Deed, int Count, string Text, string Story, Position? At = null);

/// <summary>A quest, without its last step, which is to return to the giver.</summary>
internal sealed record Quest(string Title, string Offer, int Gold, ImmutableArray<QuestStep> Steps);

/// <summary>The travellers' quests. Each player gets them in this order, and then the last three in rotation.</summary>
internal static class Quests
{
    private const int Repeated = 3;

    private static readonly ImmutableArray<Quest> All =
    [
        new(
            "Stone for the road",
            "My cart is stuck in a hole. Fetch me three stones from the quarry.",
            12,
            [new(Deed.Fetch, 3, "Dig stone at the quarry.", "That will fill the hole.", VillagePlan.Quarry.Middle)]
        ),
        new(
            "A higher fence",
            "Goblins hop over the fences every night, but they cannot climb two blocks. Raise one for me.",
            15,
            [
                new(
                    Deed.Fence,
                    6,
                    "Go to the marker, and place blocks. They snap onto the fence.",
                    "That will do. Odo will have the rest of this fence raised.",
                    VillagePlan.Fields[1].Porch
                ),
            ]
        ),
        new(
            "The ambush",
            "Goblins lie in wait beyond the fields, and I dare not pass. Take a sword, and drive them off.",
            20,
            [new(Deed.Defend, 3, "Defeat goblins beyond the fields.", "The way is free.", VillagePlan.At(0.5, 24.5))]
        ),
        new(
            "The pilgrim",
            "A grave in the wild has no stone. A pilgrim wants to mark it, and is afraid to go alone.",
            25,
            [
                new(
                    Deed.Escort,
                    0,
                    "Lead the pilgrim to the unmarked grave.",
                    "It is under this grass. Something stirs."
                ),
                new(Deed.Defend, 2, "Defeat the grave robbers.", "The grave is quiet again."),
                new(Deed.Build, 3, "Place blocks to mark the grave.", "The pilgrim thanks you."),
            ]
        ),
        new(
            "The buried chest",
            "I buried my savings when goblins chased me. Dig them up, and mind your back.",
            25,
            [
                new(Deed.Dig, 8, "Dig for the chest.", "Here it is! But the noise has carried."),
                new(Deed.Defend, 4, "Defend the chest.", "The chest is safe."),
            ]
        ),
        new(
            "The watchtower",
            "We need a tower out there, to see the goblins coming. They will not like it.",
            30,
            [
                new(Deed.Fetch, 5, "Dig stone for the tower.", "That will do.", VillagePlan.Quarry.Middle),
                new(Deed.Build, 20, "Build a tower at the light.", "It stands. Here they come!"),
                new(Deed.Defend, 5, "Defend the tower.", "The tower holds."),
            ]
        ),
    ];

    public static int Count => All.Length;

    public static Quest After(int done) => All[done < Count ? done : Count - Repeated + (done % Repeated)];
}
