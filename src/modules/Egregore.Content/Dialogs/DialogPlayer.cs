using System.Collections.Immutable;
using Egregore.Language;

namespace Egregore.Content.Dialogs;

/// <summary>
/// Plays a dialog in every possible way. A situation is a node and the values of all variables when it begins, and each
/// one is played once.
/// </summary>
internal sealed class DialogPlayer
{
    public const int VariablesMax = 6;
    public const int SituationsMax = 512;
    public const int StepsMax = 20_000;
    private const int BitsPerValue = 7;

    private readonly YarnFile _file;
    private readonly List<YarnDeclare> _variables = [];
    private readonly Dictionary<ulong, int> _indices = [];
    private readonly List<ulong> _situations = [];
    private readonly List<(int From, int To)> _jumps = [];
    private readonly HashSet<int> _ends = [];
    private int _at;
    private int _steps;
    private string? _wrong;

    private DialogPlayer(YarnFile file) => _file = file;

    /// <summary>What is wrong, as one sentence; null if every way ends and every node is reached.</summary>
    public static string? Play(YarnFile file)
    {
        var player = new DialogPlayer(file);
        foreach (var node in file.Nodes)
            player.Declare(node.Body);
        return player._wrong ?? player.PlayAll();
    }

    private void Declare(ImmutableArray<YarnStatement> body)
    {
        foreach (var statement in body)
        {
            if (statement is not YarnDeclare declare)
                continue;
            if (_variables.Exists(known => known.Variable == declare.Variable))
                Fail($"The dialog declares {declare.Variable} twice; once is enough.");
            _variables.Add(declare);
        }
        if (_variables.Count > VariablesMax)
            Fail($"The dialog has {_variables.Count} variables; it may have {VariablesMax}.");
    }

    private string? PlayAll()
    {
        var start = 0ul;
        for (var i = 0; i < _variables.Count; i++)
            start = With(start, i, NumberOf(_variables[i].Value));
        Enter(0, start);
        for (_at = 0; _at < _situations.Count && _wrong is null; _at++)
        {
            var node = (int)(_situations[_at] >> (BitsPerValue * VariablesMax));
            if (Play(_file.Nodes[node].Body, [_situations[_at]]).Count > 0)
                _ends.Add(_at);
        }
        if (_wrong is not null)
            return _wrong;

        for (var i = 0; i < _file.Nodes.Length; i++)
        {
            if (!_situations.Exists(situation => (int)(situation >> (BitsPerValue * VariablesMax)) == i))
                return $"No way leads to the node {_file.Nodes[i].Title} of the dialog.";
        }
        return CheckEnds();
    }

    /// <summary>Follows all jumps backwards from where the dialog ends.</summary>
    private string? CheckEnds()
    {
        var jumps = new Dictionary<int, List<int>>();
        foreach (var jump in _jumps)
        {
            if (!jumps.TryGetValue(jump.To, out var there))
                jumps.Add(jump.To, there = []);
            there.Add(jump.From);
        }
        var left = new Stack<int>(_ends);
        while (left.TryPop(out var end))
        {
            foreach (var from in jumps.GetValueOrDefault(end) ?? [])
            {
                if (_ends.Add(from))
                    left.Push(from);
            }
        }
        var stuck = Enumerable.Range(0, _situations.Count).FirstOrDefault(i => !_ends.Contains(i), -1);
        return stuck < 0 ? null : $"The dialog cannot end any more after the node {TitleOf(_situations[stuck])}.";
    }

    /// <summary>Plays statements from several situations at once.</summary>
    /// <returns>The situations that arrive behind the last statement.</returns>
    private HashSet<ulong> Play(ImmutableArray<YarnStatement> body, HashSet<ulong> situations)
    {
        foreach (var statement in body)
        {
            Count(situations);
            if (situations.Count == 0 || _wrong is not null)
                break;
            switch (statement)
            {
                case YarnSet set:
                    var (variable, value) = (Find(set.Variable, (YarnLiteral)set.Value), (YarnLiteral)set.Value);
                    situations = [.. situations.Select(situation => With(situation, variable, NumberOf(value)))];
                    break;
                case YarnJump jump:
                    Jump(SharedYarn.TextOf(jump.Title), situations);
                    return [];
                case YarnStop:
                    _ends.Add(_at);
                    return [];
                case YarnOptions options:
                    situations = Choose(options, situations);
                    break;
                case YarnIf choice:
                    situations = Branch(choice, situations);
                    break;
            }
        }
        return situations;
    }

    private HashSet<ulong> Choose(YarnOptions options, HashSet<ulong> situations)
    {
        var behind = new HashSet<ulong>();
        var isOpen = new HashSet<ulong>();
        foreach (var option in options.Branches)
        {
            var chosen = Where(option.If, situations);
            isOpen.UnionWith(chosen);
            behind.UnionWith(Play(option.Body, chosen));
        }
        if (isOpen.Count < situations.Count)
        {
            Fail(
                $"A player can come to the node {TitleOf(_situations[_at])} of the dialog and have nothing to choose."
            );
        }

        return behind;
    }

    private HashSet<ulong> Branch(YarnIf choice, HashSet<ulong> situations)
    {
        var behind = new HashSet<ulong>();
        var left = new HashSet<ulong>(situations);
        foreach (var branch in choice.Branches)
        {
            var taken = Where(branch.If, left);
            left.ExceptWith(taken);
            behind.UnionWith(Play(branch.Body, taken));
        }
        behind.UnionWith(left);
        return behind;
    }

    private HashSet<ulong> Where(YarnExpression? condition, HashSet<ulong> situations)
    {
        Count(situations);
        if (condition is null || _wrong is not null)
            return [.. situations];
        var (name, comparison, value) = SharedYarn.AsComparison(condition)!.Value;
        var (variable, number) = (Find(name, value), NumberOf(value));
        return [.. situations.Where(situation => Holds(ValueOf(situation, variable), comparison, number))];
    }

    private void Jump(string title, HashSet<ulong> situations)
    {
        var node = 0;
        while (node < _file.Nodes.Length && _file.Nodes[node].Title != title)
            node++;
        if (node == _file.Nodes.Length)
        {
            Fail($"The dialog jumps to the node {title}, which it does not have.");
            return;
        }
        foreach (var situation in situations)
            _jumps.Add((_at, Enter(node, situation)));
    }

    private int Enter(int node, ulong situation)
    {
        const ulong Values = (1ul << (BitsPerValue * VariablesMax)) - 1;
        var entered = (situation & Values) | ((ulong)node << (BitsPerValue * VariablesMax));
        if (_indices.TryGetValue(entered, out var index))
            return index;
        if (_situations.Count == SituationsMax)
        {
            Fail($"The dialog has more than {SituationsMax} situations; use fewer variables.");
            return 0;
        }
        _situations.Add(entered);
        return _indices[entered] = _situations.Count - 1;
    }

    private int Find(string variable, YarnLiteral value)
    {
        var index = _variables.FindIndex(known => known.Variable == variable);
        if (index < 0)
            Fail($"The dialog uses {variable} without declaring it.");
        else if (_variables[index].Value.Value.GetType() != value.Value.GetType())
            Fail($"The dialog uses {variable} both as a number and as true or false.");
        return Math.Max(0, index);
    }

    private static bool Holds(int left, string comparison, int right) =>
        comparison switch
        {
            "==" => left == right,
            "!=" => left != right,
            "<" => left < right,
            "<=" => left <= right,
            ">" => left > right,
            _ => left >= right,
        };

    private static int NumberOf(YarnLiteral literal) => Convert.ToInt32(literal.Value);

    private string TitleOf(ulong situation) => _file.Nodes[(int)(situation >> (BitsPerValue * VariablesMax))].Title;

    private static int ValueOf(ulong situation, int variable) =>
        (int)(situation >> (BitsPerValue * variable)) & ((1 << BitsPerValue) - 1);

    private static ulong With(ulong situation, int variable, int value) =>
        situation & ~(((1ul << BitsPerValue) - 1) << (BitsPerValue * variable))
        | ((ulong)value << (BitsPerValue * variable));

    /// <summary>Bounds the work, whatever a stranger has written.</summary>
    private void Count(HashSet<ulong> situations)
    {
        _steps += situations.Count;
        if (_steps > StepsMax)
            Fail($"The dialog takes more than {StepsMax} steps to play in every way; use fewer variables.");
    }

    private void Fail(string wrong) => _wrong ??= wrong;
}
