using System.Collections.Immutable;
using System.Diagnostics;

namespace Egregore.Language;

/// <summary>One line of dialog output.</summary>
/// <param name="Speaker">Empty for narration.</param>
/// <param name="Text">The text, with its expressions evaluated.</param>
/// <param name="Tags">Its hashtags, without their <c>#</c>.</param>
public sealed record YarnSpeech(string Speaker, string Text, ImmutableArray<string> Tags)
{
    /// <summary>The pause before this line, in milliseconds, from <c>&lt;&lt;wait&gt;&gt;</c>.</summary>
    public int WaitMs { get; init; }
}

/// <summary>A dialog's output up to the next choice or the end.</summary>
/// <param name="Lines">The lines, at most 100.</param>
/// <param name="Options">The available options, with their indices in their group; empty at the end.</param>
/// <param name="Position">Where the dialog waits. It is valid for the same program only.</param>
public sealed record YarnTurn(
    ImmutableArray<YarnSpeech> Lines,
    ImmutableArray<(int Index, string Text)> Options,
    ImmutableArray<int> Position
)
{
    /// <summary>The pause after the last line, before the options or the end, in milliseconds.</summary>
    public int WaitMs { get; init; }
}

/// <summary>
/// Runs a dialog from choice to choice. It keeps no state between calls: the host stores the variables, and the caller
/// stores the position. It is deterministic if the host is. Not thread-safe.
/// </summary>
/// <remarks>
/// A group without an available option is skipped. One call runs at most 10,000 statements and 100,000 parts of
/// expressions, detours nest at most 16 deep, and a string has at most 1,000 characters. The runner never waits: it
/// reports the pauses of <c>&lt;&lt;wait&gt;&gt;</c> with the lines, and cuts them off at 30 seconds for one call.
/// </remarks>
public sealed class YarnRunner(YarnProgram program, IYarnContext host)
{
    private const int StepsMax = 10_000;
    private const int OperationsMax = 100_000;
    private const int LinesMax = 100;
    private const int DetoursMax = 16;
    private const int TextLengthMax = 1_000;
    private const int WaitMsMax = 30_000;

    // The current step, and the detour return stack.
    private YarnProgram.Step _step = null!;
    private ImmutableArray<int> _detours;
    private int _operations;

    // The pauses since the last line, and since the start of this turn.
    private int _waitMs;
    private int _waitedMs;

    /// <summary>For validators: called for each statement, branch and part of an expression.</summary>
    public Action? OnStep { get; init; }

    /// <summary>Called with the title of each node that begins.</summary>
    public Action<string>? OnEnter { get; init; }

    /// <summary>Called with the node's title when a group has no available option.</summary>
    public Action<string>? OnNoOption { get; init; }

    /// <summary>Runs from the beginning of a node.</summary>
    /// <exception cref="YarnException">The node is missing, a bound is exceeded, or a value is invalid.</exception>
    public YarnTurn Start(string title)
    {
        var node = program.NodeOf(title) ?? throw new YarnException($"There is no Yarn node titled {title}.");
        _detours = [];
        _operations = 0;
        OnEnter?.Invoke(title);
        return Run(node, node.Start);
    }

    /// <summary>Selects an option and continues the dialog.</summary>
    /// <param name="position">The position of a turn that has options.</param>
    /// <param name="index">The index of one of them.</param>
    /// <returns>Null if that option is not available now. Its condition is evaluated again.</returns>
    /// <exception cref="YarnException">The script exceeds a bound, or a value is invalid.</exception>
    public YarnTurn? Choose(ImmutableArray<int> position, int index)
    {
        (_step, _detours, _operations) = (program.StepAt(position[^1]), position[..^1], 0);
        return (uint)index < _step.Branches.Count && IsAvailable(index) ? Run(_step.Node, EnterBranch(index)) : null;
    }

    internal double Visits(string title) => host.Load($"visits {title}") as double? ?? 0;

    /// <summary>Lengthens the current pause, and returns it.</summary>
    internal int Wait(double seconds)
    {
        var ms = (int)Math.Clamp(Math.Round(seconds * 1_000), 0, WaitMsMax - _waitedMs);
        _waitedMs += ms;
        return _waitMs += ms;
    }

    internal int NextRandom(long count) =>
        count is >= 1 and <= int.MaxValue ? host.Draw((int)count) : throw Error("the random range is invalid");

    internal object Convert(Type type, object value) =>
        YarnValues.To(type, value) ?? throw Error($"'{YarnValues.Format(value)}' is not a {YarnValues.NameOf(type)}");

    private YarnTurn Run(YarnProgram.Node node, int next)
    {
        var lines = ImmutableArray.CreateBuilder<YarnSpeech>();
        _waitMs = 0;
        _waitedMs = 0;
        for (var steps = 0; steps < StepsMax; steps++)
        {
            if (next == YarnProgram.End)
            {
                Leave(node);
                if (_detours.IsEmpty)
                    return new(lines.ToImmutable(), [], []) { WaitMs = _waitMs };
                (_step, _detours) = (program.StepAt(_detours[^1]), _detours[..^1]);
                (node, next) = (_step.Node, _step.Next);
                continue;
            }

            OnStep?.Invoke();
            var index = next;
            _step = program.StepAt(index);
            next = _step.Next;
            switch (_step.Statement)
            {
                case YarnLine when lines.Count == LinesMax:
                    throw Error($"more than {LinesMax} lines follow each other without an option");
                case YarnLine line:
                    var speaker = line.Speaker is null ? "" : TextOf(line.Speaker);
                    lines.Add(new(speaker, TextOf(line.Text), line.Tags) { WaitMs = _waitMs });
                    _waitMs = 0;
                    break;
                case YarnSet set:
                    host.Store(set.Variable, Evaluate(set.Value));
                    break;
                case YarnCommand command:
                    Invoke(command.Name, command.Arguments);
                    break;
                case YarnEvaluate evaluate:
                    Evaluate(evaluate.Call);
                    break;
                case YarnJump jump:
                    node = Jump(jump, index);
                    OnEnter?.Invoke(node.Source.Title);
                    next = node.Start;
                    break;
                case YarnReturn or YarnStop:
                    (next, _detours) = (YarnProgram.End, _step.Statement is YarnStop ? [] : _detours);
                    break;
                case YarnIf when Available().FirstOrDefault(-1) is >= 0 and var first:
                    next = EnterBranch(first);
                    break;
                case YarnLineGroup when Available().ToArray() is [_, ..] available:
                    next = EnterBranch(available[host.Draw(available.Length)]);
                    break;
                case YarnOptions options when Available().ToArray() is [_, ..] available:
                    var offered = available.Select(one => (one, TextOf(options.Branches[one].Text!)));
                    return new(lines.ToImmutable(), [.. offered], _detours.Add(index)) { WaitMs = _waitMs };
                case YarnOptions:
                    OnNoOption?.Invoke(node.Source.Title);
                    break;
            }
        }
        throw Error($"the dialog has run {StepsMax} statements without an option; it may be an endless loop");
    }

    private YarnProgram.Node Jump(YarnJump jump, int index)
    {
        var title = TextOf(jump.Title);
        if (jump.IsDetour && _detours.Length >= DetoursMax)
            throw Error($"detours nest more than {DetoursMax} deep");
        if (!jump.IsDetour)
            Leave(_step.Node);
        // As in Yarn Spinner, a jump clears the return stack.
        _detours = jump.IsDetour ? _detours.Add(index) : [];
        return program.NodeOf(title) ?? throw Error($"there is no node {title}");
    }

    private void Leave(YarnProgram.Node node)
    {
        if (node.IsCounted)
            host.Store($"visits {node.Source.Title}", Visits(node.Source.Title) + 1);
    }

    private IEnumerable<int> Available() => Enumerable.Range(0, _step.Branches.Count).Where(IsAvailable);

    private bool IsAvailable(int index)
    {
        CountOperation();
        var (branch, _, once) = _step.Branches[index];
        return (once is null || host.Load(once) is null) && (branch.If is null || (bool)Evaluate(branch.If));
    }

    private int EnterBranch(int index)
    {
        var (_, start, once) = _step.Branches[index];
        if (once is not null)
            host.Store(once, true);
        return start;
    }

    private string TextOf(YarnExpression expression) => YarnValues.Format(Evaluate(expression));

    private object Evaluate(YarnExpression expression)
    {
        CountOperation();
        var value = expression switch
        {
            YarnLiteral literal => literal.Value,
            YarnVariable variable => Load(variable.Name),
            YarnTemplate template => string.Concat(template.Parts.Select(TextOf)),
            YarnCall call => YarnValues.From(Invoke(call.Name, call.Arguments)),
            YarnUnary { Operator: "-" } unary => -(double)Evaluate(unary.Operand),
            YarnUnary unary => !(bool)Evaluate(unary.Operand),
            YarnBinary { Operator: "and" } both => (bool)Evaluate(both.Left) && (bool)Evaluate(both.Right),
            YarnBinary { Operator: "or" } either => (bool)Evaluate(either.Left) || (bool)Evaluate(either.Right),
            YarnBinary binary => Apply(binary.Operator, Evaluate(binary.Left), Evaluate(binary.Right)),
            _ => throw new UnreachableException(),
        };
        return value switch
        {
            double number when !(Math.Abs(number) <= YarnValues.NumberMax) => throw Error(
                "a number is divided by zero, or has more than 15 digits"
            ),
            string { Length: > TextLengthMax } => throw Error($"a text has more than {TextLengthMax} characters"),
            _ => value,
        };
    }

    private void CountOperation()
    {
        OnStep?.Invoke();
        if (++_operations > OperationsMax)
            throw Error($"the dialog has evaluated {OperationsMax} parts of expressions without an option");
    }

    // A value that an earlier version of the script stored with another type counts as absent.
    private object Load(string variable)
    {
        var initial = program.InitialValueOf(variable);
        return host.Load(variable) is { } stored && stored.GetType() == initial.GetType() ? stored : initial;
    }

    private static object Apply(string name, object left, object right) =>
        (name, left, right) switch
        {
            ("==", _, _) => left.Equals(right),
            ("!=" or "xor", _, _) => !left.Equals(right),
            ("+", string a, string b) => a + b,
            ("+", double a, double b) => a + b,
            ("-", double a, double b) => a - b,
            ("*", double a, double b) => a * b,
            ("/", double a, double b) => a / b,
            ("%", double a, double b) => a % b,
            ("<", double a, double b) => a < b,
            ("<=", double a, double b) => a <= b,
            (">", double a, double b) => a > b,
            (">=", double a, double b) => a >= b,
            _ => throw new UnreachableException(),
        };

    private object? Invoke(string name, ImmutableArray<YarnExpression> arguments)
    {
        var types = program.SignatureOf(name)!.Parameters;
        object[] values = [.. arguments.Select((argument, i) => Convert(types[i], Evaluate(argument)))];
        return program.IsHostFunction(name) ? host.Invoke(name, values) : YarnLibrary.Functions[name].Run(this, values);
    }

    private YarnException Error(string text) => _step.Node.Error(_step.Statement.LineNumber, text);
}
