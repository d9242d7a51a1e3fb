using System.Collections.Immutable;

namespace Egregore.Content.Dialogs;

/// <summary>
/// A file of Yarn Spinner 2, as far as dialogs need it: lines, options, jumps, and variables that are true, false or a
/// whole number. Comments, hashtags and headers other than the title are read and dropped.
/// </summary>
/// <param name="Nodes">The first is where the dialog begins.</param>
public sealed record YarnFile(ImmutableArray<YarnNode> Nodes)
{
    /// <summary>Reads a file.</summary>
    /// <param name="text">Anything; nothing is trusted.</param>
    /// <param name="file">What could be read.</param>
    /// <returns>Null if all is right, else one sentence that names the line.</returns>
    public static string? Parse(string text, out YarnFile file)
    {
        ArgumentNullException.ThrowIfNull(text);
        var parser = new YarnParser(text);
        file = parser.ReadFile();
        return parser.Wrong;
    }

    /// <summary>Writes the file. <see cref="Parse"/> reads the same nodes from it.</summary>
    public string Write() => YarnWriter.Write(this);
}

/// <summary>A part of a dialog that can be jumped to.</summary>
/// <param name="Title">Letters, digits and underscores.</param>
/// <param name="Body">What happens, in order. The dialog ends where the body does.</param>
public sealed record YarnNode(string Title, ImmutableArray<YarnStatement> Body);

/// <summary>Something that happens in a dialog.</summary>
public abstract record YarnStatement;

/// <summary>Somebody speaks, as in <c>Mira: Good evening.</c></summary>
public sealed record YarnLine(string Text) : YarnStatement;

/// <summary>The player chooses.</summary>
public sealed record YarnOptions(ImmutableArray<YarnOption> Options) : YarnStatement;

/// <summary>What the player can choose, and what follows.</summary>
/// <param name="Text">What the player says.</param>
/// <param name="If">When it can be chosen; null: always.</param>
/// <param name="Body">What happens then, before the dialog goes on behind the options.</param>
public sealed record YarnOption(string Text, YarnCondition? If, ImmutableArray<YarnStatement> Body);

/// <summary>The dialog goes on in another node.</summary>
public sealed record YarnJump(string Title) : YarnStatement;

/// <summary>The dialog ends.</summary>
public sealed record YarnStop : YarnStatement;

/// <summary>Declares a variable with the value that it begins with.</summary>
public sealed record YarnDeclare(string Variable, YarnValue Value) : YarnStatement;

/// <summary>Gives a variable another value.</summary>
public sealed record YarnSet(string Variable, YarnValue Value) : YarnStatement;

/// <summary>Only the first branch whose condition holds happens.</summary>
public sealed record YarnIf(ImmutableArray<YarnBranch> Branches) : YarnStatement;

/// <summary>One branch of an <see cref="YarnIf"/>.</summary>
/// <param name="If">Null in the last branch: everything else.</param>
/// <param name="Body">What happens then.</param>
public sealed record YarnBranch(YarnCondition? If, ImmutableArray<YarnStatement> Body);

/// <summary>Compares a variable, whose name begins with <c>$</c>.</summary>
public sealed record YarnCondition(string Variable, YarnComparison Comparison, YarnValue Value)
{
    /// <summary>Whether it holds for a value of the variable.</summary>
    public bool Holds(int value) =>
        Comparison switch
        {
            YarnComparison.Is => value == Value.Number,
            YarnComparison.IsNot => value != Value.Number,
            YarnComparison.Below => value < Value.Number,
            YarnComparison.AtMost => value <= Value.Number,
            YarnComparison.Above => value > Value.Number,
            _ => value >= Value.Number,
        };
}

/// <summary>How a variable is compared.</summary>
public enum YarnComparison
{
    /// <summary><c>==</c></summary>
    Is,

    /// <summary><c>!=</c></summary>
    IsNot,

    /// <summary><c>&lt;</c></summary>
    Below,

    /// <summary><c>&lt;=</c></summary>
    AtMost,

    /// <summary><c>&gt;</c></summary>
    Above,

    /// <summary><c>&gt;=</c></summary>
    AtLeast,
}

/// <summary>True or false, or a whole number.</summary>
/// <param name="IsNumber">Whether it is a number.</param>
/// <param name="Number">The number; 1 for true and 0 for false.</param>
public readonly record struct YarnValue(bool IsNumber, int Number)
{
    /// <summary>The highest number.</summary>
    public const int NumberMax = 99;

    /// <summary>True or false.</summary>
    public static YarnValue Of(bool value) => new(false, value ? 1 : 0);

    /// <inheritdoc/>
    public override string ToString() =>
        IsNumber ? $"{Number}"
        : Number == 0 ? "false"
        : "true";
}
