using Egregore;
using Egregore.Content;

/// <summary>Maps and weapons that players make in the studio, and that a room's creator picks.</summary>
public sealed partial class Workshop : GameSystem
{
    /// <summary>The asset kind <c>battle-map</c>.</summary>
    public static readonly Content<BattleMap> Maps = new()
    {
        Validate = MapDesign.Check,
        Generate = MapDesign.Generate,
        PlayUrl = "./?map={id}",
    };

    /// <summary>The asset kind <c>weapon</c>.</summary>
    public static readonly Content<Weapon> Weapons = new()
    {
        Validate = WeaponDesign.Check,
        Generate = WeaponDesign.Generate,
        Preview = WeaponDesign.Draw,
        PlayUrl = "./?weapon={id}",
    };

    private static readonly Loadout Standard = LoadoutOf(map: null, weapon: null);

    /// <summary>A level. A new draft starts as the standard arena.</summary>
    public sealed record BattleMap(
        string Name,
        [Tiles(
            MapDesign.Columns,
            MapDesign.Lines,
            ". #dde3ea Floor",
            "# #3b4759 Wall",
            "+ #c9a227 Door",
            "b #3b82f6 Blue spawn",
            "r #ef4444 Red spawn",
            "m #a855f7 Monster",
            "c #92602a Crate",
            "h #22c55e Health",
            "* #f97316 Rockets",
            "s #22d3ee Speed"
        )]
            string Tiles = Battlefield.StandardTiles
    );

    /// <summary>Everybody's rifle. The defaults are the standard one, and the range is in tiles.</summary>
    public sealed record Weapon(
        string Name,
        [Between(WeaponDesign.DamageMin, WeaponDesign.DamageMax)] int Damage = 20,
        [Between(WeaponDesign.RangeMin, WeaponDesign.RangeMax)] int Range = 10,
        [Between(WeaponDesign.ReloadMsMin, WeaponDesign.ReloadMsMax)] int ReloadMs = 220
    );

    /// <summary>The room's copy of the picked assets, in row 0. Empty tiles mean the standard arena.</summary>
    [Table]
    public partial record Loadout([Key] int Id, string Tiles, int Damage, int Range, int ReloadMs);

    /// <summary>The room's creator, and the names of the picked assets, in row 0.</summary>
    [Table(Private = true)]
    public partial record Sign([Key] int Id, PeerId Host, string Picks);

    public static Loadout Picked => Loadouts.Find(0) ?? Standard;

    public static bool IsStandard => Picked == Standard;

    /// <summary>The tiles of the room's own map, or null.</summary>
    public static string? PickedTiles => TilesOf(Picked);

    public static string? TilesInStep(in StepContext step) => TilesOf(step.Table<Loadout, int>().Find(0));

    /// <summary>Copies assets into a new room. An empty id picks the standard one.</summary>
    public static void Equip(ReducerContext ctx, string mapId, string weaponId)
    {
        var map = Load<BattleMap>(ctx, mapId);
        var weapon = Load<Weapon>(ctx, weaponId);
        Loadouts.Put(LoadoutOf(map, weapon));

        string?[] names = [map?.Name, weapon?.Name];
        Signs.Put(new Sign(Id: 0, ctx.Sender, string.Join(", ", names.OfType<string>())));
    }

    private static Loadout LoadoutOf(BattleMap? map, Weapon? weapon)
    {
        weapon ??= new Weapon("Rifle");
        return new Loadout(Id: 0, map?.Tiles ?? "", weapon.Damage, weapon.Range, weapon.ReloadMs);
    }

    private static string? TilesOf(Loadout? loadout) => loadout is { Tiles: not "" } ? loadout.Tiles : null;

    private static T? Load<T>(ReducerContext ctx, string id)
        where T : class
    {
        if (id is "")
            return null;
        ctx.CountPlay(id);
        return ctx.FindAsset<T>(id) ?? throw ctx.Reject("The server does not have that map or weapon.");
    }
}
