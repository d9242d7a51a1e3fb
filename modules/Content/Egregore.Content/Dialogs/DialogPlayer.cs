using Egregore.Language;

namespace Egregore.Content.Dialogs;

/// <summary>
/// Explores all states of a dialog, with the runner that NPCs use. A state is a group of options, or the end, with the
/// values of all variables.
/// </summary>
internal sealed class DialogPlayer
{
    private const int StatesMax = 512;
    private const int StepsMax = 20_000;
    private const int CharactersPerStep = 256;

    private readonly YarnFile _file;
    private readonly YarnProgram _program;
    private readonly TrialYarnContext _host;
    private readonly YarnRunner _runner;
    private readonly Dictionary<string, State> _states = [];
    private readonly Queue<State> _choices = new();
    private readonly Queue<State> _ends = new();
    private readonly HashSet<string> _entered = [];
    private readonly HashSet<string> _texts = [];
    private int _steps;

    private DialogPlayer(YarnFile file, IReadOnlyDictionary<string, YarnSignature> methods)
    {
        (_file, _program, _host) = (file, new([("The dialog", file)], methods), new(file, methods));
        _runner = new(_program, _host)
        {
            OnStep = () => Spend(1),
            OnEnter = title => _entered.Add(title),
            OnNoOption = title =>
                throw new YarnException(
                    $"A player can reach the node {title} of the dialog and have nothing to choose."
                ),
        };
    }

    /// <summary>Returns all lines and options that it has encountered.</summary>
    /// <exception cref="YarnException">
    /// A path fails or cannot end, a node is unreachable, or a bound is hit.
    /// </exception>
    public static HashSet<string> Play(YarnFile file, IReadOnlyDictionary<string, YarnSignature> methods)
    {
        var player = new DialogPlayer(file, methods);
        player.Converse([]);
        // Variables outlast a conversation, so a node may be meant for a later one.
        while (file.Nodes.FirstOrDefault(node => !player._entered.Contains(node.Title)) is { } unreached)
        {
            if (!player._ends.TryDequeue(out var end))
                throw new YarnException($"No path leads to the node {unreached.Title} of the dialog.");
            player.Converse(end.Variables);
        }
        player.CheckEnds();
        return player._texts;
    }

    private void Converse(Dictionary<string, object> variables)
    {
        foreach (var turn in _host.Try(variables, () => _runner.Start(_file.Nodes[0].Title)))
            Reach(turn);
        while (_choices.TryDequeue(out var state))
        {
            foreach (var (index, _) in state.Turn.Options)
            {
                foreach (var turn in _host.Try(state.Variables, () => _runner.Choose(state.Turn.Position, index)))
                    Reach(turn).Predecessors.Add(state);
            }
        }
    }

    private State Reach(YarnTurn turn)
    {
        var lines = turn.Lines.Select(line => line.Speaker is "" ? line.Text : $"{line.Speaker}: {line.Text}");
        // The language filter reads each new text.
        Spend(lines.Concat(turn.Options.Select(option => option.Text)).Where(_texts.Add).Sum(text => text.Length) / 2);
        var values = _host.Variables.Select(one => $"{one.Key}={TrialYarnContext.Format(one.Value)}");
        var key =
            $"{string.Join(' ', turn.Position)}/{string.Join(' ', turn.Options.Select(option => option.Index))}/"
            + string.Join('\n', values.Order(StringComparer.Ordinal));
        Spend(1 + _host.Variables.Count + (key.Length / CharactersPerStep));
        if (_states.TryGetValue(key, out var state))
            return state;
        if (_states.Count == StatesMax)
        {
            throw new YarnException(
                $"The dialog has more than {StatesMax} states; use fewer variables, and bound counters with min()."
            );
        }
        _states[key] = state = new State(turn, _host.Variables);
        (turn.Options.IsEmpty ? _ends : _choices).Enqueue(state);
        return state;
    }

    /// <summary>Follows all choices backwards from the ends.</summary>
    private void CheckEnds()
    {
        var canEnd = _states.Values.Where(state => state.Turn.Options.IsEmpty).ToHashSet();
        var pending = new Stack<State>(canEnd);
        while (pending.TryPop(out var state))
        {
            foreach (var predecessor in state.Predecessors.Where(canEnd.Add))
                pending.Push(predecessor);
        }
        if (_states.Values.FirstOrDefault(state => !canEnd.Contains(state)) is { } stuck)
        {
            var title = _program.NodeOf(stuck.Turn).Title;
            throw new YarnException($"The dialog can never end after the node {title}.");
        }
    }

    /// <summary>Bounds the work for an untrusted dialog.</summary>
    private void Spend(int steps)
    {
        if ((_steps += steps) > StepsMax)
        {
            throw new YarnException(
                $"The dialog takes more than {StepsMax} steps to explore fully; "
                    + "look for a loop, or use fewer variables."
            );
        }
    }

    private sealed class State(YarnTurn turn, Dictionary<string, object> variables)
    {
        public YarnTurn Turn => turn;

        public Dictionary<string, object> Variables => variables;

        public List<State> Predecessors { get; } = [];
    }
}
