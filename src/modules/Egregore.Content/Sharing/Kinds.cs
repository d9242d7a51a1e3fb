using System.Collections.Immutable;

namespace Egregore.Content.Sharing;

/// <summary>
/// Kinds of things, one bit each. Players who care for some kinds only are a network of their own for these: they vote
/// on them, compare and keep them, and have nothing to do with the rest.
/// </summary>
internal static class Kinds
{
    public const byte All = (1 << Count) - 1;

    /// <summary>How many there are. A game's own kinds share the last bit.</summary>
    public const int Count = 6;

    public static byte Of(ThingType kind) => (byte)(1 << ((int)kind - 1));

    public static byte Of(ImmutableArray<ThingType> kinds) =>
        Read((byte)kinds.Aggregate(0, (all, kind) => all | Of(kind)));

    /// <summary>As messages have them: 0 stands for all.</summary>
    public static byte Read(byte sent) => (sent & All) == 0 ? All : (byte)(sent & All);

    public static byte Write(byte kinds) => kinds == All ? (byte)0 : kinds;
}
