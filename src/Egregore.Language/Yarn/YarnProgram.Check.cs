using System.Collections.Immutable;

namespace Egregore.Language;

/// <content>The checks of names and types.</content>
public sealed partial class YarnProgram
{
    private static readonly Type Flag = typeof(bool);
    private static readonly Type Number = typeof(double);
    private static readonly Type Text = typeof(string);
    private static readonly Dictionary<Type, object> Defaults = new()
    {
        [Flag] = false,
        [Number] = 0.0,
        [Text] = "",
    };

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
        // Assignments decide first, because a command converts its arguments and so accepts several types.
        var statements = _steps.ConvertAll(step => step.Statement);
        DeclareImplicitly([.. statements.OfType<YarnSet>()]);
        DeclareImplicitly(statements);
        foreach (var step in _steps)
        {
            _node = step.Node;
            _lineNumber = step.Statement.LineNumber;
            Check(step.Statement);
        }
    }

    private void DeclareImplicitly(List<YarnStatement> statements)
    {
        for (var known = -1; known < _initial.Count; )
        {
            known = _initial.Count;
            statements.ForEach(DeclareImplicitly);
        }
    }

    private void DeclareImplicitly(YarnStatement statement)
    {
        (YarnExpression? Expression, Type? Wanted)[] uses = statement switch
        {
            YarnLine line => [(line.Speaker, null), (line.Text, null)],
            YarnSet set => [(new YarnBinary("==", new YarnVariable(set.Variable), set.Value), Flag)],
            YarnJump jump => [(jump.Title, Text)],
            YarnEvaluate evaluate => [(evaluate.Call, null)],
            YarnCommand command => [(new YarnCall(command.Name, command.Arguments), null)],
            YarnFork fork =>
            [
                .. fork.Branches.Select(branch => (branch.If, (Type?)Flag)),
                .. fork.Branches.Select(branch => (branch.Text, (Type?)null)),
            ],
            _ => [],
        };
        foreach (var (expression, wanted) in uses)
            DeclareImplicitly(expression, wanted);
    }

    /// <summary>Declares the undeclared variables of an expression, if it determines their types.</summary>
    /// <param name="expression">Any expression, valid or not.</param>
    /// <param name="wanted">The type that its context needs; null if any type will do, or it is not known yet.</param>
    private void DeclareImplicitly(YarnExpression? expression, Type? wanted)
    {
        switch (expression)
        {
            case YarnVariable variable when wanted is not null:
                _initial.TryAdd(variable.Name, Defaults[wanted]);
                break;
            case YarnTemplate template:
                foreach (var part in template.Parts)
                    DeclareImplicitly(part, template.Parts.Length == 1 ? wanted : null);
                break;
            case YarnCall call:
                foreach (var (argument, type) in call.Arguments.Zip(SignatureOf(call.Name)?.Parameters ?? []))
                    DeclareImplicitly(argument, YarnValues.TypeFor(type));
                break;
            case YarnUnary unary:
                DeclareImplicitly(unary.Operand, InferType(unary));
                break;
            case YarnBinary binary:
                var operands = binary.Operator switch
                {
                    "and" or "or" or "xor" => Flag,
                    "==" or "!=" => InferType(binary.Left) ?? InferType(binary.Right),
                    "+" => InferType(binary) ?? wanted,
                    _ => Number,
                };
                DeclareImplicitly(binary.Left, operands);
                DeclareImplicitly(binary.Right, operands);
                break;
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
                throw Error($"the type of {variable.Name} is unknown; add <<declare {variable.Name} = …>>");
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
