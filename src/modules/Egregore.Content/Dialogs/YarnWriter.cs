using System.Collections.Immutable;
using System.Text;

namespace Egregore.Content.Dialogs;

/// <summary>Writes a Yarn file, four spaces for each level.</summary>
internal static class YarnWriter
{
    public static readonly string[] Comparisons = ["==", "!=", "<", "<=", ">", ">="];

    public static string Write(YarnFile file)
    {
        var text = new StringBuilder();
        foreach (var node in file.Nodes)
        {
            text.Append("title: ").Append(node.Title).Append("\n---\n");
            Write(text, node.Body, 0);
            text.Append("===\n");
        }
        return text.ToString();
    }

    private static void Write(StringBuilder text, ImmutableArray<YarnStatement> body, int depth)
    {
        foreach (var statement in body)
        {
            switch (statement)
            {
                case YarnLine line:
                    Escape(Indent(text, depth), line.Text).Append('\n');
                    break;
                case YarnJump jump:
                    Command(text, depth, $"jump {jump.Title}");
                    break;
                case YarnStop:
                    Command(text, depth, "stop");
                    break;
                case YarnDeclare declare:
                    Command(text, depth, $"declare {declare.Variable} = {declare.Value}");
                    break;
                case YarnSet set:
                    Command(text, depth, $"set {set.Variable} to {set.Value}");
                    break;
                case YarnOptions options:
                    Write(text, options, depth);
                    break;
                case YarnIf choice:
                    Write(text, choice, depth);
                    break;
            }
        }
    }

    private static void Write(StringBuilder text, YarnOptions options, int depth)
    {
        foreach (var option in options.Options)
        {
            Escape(Indent(text, depth).Append("-> "), option.Text);
            if (option.If is { } condition)
                text.Append(" <<if ").Append(Condition(condition)).Append(">>");
            text.Append('\n');
            Write(text, option.Body, depth + 1);
        }
    }

    private static void Write(StringBuilder text, YarnIf choice, int depth)
    {
        var word = "if ";
        foreach (var branch in choice.Branches)
        {
            Command(text, depth, branch.If is { } condition ? word + Condition(condition) : "else");
            Write(text, branch.Body, depth + 1);
            word = "elseif ";
        }
        Command(text, depth, "endif");
    }

    private static string Condition(YarnCondition condition) =>
        condition switch
        {
            { Value: { IsNumber: false, Number: 1 }, Comparison: YarnComparison.Is } => condition.Variable,
            { Value: { IsNumber: false, Number: 0 }, Comparison: YarnComparison.Is } => $"not {condition.Variable}",
            _ => $"{condition.Variable} {Comparisons[(int)condition.Comparison]} {condition.Value}",
        };

    private static void Command(StringBuilder text, int depth, string command) =>
        Indent(text, depth).Append("<<").Append(command).Append(">>\n");

    private static StringBuilder Indent(StringBuilder text, int depth) => text.Append(' ', 4 * depth);

    private static StringBuilder Escape(StringBuilder text, string line)
    {
        foreach (var letter in line)
        {
            if (letter is '\\' or '<' or '>' or '{' or '}' or '#' or '/')
                text.Append('\\');
            text.Append(letter);
        }
        return text;
    }
}
