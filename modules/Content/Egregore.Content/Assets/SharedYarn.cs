using Egregore.Language;

namespace Egregore.Content;

/// <summary>Reads a shared dialog, which has no headers or hashtags: the language filter would not see them.</summary>
internal static class SharedYarn
{
    private const int NameLengthMax = 40;

    /// <summary>Like <see cref="YarnFile.Parse"/>, but it also refuses what a shared dialog may not use.</summary>
    public static string? Parse(string text, out YarnFile file)
    {
        if (YarnFile.Parse(text, out file) is { } error)
            return error;
        if (file.Nodes.Any(node => !node.Headers.IsEmpty || !IsName(node.Title)))
            return $"A node's only header must be its title, of up to {NameLengthMax} letters from A to Z.";
        foreach (var statement in file.Nodes.SelectMany(StatementsOf))
        {
            var problem =
                statement is YarnLine { Tags: not [] } ? "has a hashtag"
                : Flatten(ExpressionsOf(statement))
                    .OfType<YarnVariable>()
                    .Select(read => read.Name)
                    .Append(VariableOf(statement))
                    .Any(variable => variable is not null && !IsName(variable[1..]))
                    ? $"has an invalid variable name; use up to {NameLengthMax} letters from A to Z"
                : null;
            if (problem is not null)
                return $"Line {statement.LineNumber} of the Yarn file {problem}.";
        }
        return null;
    }

    public static IEnumerable<YarnStatement> StatementsOf(YarnNode node) => node.Bodies().SelectMany(body => body);

    /// <summary>The variable that a statement declares or sets, or null.</summary>
    public static string? VariableOf(YarnStatement statement) =>
        (statement as YarnDeclare)?.Variable ?? (statement as YarnSet)?.Variable;

    /// <summary>A text, with an ellipsis for each of its expressions.</summary>
    public static string TextOf(YarnExpression? text) =>
        text switch
        {
            YarnLiteral(string constant) => constant,
            YarnTemplate template => string.Concat(template.Parts.Select(TextOf)),
            _ => "…",
        };

    public static string TextOf(YarnLine line) =>
        line.Speaker is null ? TextOf(line.Text) : $"{TextOf(line.Speaker)}: {TextOf(line.Text)}";

    /// <summary>All parts of a node's expressions, without the constant text of lines, options and jumps.</summary>
    public static List<YarnExpression> ExpressionsOf(YarnNode node) =>
        Flatten(StatementsOf(node).SelectMany(ExpressionsOf));

    private static List<YarnExpression> Flatten(IEnumerable<YarnExpression?> expressions)
    {
        var all = expressions.OfType<YarnExpression>().ToList();
        for (var i = 0; i < all.Count; i++)
        {
            all.AddRange(
                all[i] switch
                {
                    YarnTemplate template => template.Parts,
                    YarnCall call => call.Arguments,
                    YarnUnary unary => [unary.Operand],
                    YarnBinary binary => [binary.Left, binary.Right],
                    _ => [],
                }
            );
        }
        return all;
    }

    private static IEnumerable<YarnExpression?> ExpressionsOf(YarnStatement statement) =>
        statement switch
        {
            YarnLine line => Embedded(line.Speaker).Concat(Embedded(line.Text)),
            YarnFork fork => fork.Branches.SelectMany(branch => Embedded(branch.Text).Append(branch.If)),
            YarnJump jump => Embedded(jump.Title),
            YarnDeclare declare => [declare.Value],
            YarnSet set => [set.Value],
            YarnCommand command => command.Arguments,
            YarnEvaluate evaluate => [evaluate.Call],
            _ => [],
        };

    private static IEnumerable<YarnExpression?> Embedded(YarnExpression? text) =>
        text switch
        {
            null or YarnLiteral(string) => [],
            YarnTemplate template => template.Parts.SelectMany(Embedded),
            _ => [text],
        };

    private static bool IsName(string name) => name.Length <= NameLengthMax && name.All(char.IsAscii);
}
