using System.Collections.Immutable;

namespace Egregore.Language;

/// <content>The checks of names and types.</content>
public sealed partial class YarnProgram
{
    private static readonly Type Flag = typeof(bool);
    private static readonly Type Number = typeof(double);
    private static readonly Type Text = typeof(string);

    private readonly Dictionary<string, object> _initial = new(StringComparer.Ordinal);

    // The node that is being checked.
    private Node _node = null!;
    private int _lineNumber;

    internal object InitialValueOf(string variable) => _initial[variable];

    private void Check()
    {
        foreach (var step in _steps)
        {
            if (step.Statement is YarnDeclare declare && !_initial.TryAdd(declare.Variable, declare.Value.Value))
                throw step.Node.Error(declare.LineNumber, $"{declare.Variable} is declared twice");
        }
        for (var known = -1; known < _initial.Count; )
        {
            known = _initial.Count;
            foreach (var set in _steps.Select(step => step.Statement).OfType<YarnSet>())
            {
                if (InferType(set.Value) is { } type)
                {
                    _initial.TryAdd(
                        set.Variable,
                        type == Flag ? false
                            : type == Number ? 0.0
                            : ""
                    );
                }
            }
        }
        foreach (var step in _steps)
        {
            (_node, _lineNumber) = (step.Node, step.Statement.LineNumber);
            Check(step.Statement);
        }
    }

    /// <summary>The type of a valid expression; null if it depends on a variable of unknown type.</summary>
    private Type? InferType(YarnExpression expression) =>
        expression switch
        {
            YarnLiteral literal => literal.Value.GetType(),
            YarnVariable variable => _initial.GetValueOrDefault(variable.Name)?.GetType(),
            YarnCall call => SignatureOf(call.Name) is { } signature ? YarnValues.TypeFor(signature.Result) : null,
            YarnUnary unary => unary.Operator == "-" ? Number : Flag,
            YarnBinary { Operator: "+" } sum => InferType(sum.Left) ?? InferType(sum.Right),
            YarnBinary binary => binary.Operator is "-" or "*" or "/" or "%" ? Number : Flag,
            _ => Text,
        };

    private void Check(YarnStatement statement)
    {
        switch (statement)
        {
            case YarnLine line:
                Check(line.Speaker);
                Check(line.Text);
                break;
            case YarnSet set:
                Check(set.Value);
                Expect(Check(new YarnVariable(set.Variable)), set.Value, set.Variable);
                break;
            case YarnJump jump:
                Check(jump.Title);
                _ = FindNode(jump.Title);
                break;
            case YarnEvaluate evaluate:
                Check(evaluate.Call);
                break;
            case YarnCommand command:
                CheckCall(command.Name, command.Arguments, isCommand: true);
                break;
            case YarnFork fork:
                foreach (var branch in fork.Branches)
                {
                    _lineNumber = branch.LineNumber;
                    Check(branch.Text);
                    if (branch.If is not null)
                        Expect(Flag, branch.If, "a condition");
                }
                break;
        }
    }

    private Type Check(YarnExpression? expression)
    {
        switch (expression)
        {
            case null:
                return Text;
            case YarnVariable variable when !_initial.ContainsKey(variable.Name):
                throw Error($"{variable.Name} is neither declared nor set; add <<declare {variable.Name} = …>>");
            case YarnTemplate template:
                foreach (var part in template.Parts)
                    Check(part);
                break;
            case YarnCall call:
                CheckCall(call.Name, call.Arguments, isCommand: false);
                break;
            case YarnUnary unary:
                Expect(InferType(unary)!, unary.Operand, $"'{unary.Operator}'");
                break;
            case YarnBinary binary:
                var left = Check(binary.Left);
                var wanted = binary.Operator switch
                {
                    "and" or "or" or "xor" => Flag,
                    "==" or "!=" => left,
                    "+" when left == Text => Text,
                    _ => Number,
                };
                Expect(wanted, left, $"'{binary.Operator}'");
                Expect(wanted, binary.Right, $"'{binary.Operator}'");
                break;
        }
        return InferType(expression)!;
    }

    private void CheckCall(string name, ImmutableArray<YarnExpression> arguments, bool isCommand)
    {
        if (SignatureOf(name) is not { } signature || isCommand != (signature.Result == typeof(void)))
        {
            var known = _methods.Where(one => isCommand == (one.Value.Result == typeof(void))).Select(one => one.Key);
            throw Error(
                $"there is no {(isCommand ? "command" : "function")} {name}; the game has "
                    + string.Join(", ", known.Order(StringComparer.Ordinal).DefaultIfEmpty("none"))
            );
        }
        var (parameters, fewest) = (signature.Parameters, signature.Parameters.Length - signature.OptionalCount);
        if (arguments.Length < fewest || arguments.Length > parameters.Length)
        {
            var range = fewest < parameters.Length ? $"{fewest} to {parameters.Length}" : $"{fewest}";
            throw Error($"{name} takes {range} argument(s), not {arguments.Length}");
        }
        for (var i = 0; i < arguments.Length; i++)
        {
            var (type, subject) = (Check(arguments[i]), $"argument {i + 1} of {name}");
            if (!isCommand && YarnValues.TypeFor(parameters[i]) is { } wanted)
                Expect(wanted, type, subject);
            if (arguments[i] is YarnLiteral { Value: var value } && YarnValues.To(parameters[i], value) is null)
                throw Error($"{subject} needs a {YarnValues.NameOf(parameters[i])}, not '{YarnValues.Format(value)}'");
        }
        if (name is "visited" or "visited_count" && !IsHostFunction(name))
        {
            foreach (var node in FindNode(arguments[0]) is { } one ? [one] : _nodes.Values.ToArray())
                node.IsCounted = true;
        }
    }

    /// <summary>The node that a constant names; null for other expressions.</summary>
    private Node? FindNode(YarnExpression title) =>
        title is YarnLiteral { Value: string name } ? NodeOf(name) ?? throw Error($"there is no node {name}") : null;

    private void Expect(Type wanted, YarnExpression expression, string subject) =>
        Expect(wanted, Check(expression), subject);

    private void Expect(Type wanted, Type type, string subject)
    {
        if (type != wanted)
            throw Error($"{subject} needs a {YarnValues.NameOf(wanted)}, not a {YarnValues.NameOf(type)}");
    }

    private YarnException Error(string text) => _node.Error(_lineNumber, text);
}
