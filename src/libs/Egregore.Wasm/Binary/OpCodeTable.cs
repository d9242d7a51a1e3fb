namespace Egregore.Wasm.Binary;

/// <summary>
/// What each instruction takes from the stack and leaves there, where that does not depend on its place: a letter each,
/// sixteen a line. <c>c</c> leaves one value, <c>u</c>, <c>b</c> and <c>t</c> make one of one, two and three, <c>m</c>
/// takes three, <c>d</c> neither; of those that access memory with an offset, <c>l</c> makes one of one, <c>r</c> one
/// of two, and <c>s</c> takes two. A dot is an instruction typed by its context, or none.
/// </summary>
internal static class OpCodeTable
{
    private const string OneByte =
        "................"
        + "................"
        + "........llllllll"
        + "llllllsssssssssc"
        + "uccccubbbbbbbbbb"
        + "ubbbbbbbbbbbbbbb"
        + "bbbbbbbuuubbbbbb"
        + "bbbbbbbbbuuubbbb"
        + "bbbbbbbbbbbuuuuu"
        + "uubbbbbbbuuuuuuu"
        + "bbbbbbbuuuuuuuuu"
        + "uuuuuuuuuuuuuuuu"
        + "uuuuu..........."
        + "................"
        + "................"
        + "................";

    private const string BehindFC = "uuuuuuuumdmmmdm." + "c...............";

    private const string BehindFD =
        "lllllllllllscbbu"
        + "uuuuuuubuubububu"
        + "bubbbbbbbbbbbbbb"
        + "bbbbbbbbbbbbbbbb"
        + "bbbbbbbbbbbbbubb"
        + "bbturrrrsssslluu"
        + "uuuuubbuuuubbbbb"
        + "bbbbuubbbbubuuuu"
        + "uubuubbuuuubbbbb"
        + "bbbbubbbbb.bbbbb"
        + "uu.uu..uuuubbbb."
        + ".b...bbbbbb.bbbb"
        + "uu.uu..uuuubbbb."
        + ".b...bbbbbbbbbbb"
        + "uu.ubbbbbbbbuu.u"
        + "bbbbbbbbuuuuuuuu";

    /// <summary>Whether the instruction has a row here.</summary>
    public static bool Has(OpCode op) => Letter(op) != '.';

    /// <summary>Whether it has an alignment and an offset.</summary>
    public static bool AccessesMemory(OpCode op) => Letter(op) is 'l' or 'r' or 's';

    /// <summary>Values that it takes.</summary>
    public static int Operands(OpCode op) =>
        Letter(op) switch
        {
            'u' or 'l' => 1,
            'b' or 'r' or 's' => 2,
            't' or 'm' => 3,
            _ => 0,
        };

    /// <summary>Whether it leaves a value.</summary>
    public static bool HasResult(OpCode op) => Letter(op) is 'c' or 'u' or 'b' or 't' or 'l' or 'r';

    private static char Letter(OpCode op) =>
        ((int)op >> 8) switch
        {
            0 => OneByte[(int)op],
            0xFC => BehindFC[(int)op & 0xFF],
            _ => BehindFD[(int)op & 0xFF],
        };
}
