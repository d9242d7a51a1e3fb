using System.Globalization;
using Egregore.Language;

namespace Egregore.Content.Dialogs;

/// <summary>
/// Stands in for the game while a dialog is validated. It repeats a turn for every combination of random numbers and
/// results of the game's functions. Commands do nothing.
/// </summary>
internal sealed class TrialYarnContext : IYarnContext
{
    private const int DrawsMax = 20;
    private const double VisitsMax = 8;

    private readonly IReadOnlyDictionary<string, YarnSignature> _methods;
    private readonly object[] _numbers;
    private readonly object[] _strings;
    private readonly double _visitsMax;

    // The decisions of the current trial. They count through all combinations like an odometer.
    private readonly List<(int Taken, int Count)> _decisions = [];
    private readonly Dictionary<string, object> _results = [];
    private int _decided;

    public TrialYarnContext(YarnFile file, IReadOnlyDictionary<string, YarnSignature> methods)
    {
        var expressions = file.Nodes.SelectMany(SharedYarn.ExpressionsOf).ToArray();
        // A function's result is tried at and around each constant that the dialog compares anything with.
        var compared = expressions
            .OfType<YarnBinary>()
            .Where(one => one.Operator is "==" or "!=" or "<" or "<=" or ">" or ">=")
            .SelectMany(one => new[] { ConstantOf(one.Left), ConstantOf(one.Right) })
            .ToArray();
        _numbers = [.. compared.OfType<double>().SelectMany(n => new[] { n - 1, n, n + 1 }).Append(1).Distinct()];
        _strings = [.. compared.OfType<string>().Append("…").Distinct()];
        _visitsMax = expressions.Any(one => one is YarnCall { Name: "visited_count" }) ? VisitsMax : 1;
        _methods = methods;
    }

    /// <summary>The variables after the latest trial.</summary>
    public Dictionary<string, object> Variables { get; private set; } = [];

    /// <summary>Returns the same text for values that a dialog displays identically.</summary>
    public static string Format(object value) =>
        value is double number ? (number + 0.0).ToString("0.##########", CultureInfo.InvariantCulture) : $"{value}";

    /// <summary>Runs every possible variant of a turn, each from the same variables.</summary>
    public IEnumerable<YarnTurn> Try(Dictionary<string, object> variables, Func<YarnTurn?> run)
    {
        do
        {
            (Variables, _decided) = (new(variables), 0);
            _results.Clear();
            if (run() is { } turn)
                yield return turn;
            while (_decisions is [.., var last] && last.Taken == last.Count - 1)
                _decisions.RemoveAt(_decisions.Count - 1);
            if (_decisions is [.., var (choice, count)])
                _decisions[^1] = (choice + 1, count);
        } while (_decisions.Count > 0);
    }

    public object? Load(string name) => Variables.GetValueOrDefault(name);

    // Visits stop counting, or a dialog with a loop would have endless states.
    public void Store(string name, object value) =>
        Variables[name] = name[0] != '$' && value is double visits ? Math.Min(visits, _visitsMax) : value;

    public int Draw(int count) =>
        count <= DrawsMax ? Decide(count) : (int)((count - 1L) * Decide(DrawsMax) / (DrawsMax - 1));

    public object? Invoke(string name, object[] arguments)
    {
        var type = _methods[name].Result;
        // A function keeps its result until a command runs, or the player chooses.
        if (type == typeof(void))
        {
            _results.Clear();
            return null;
        }
        var call = string.Join('\n', arguments.Select(Format).Prepend(name));
        var values =
            type == typeof(bool) ? [false, true]
            : type == typeof(int) || type == typeof(long) || type == typeof(double) ? _numbers
            : _strings;
        return _results.GetValueOrDefault(call) ?? (_results[call] = values[Decide(values.Length)]);
    }

    private int Decide(int count)
    {
        if (_decided == _decisions.Count)
            _decisions.Add((0, count));
        return _decisions[_decided++].Taken;
    }

    private static object? ConstantOf(YarnExpression expression) =>
        expression is YarnUnary("-", YarnLiteral(double number)) ? -number : (expression as YarnLiteral)?.Value;
}
