using Egregore;
using Egregore.Npcs;
using Egregore.Voice;

/// <summary>
/// A small online role-playing game. Heroes leave their village to fight through a valley, and then meet in a cave to
/// bring down the Rotking together. The cave is a zone of its own, so another machine can run it.
/// </summary>
public sealed partial class Orchard : Game
{
    /// <summary>How far a player sees, in tiles.</summary>
    public const int SightUnits = 24;

    /// <summary>The page reads it as <c>world.data.tuning</c>.</summary>
    [Data("balance.json")]
    public static partial BalanceData Tuning { get; }

    /// <summary>The border lies at y = 256, in the rock between the valley and the cave.</summary>
    public override int ZoneCells => 32;

    public override int SightRange => SightUnits;

    public override IReadOnlyList<Module> Modules =>
        [new NpcsModule([.. Tuning.Monsters.Select(species => new Monster(species))]), new VoiceModule { Range = 16 }];

    protected override IMotion Motion => new ClickToMove(new TopDown { Speed = 6, Map = Valley.Map });

    protected override IReadOnlyList<Area> Areas => Travel.Doors;

    // Hooks run in this order, and OnLeave in reverse.
    protected override IReadOnlyList<GameSystem> Systems =>
        [new Combat(), new Adventuring(), new Skills(), new Wildlife(), new BossFight(), new Gathering(), new Travel()];

    /// <summary>Each zone fills its own part of the map, and keeps it alive.</summary>
    [Reducer(EveryMs = 1_000)]
    private void Grow(ReducerContext ctx)
    {
        if (Travel.Lines.Count == 0)
        {
            Travel.PublishMap();
            Gathering.PlantTrees();
            Wildlife.DigLairs();
        }

        Gathering.Ripen(ctx);
        Gathering.ExpirePurses(ctx);
        Wildlife.Respawn(ctx);
    }
}
