using Egregore.Content.Words;

namespace Egregore.Content.Characters;

/// <summary>What a character may be.</summary>
internal static class CharacterRules
{
    public const int AttributeMin = 1;
    public const int TraitsMax = 3;

    /// <summary>All attributes together.</summary>
    public static int Budget(int level) => 24 + (2 * level);

    /// <summary>The highest attribute.</summary>
    public static int AttributeMax(int level) => 8 + (level / 2);

    public static void Check(Character character, ContentCheck check)
    {
        var (attributes, kind) = (new byte[Attributes.SizeBytes], (int)character.Class);
        character.Attributes.Write(attributes);
        check.Require(
            kind < Names.Classes.Length,
            $"The character's class is {kind}; the last one is {Names.Classes.Length - 1}."
        );
        check.Budgets.Add(("Attributes", attributes.Sum(value => value), Budget(check.Level)));
        check.Report(CheckAttributes(attributes, check.Level), nameof(Character.Attributes));
        check.Report(CheckTraits(character), nameof(Character.Traits));
    }

    private static string? CheckAttributes(byte[] attributes, int level)
    {
        var sum = 0;
        for (var i = 0; i < attributes.Length; i++)
        {
            var most = AttributeMax(level);
            if (attributes[i] < AttributeMin || attributes[i] > most)
            {
                return $"The character's {Names.Attributes[i]} is {attributes[i]}; at level {level} it may be "
                    + $"{AttributeMin} to {most}.";
            }

            sum += attributes[i];
        }
        if (sum > Budget(level))
            return $"The character's attributes add up to {sum}; at level {level} they may add up to {Budget(level)}.";
        return null;
    }

    private static string? CheckTraits(Character character)
    {
        var traits = character.Traits;
        if (traits.Length is 0 or > TraitsMax)
            return $"The character has {traits.Length} traits; it may have 1 to {TraitsMax}.";
        for (var i = 0; i < traits.Length; i++)
        {
            if ((int)traits[i] >= Names.Traits.Length)
                return $"The character's trait is {(int)traits[i]}; the last one is {Names.Traits.Length - 1}.";
            for (var j = 0; j < i; j++)
            {
                if (traits[i] == traits[j])
                    return $"The character is {Names.Traits[(int)traits[i]]} twice; once is enough.";
                if (AreOpposite(traits[i], traits[j]))
                {
                    return $"The character is {Names.Traits[(int)traits[j]]} and {Names.Traits[(int)traits[i]]}; "
                        + "nobody can be both.";
                }
            }
        }
        return null;
    }

    /// <summary>Whether nobody can have both traits.</summary>
    public static bool AreOpposite(Trait one, Trait other) => ((int)one ^ 1) == (int)other;
}
