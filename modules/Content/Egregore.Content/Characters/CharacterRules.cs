using Egregore.Content.Words;

namespace Egregore.Content.Characters;

/// <summary>Validates characters.</summary>
internal static class CharacterRules
{
    public const int AttributeMin = 1;
    public const int TraitsMax = 3;

    /// <summary>The highest sum of all attributes.</summary>
    public static int Budget(int level) => 24 + (2 * level);

    public static int AttributeMax(int level) => 8 + (level / 2);

    /// <summary>Returns the same number for a trait and its opposite.</summary>
    public static int PairOf(Trait trait) => (int)trait / 2;

    public static void Check(Character character, ContentCheck check)
    {
        var (attributes, traits, max) = (new byte[Attributes.SizeBytes], character.Traits, AttributeMax(check.Level));
        character.Attributes.Write(attributes);
        check.Require((int)character.Class < Names.Classes.Length, "The character's class is unknown.");
        check.Require(
            attributes.All(value => value >= AttributeMin && value <= max),
            $"At level {check.Level}, each attribute must be {AttributeMin} to {max}.",
            nameof(Character.Attributes)
        );
        check.Budget("Attributes", attributes.Sum(value => value), Budget(check.Level));
        check.Require(
            traits.Length is > 0 and <= TraitsMax
                && traits.All(trait => (int)trait < Names.Traits.Length)
                && traits.DistinctBy(PairOf).Count() == traits.Length,
            $"A character must have 1 to {TraitsMax} different traits, and no opposite ones.",
            nameof(Character.Traits)
        );
    }
}
