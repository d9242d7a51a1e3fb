namespace Egregore.Sandbox.Wasm;

/// <summary>
/// The stack effect of each instruction, as one letter per opcode and sixteen per line. Operands and results:
/// <c>c</c> 0 to 1, <c>u</c> 1 to 1, <c>b</c> 2 to 1, <c>t</c> 3 to 1, <c>m</c> 3 to 0, <c>d</c> 0 to 0. With memory:
/// <c>l</c> 1 to 1, <c>r</c> 2 to 1, <c>s</c> 2 to 0. A dot is an unused opcode, or an effect that depends on context.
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

    private const string PrefixFC = "uuuuuuuumdmmmdm." + "c...............";

    private const string PrefixFD =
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

    /// <summary>Whether the instruction has a fixed stack effect.</summary>
    public static bool Has(OpCode op) => Letter(op) != '.';

    /// <summary>Whether it has an alignment and an offset.</summary>
    public static bool AccessesMemory(OpCode op) => Letter(op) is 'l' or 'r' or 's';

    /// <summary>The number of values that it pops.</summary>
    public static int Operands(OpCode op) =>
        Letter(op) switch
        {
            'u' or 'l' => 1,
            'b' or 'r' or 's' => 2,
            't' or 'm' => 3,
            _ => 0,
        };

    /// <summary>Whether it pushes a value.</summary>
    public static bool HasResult(OpCode op) => Letter(op) is 'c' or 'u' or 'b' or 't' or 'l' or 'r';

    private static char Letter(OpCode op) =>
        ((int)op >> 8) switch
        {
            0 => OneByte[(int)op],
            0xFC => PrefixFC[(int)op & 0xFF],
            _ => PrefixFD[(int)op & 0xFF],
        };
}
