namespace Egregore.Content.Characters;

/// <summary>The bounds of a character's attributes and traits.</summary>
internal static class CharacterLimits
{
    public const int AttributeMin = 1;
    public const int TraitsMax = 3;

    /// <summary>The highest sum of all attributes.</summary>
    public static int Budget(int level) => 24 + (2 * level);

    public static int AttributeMax(int level) => 8 + (level / 2);

    /// <summary>Returns the same number for a trait and its opposite.</summary>
    public static int PairOf(Trait trait) => (int)trait / 2;
}
