using Egregore.Language;

namespace Egregore.Content.Dialogs;

/// <summary>
/// The part of Yarn that a shared dialog may use. It runs no command, has only constant texts, and has few enough
/// states that <see cref="DialogPlayer"/> can try them all.
/// </summary>
internal static class SharedYarn
{
    private const int NumberMax = 99;
    private const int NameLengthMax = 40;

    /// <summary>Like <see cref="YarnFile.Parse"/>, but it also refuses what a shared dialog may not use.</summary>
    public static string? Parse(string text, out YarnFile file)
    {
        if (YarnFile.Parse(text, out file) is { } error)
            return error;
        foreach (var node in file.Nodes)
        {
            if (!node.Headers.IsEmpty || !IsName(node.Title))
                return $"A node may have no header but its title, of up to {NameLengthMax} letters from A to Z.";
            foreach (var statement in node.Bodies().SelectMany(body => body))
            {
                if (Complain(statement) is { } complaint)
                    return $"Line {statement.LineNumber} of the Yarn file {complaint}.";
            }
        }
        return null;
    }

    public static string TextOf(YarnExpression? constant) => (string)((YarnLiteral)constant!).Value;

    public static string TextOf(YarnLine line) =>
        line.Speaker is null ? TextOf(line.Text) : $"{TextOf(line.Speaker)}: {TextOf(line.Text)}";

    /// <summary>A condition as a comparison of a variable with a constant; null if it is anything else.</summary>
    public static (string Variable, string Operator, YarnLiteral Value)? AsComparison(YarnExpression condition) =>
        condition switch
        {
            YarnVariable variable => (variable.Name, "==", new(true)),
            YarnUnary { Operator: "not", Operand: YarnVariable variable } => (variable.Name, "==", new(false)),
            YarnBinary("==" or "!=", YarnVariable variable, YarnLiteral value) binary => (
                variable.Name,
                binary.Operator,
                value
            ),
            YarnBinary("<" or "<=" or ">" or ">=", YarnVariable variable, YarnLiteral(double) value) binary => (
                variable.Name,
                binary.Operator,
                value
            ),
            _ => null,
        };

    private static string? Complain(YarnStatement statement) =>
        statement switch
        {
            YarnLine { Text: YarnLiteral, Speaker: null or YarnLiteral, Tags: [] } => null,
            YarnLine => "has an expression or a hashtag in a text",
            YarnStop or YarnJump { Title: YarnLiteral, IsDetour: false } => null,
            YarnDeclare declare => Complain(declare.Variable, declare.Value),
            YarnSet set => Complain(set.Variable, set.Value),
            YarnIf or YarnOptions => ((YarnFork)statement)
                .Branches.Select(Complain)
                .FirstOrDefault(complaint => complaint is not null),
            _ => "is a command that dialogs do not know",
        };

    private static string? Complain(YarnBranch branch) =>
        branch is not { IsOnce: false, Text: null or YarnLiteral } ? "has <<once>>, or an expression in an option"
        : branch.If is null ? null
        : AsComparison(branch.If) is { } comparison ? Complain(comparison.Variable, comparison.Value)
        : "has a condition that is no comparison of a variable with a value";

    private static string? Complain(string variable, YarnExpression value) =>
        !IsName(variable[1..]) ? $"names a variable that is not up to {NameLengthMax} letters from A to Z"
        : value is YarnLiteral(bool) || (value is YarnLiteral(double and >= 0 and <= NumberMax and var n) && n % 1 == 0)
            ? null
        : $"has a value that is not true, false or 0 to {NumberMax}";

    private static bool IsName(string name) => name.Length <= NameLengthMax && name.All(char.IsAscii);
}
