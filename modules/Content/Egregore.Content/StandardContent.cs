using Egregore.Content.Characters;
using Egregore.Content.Dialogs;
using Egregore.Content.Items;
using Egregore.Content.Maps;
using Egregore.Content.Quests;

namespace Egregore.Content;

/// <summary>The kinds that come with the module. A game that lists no kind has <see cref="All"/>.</summary>
public static class StandardContent
{
    /// <summary>People with a class, attributes, traits and a backstory.</summary>
    public static Content<Character> Characters { get; } =
        new()
        {
            Type = AssetDataType.Character,
            Wrap = AssetData.Character,
            Refine = Refine,
            Validate = CharacterRules.Check,
            Follow = CharacterGenerator.Generate,
        };

    /// <summary>Weapons, armour and potions, with stats within a budget.</summary>
    public static Content<Item> Items { get; } =
        new()
        {
            Type = AssetDataType.Item,
            Wrap = AssetData.Item,
            Refine = Refine,
            Validate = ItemRules.Check,
            Follow = ItemGenerator.Generate,
        };

    /// <summary>Branching quests in which no player can get stuck.</summary>
    public static Content<Quest> Quests { get; } =
        new()
        {
            Type = AssetDataType.Quest,
            Wrap = AssetData.Quest,
            Refine = Refine,
            Validate = QuestRules.Check,
            Follow = QuestGenerator.Generate,
        };

    /// <summary>Dungeons and landscapes with an entry and an exit.</summary>
    public static Content<MapLayout> Maps { get; } =
        new()
        {
            Kind = "map",
            Type = AssetDataType.Map,
            Wrap = layout => AssetData.Map(layout.ToMap()),
            Unwrap = data => MapLayout.Of((Map)data.Value),
            Validate = (layout, check) => MapRules.Check(layout.ToMap(), check),
            Follow = recipe => MapLayout.Of(MapGenerator.Generate(recipe)),
        };

    /// <summary>Conversations in Yarn that always end.</summary>
    public static Content<Dialog> Dialogs { get; } =
        new()
        {
            Type = AssetDataType.Dialog,
            Wrap = AssetData.Dialog,
            Refine = Refine,
            Validate = (dialog, check) => check.Report(DialogRules.Check(dialog, check.Options), nameof(Dialog.Yarn)),
            Follow = DialogGenerator.Generate,
        };

    /// <summary>Generators and validators that players write, share and install in their studios.</summary>
    public static Content<ContentMod> Mods { get; } = new() { Kind = "mod", Validate = ContentMod.Check };

    /// <summary>All six.</summary>
    public static IReadOnlyList<ContentKind> All { get; } = [Characters, Items, Quests, Maps, Dialogs, Mods];

    private static FieldForm Refine(FieldForm field) =>
        field.Name switch
        {
            "backstory" or "lore" or "summary" => field with { Max = ContentTexts.StoryLengthMax },
            "text" => field with { Max = ContentTexts.LineLengthMax },
            "choice" => field with { Min = 0 },
            "yarn" => field with { Max = DialogRules.YarnLengthMax, Editor = "yarn" },
            "person" => field with { Editor = "people" },
            "place" => field with { Editor = "places" },
            "item" or "needs" => field with { Editor = "items" },
            "step" => field with { Editor = "steps" },
            "attributes" => Bounded(field, CharacterLimits.AttributeMin, CharacterLimits.AttributeMax(Recipe.LevelMax)),
            "stats" => Bounded(field, 0, ItemLimits.Budget((int)Rarity.Legendary, Recipe.LevelMax)),
            _ => field,
        };

    private static FieldForm Bounded(FieldForm record, int min, int max) =>
        record with
        {
            Fields = [.. record.Fields.Select(field => field with { Min = min, Max = max })],
        };
}
