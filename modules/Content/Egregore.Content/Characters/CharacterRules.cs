using Egregore.Content.Words;

namespace Egregore.Content.Characters;

/// <summary>Validates characters.</summary>
internal static class CharacterRules
{
    public static void Check(Character character, ContentCheck check)
    {
        var traits = character.Traits;
        var max = CharacterLimits.AttributeMax(check.Level);
        var attributes = new byte[Attributes.SizeBytes];
        character.Attributes.Write(attributes);
        check.Require((int)character.Class < Names.Classes.Length, "The character's class is unknown.");
        check.Require(
            attributes.All(value => value >= CharacterLimits.AttributeMin && value <= max),
            $"At level {check.Level}, each attribute must be {CharacterLimits.AttributeMin} to {max}.",
            nameof(Character.Attributes)
        );
        check.Budget("Attributes", attributes.Sum(value => value), CharacterLimits.Budget(check.Level));
        check.Require(
            traits.Length is > 0 and <= CharacterLimits.TraitsMax
                && traits.All(trait => (int)trait < Names.Traits.Length)
                && traits.DistinctBy(CharacterLimits.PairOf).Count() == traits.Length,
            $"A character must have 1 to {CharacterLimits.TraitsMax} different traits, and no opposite ones.",
            nameof(Character.Traits)
        );
    }
}
