using Egregore.Npcs.Protocol;
using Egregore.Protocol;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

// A thought is a pure function from a view to a decision. It can therefore run on any host, and be repeated to check
// one.
public sealed partial class Mind
{
    /// <summary>How long a failed goal is skipped.</summary>
    internal const int RetryMs = 3_000;

    // The running goal's score is raised by this factor, so that two close scores do not alternate.
    private const double Inertia = 1.25;
    private const int ProblemLengthMax = 200;

    private readonly Database _world;
    private readonly IMotion _motion;
    private readonly Planner _planner = new();
    private readonly Dictionary<NpcKind, StepThrottle> _throttles = [];
    private readonly double[] _values = new double[64];
    private readonly List<Request> _calls = [];
    private readonly List<Note> _notes = [];
    private MindView _view = null!;
    private NpcMemory[] _memories = [];
    private Phase _phase;
    private PlanState _plan;
    private Route _route;
    private byte[]? _input;
    private string? _problem;
    private long? _seedMs;
    private int _steps;

    /// <param name="world">Supplies the tables' definitions and the step budget. Rows come from a view.</param>
    internal Mind(Database world) => (_world, _motion) = (world, (IMotion)world.Definition.Motion!);

    private enum Phase
    {
        Steering,
        Sensing,
        Acting,
    }

    /// <summary>The plan of the last thought, even if that thought threw.</summary>
    internal PlanState LastPlan => _plan;

    /// <summary>The plan after its goal has failed.</summary>
    internal static PlanState Failed(PlanState plan, long nowMs) =>
        default(PlanState) with
        {
            Blocked = plan.Blocked | (plan.Goal == 0 ? 0 : 1UL << (int)(plan.Goal - 1)),
            RetryMs = nowMs + RetryMs,
        };

    /// <summary>The memories after a note, without the server's bounds.</summary>
    internal static NpcMemory[] ApplyNote(NpcMemory[] memories, MindView view, Note note, long nowMs)
    {
        var (about, isClaim) = (note.About.ToPeer(), view.Kind.Hosts == NpcHosts.Anyone);
        var id = NpcMemory.IdOf(view.Id, note.Topic, about);
        return isClaim && Array.Exists(memories, old => old.Id == id && !old.IsClaim && old.IsAlive(nowMs))
            ? memories
            :
            [
                .. memories.Where(old => old.Id != id && old.IsAlive(nowMs)),
                new(id, view.Id, note.Topic, about, note.Value, note.Text, nowMs, note.UntilMs, default, isClaim),
            ];
    }

    /// <summary>Runs one thought, and changes nothing. The game's exceptions pass through.</summary>
    internal Decision Think(MindView view, long nowMs)
    {
        Begin(view, Phase.Sensing, nowMs);
        _plan = view.Plan;
        _route = default;
        _input = null;
        _problem = null;
        _calls.Clear();
        _notes.Clear();
        using (BeginBudget())
        {
            foreach (var message in view.Events)
                HandleEvent(message.Bytes.Span);
            Choose(Sense());
            if (_plan.Actions != 0)
                RunAction(view.Kind.Actions[(byte)_plan.Actions - 1]);
        }

        return new Decision
        {
            Plan = _plan,
            Route = _route,
            Input = _input,
            Calls = [.. _calls],
            Notes = [.. _notes],
            Problem = Shorten(_problem ?? ""),
        };
    }

    /// <summary>Lets the kind change the input of one tick.</summary>
    internal void AdjustInput(MindView view, InputRule rule, Span<byte> input, long nowMs)
    {
        Begin(view, Phase.Steering, nowMs);
        using var scope = BeginBudget();
        rule(this, input);
    }

    internal static string Shorten(string problem) => problem[..Math.Min(problem.Length, ProblemLengthMax)];

    private void Begin(MindView view, Phase phase, long nowMs) =>
        (_view, _memories, _phase, _nearby, _hasLooked, TimeMs, _seedMs) = (
            view,
            view.Memories,
            phase,
            null,
            false,
            nowMs,
            ~nowMs
        );

    private StepScope BeginBudget()
    {
        if (!_throttles.TryGetValue(_view.Kind, out var throttle))
            _throttles[_view.Kind] = throttle = new StepThrottle();
        return _world.Meter.BeginShort(throttle);
    }

    private void HandleEvent(ReadOnlySpan<byte> bytes)
    {
        ModuleMessageView.TryRead(bytes, out var message);
        foreach (var rule in _view.Kind.Events)
        {
            if (rule.Find(_world.Definition) is { } known && known.Name == message.Name)
                rule.Handle(this, known.Read(message.Body)!);
        }
    }

    /// <summary>Returns a bit for each fact that is true.</summary>
    private ulong Sense()
    {
        var (rules, facts) = (_view.Kind.Facts, 0UL);
        for (var i = 0; i < rules.Count; i++)
        {
            // NaN counts as 0.
            _values[i] = rules[i].Sense(this) is > 0 and var value ? Math.Min(value, 1) : 0;
            facts |= _values[i] >= 0.5 ? 1UL << i : 0;
        }

        return facts;
    }

    /// <summary>Keeps the running plan, or starts one for the best goal that has a plan.</summary>
    private void Choose(ulong facts)
    {
        var (kind, skipped) = (_view.Kind, TimeMs < _plan.RetryMs ? _plan.Blocked : 0);
        var idle = default(PlanState) with { Blocked = skipped, RetryMs = skipped == 0 ? 0 : _plan.RetryMs };
        var running = _plan.Actions == 0 ? -1 : (int)_plan.Goal - 1;
        while (BestGoal(facts, skipped, running) is >= 0 and var goal)
        {
            if (
                goal == running
                && (_plan.StepsDone != 0 || kind.Actions[(byte)_plan.Actions - 1].Requires.Holds(facts))
            )
            {
                return;
            }
            if (_planner.Find(kind, goal, facts) is not 0 and var actions)
            {
                _plan = idle with { Goal = goal + 1, Actions = actions, ActionMs = TimeMs };
                return;
            }

            skipped |= 1UL << goal;
        }

        _plan = idle;
        if (skipped != idle.Blocked)
        {
            _problem =
                $"No plan reaches the goal '{kind.Goals[(int)ulong.TrailingZeroCount(skipped ^ idle.Blocked)].Name}'.";
        }
    }

    private int BestGoal(ulong facts, ulong skipped, int running)
    {
        var (goals, best, bestScore) = (_view.Kind.Goals, -1, 0.0);
        for (var i = 0; i < goals.Count; i++)
        {
            var goal = goals[i];
            // An action that has reached the goal with one step still runs its other steps.
            var isReached = goal.Plan == 0 && goal.Wants.Holds(facts) && (i != running || _plan.StepsDone == 0);
            if (isReached || ((skipped >> i) & 1) != 0)
                continue;
            var score = i == running ? goal.Weight * Inertia : goal.Weight;
            foreach (var fact in goal.Considers)
                score *= fact.IsNegated ? 1 - _values[fact.Index] : _values[fact.Index];
            if (score > bestScore)
                (best, bestScore) = (i, score);
        }

        return best;
    }

    private void RunAction(ActionRule action)
    {
        _phase = Phase.Acting;
        _steps = 0;
        _seedMs = _plan.ActionMs;
        var isDone = action.Run(this);
        if (_problem is not null)
        {
            (_plan, _route, _input, _problem) = (Failed(_plan, TimeMs), default, null, $"{action.Name}: {_problem}");
            return;
        }

        if (!isDone)
            return;
        _plan = _plan with { Actions = _plan.Actions >> 8, StepsDone = 0, WaitMs = 0, ActionMs = TimeMs + 1 };
        for (var met = action.Causes.Mask & ~action.Causes.Values; met != 0; met &= met - 1)
        {
            if (_view.Kind.Facts[(int)ulong.TrailingZeroCount(met)].NeedTopic is { } topic)
                Remember(topic, value: TimeMs);
        }
    }

    /// <summary>Returns whether the action's next step has finished already.</summary>
    private bool BeginStep()
    {
        RequireAction();
        return _steps < 64
            ? ((_plan.StepsDone >> _steps++) & 1) != 0
            : throw new InvalidOperationException("An action has more than 64 steps: split it.");
    }

    private bool FinishStep()
    {
        _plan = _plan with { StepsDone = _plan.StepsDone | (1UL << (_steps - 1)) };
        return true;
    }

    private void RequireAction()
    {
        if (_phase != Phase.Acting)
        {
            throw new InvalidOperationException(
                "An NPC can act only in an action or a goal, not while it senses or steers."
            );
        }
    }

    private bool AddNote(string topic, PeerId about, double value, string text, long untilMs)
    {
        if (_phase == Phase.Steering)
            throw new InvalidOperationException("An NPC cannot change its memory while it steers.");
        if (_notes.Count == NotesMax)
            throw new InvalidOperationException($"A thought can make at most {NotesMax} changes to the memory.");
        var note = new Note
        {
            Topic = topic,
            About = about.ToActor(),
            Value = value,
            Text = text,
            UntilMs = untilMs,
            After = _calls.Count,
        };
        var changed = ApplyNote(_memories, _view, note, TimeMs);
        if (changed != _memories)
            _notes.Add(note);
        _memories = changed;
        return true;
    }
}
