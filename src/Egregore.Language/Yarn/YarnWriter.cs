using System.Collections.Immutable;
using System.Diagnostics;
using System.Text;

namespace Egregore.Language;

/// <summary>Writes a Yarn file, with four spaces for each level.</summary>
internal static class YarnWriter
{
    private const int UnaryPrecedence = 6;

    public static string Write(YarnFile file)
    {
        var text = new StringBuilder();
        foreach (var node in file.Nodes)
        {
            text.Append($"title: {node.Title}\n");
            foreach (var (name, value) in node.Headers)
                text.Append($"{name}: {value}\n");
            text.Append("---\n");
            Write(text, node.Body, "");
            text.Append("===\n");
        }
        return text.ToString();
    }

    private static void Write(StringBuilder text, ImmutableArray<YarnStatement> body, string indent)
    {
        for (var i = 0; i < body.Length; i++)
        {
            if (body[i] is not YarnFork fork)
            {
                text.Append($"{indent}{Simple(body[i])}\n");
                continue;
            }
            // Otherwise two groups would become one.
            if (fork is not YarnIf && i > 0 && body[i - 1].GetType() == fork.GetType())
                text.Append('\n');
            for (var n = 0; n < fork.Branches.Length; n++)
            {
                var branch = fork.Branches[n];
                var condition = Condition(branch);
                var head = fork switch
                {
                    YarnOptions => $"-> {Text(branch.Text!)}{condition}",
                    YarnLineGroup => $"=> {Line((YarnLine)branch.Body[0], condition)}",
                    _ when n == 0 => condition.Length > 0 ? condition[1..] : "<<if true>>",
                    _ => branch.If is null ? "<<else>>" : $"<<elseif {Expression(branch.If)}>>",
                };
                text.Append($"{indent}{head}\n");
                Write(text, fork is YarnLineGroup ? branch.Body[1..] : branch.Body, indent + "    ");
            }
            if (fork is YarnIf)
                text.Append(indent).Append(fork.Branches[0].IsOnce ? "<<endonce>>\n" : "<<endif>>\n");
        }
    }

    private static string Simple(YarnStatement statement) =>
        statement switch
        {
            YarnLine line => Line(line, ""),
            YarnJump jump => $"<<{(jump.IsDetour ? "detour" : "jump")} {Text(jump.Title)}>>",
            YarnStop => "<<stop>>",
            YarnReturn => "<<return>>",
            YarnDeclare declare => $"<<declare {declare.Variable} = {Expression(declare.Value)}>>",
            YarnSet set => $"<<set {set.Variable} to {Expression(set.Value)}>>",
            YarnEvaluate evaluate => $"<<call {Expression(evaluate.Call)}>>",
            YarnCommand command =>
                $"<<{string.Join(' ', command.Arguments.Prepend(new YarnLiteral(command.Name)).Select(Word))}>>",
            _ => throw new UnreachableException(),
        };

    private static string Condition(YarnBranch branch) =>
        (branch.IsOnce, branch.If) switch
        {
            (false, null) => "",
            (true, null) => " <<once>>",
            (var isOnce, { } condition) => $" <<{(isOnce ? "once " : "")}if {Expression(condition)}>>",
        };

    private static string Line(YarnLine line, string condition)
    {
        var text = Text(line.Speaker ?? line.Text).Replace(": ", "\\: ", StringComparison.Ordinal);
        if (text is ['=', '=', '=', ..])
            text = "\\" + text;
        if (line.Speaker is not null)
            text += $": {Text(line.Text)}";
        return text + condition + string.Concat(line.Tags.Select(tag => " #" + tag));
    }

    private static string Word(YarnExpression word)
    {
        var text = Text(word, "\\{\"");
        return text.Length > 0 && !text.Any(letter => char.IsWhiteSpace(letter) || letter == '>')
            ? text
            : $"\"{text}\"";
    }

    private static string Text(YarnExpression text, string escaped = "\\<>{}#/") =>
        text switch
        {
            YarnLiteral { Value: string plain } => Escape(plain, escaped),
            YarnTemplate template => string.Concat(template.Parts.Select(part => Text(part, escaped))),
            _ => $"{{{Expression(text)}}}",
        };

    private static string Expression(YarnExpression expression, int precedence = 0) =>
        expression switch
        {
            YarnLiteral { Value: string text } => $"\"{Escape(text, "\\\"")}\"",
            YarnLiteral literal => YarnValues.Format(literal.Value),
            YarnVariable variable => variable.Name,
            YarnCall call => $"{call.Name}({string.Join(", ", call.Arguments.Select(one => Expression(one)))})",
            YarnUnary unary => (unary.Operator == "-" ? "-" : "not ") + Expression(unary.Operand, UnaryPrecedence),
            YarnBinary binary when YarnBinary.PrecedenceOf(binary.Operator) is var own => own < precedence
                ? $"({Expression(binary)})"
                : $"{Expression(binary.Left, own)} {binary.Operator} {Expression(binary.Right, own + 1)}",
            _ => throw new ArgumentException("A template cannot be part of an expression.", nameof(expression)),
        };

    private static string Escape(string text, string escaped)
    {
        var written = new StringBuilder();
        foreach (var letter in text)
            (escaped.Contains(letter, StringComparison.Ordinal) ? written.Append('\\') : written).Append(letter);
        return written.ToString();
    }
}
