namespace Egregore.Content.Quests;

/// <summary>Puts the steps of a quest together: each new one follows all ways that are open.</summary>
internal sealed class QuestDraft
{
    private readonly List<QuestStep> _steps = [];
    private readonly List<(int From, QuestPath Path)> _paths = [];
    private readonly List<(int From, QuestPath Path)> _open = [];
    private readonly List<(int From, QuestPath Path)> _waiting = [];

    /// <summary>Adds a step.</summary>
    /// <returns>Its index.</returns>
    public int Add(StepKind kind, string text, byte? person = null, byte? place = null, byte? item = null)
    {
        var index = _steps.Count;
        foreach (var (from, path) in _open)
            _paths.Add((from, path with { Step = (byte)index }));
        _open.Clear();
        _open.Add((index, new QuestPath()));
        _steps.Add(
            new QuestStep
            {
                Kind = kind,
                Text = text,
                Person = person,
                Place = place,
                Item = item,
            }
        );
        return index;
    }

    /// <summary>Goes on with one choice of a decision; what was open waits for <see cref="Join"/>.</summary>
    public void Choose(int decision, string choice, byte? needs = null)
    {
        _waiting.AddRange(_open.Where(open => open.From != decision));
        _open.Clear();
        _open.Add((decision, new QuestPath { Choice = choice, Needs = needs }));
    }

    /// <summary>Brings all ways together again.</summary>
    public void Join()
    {
        _open.AddRange(_waiting);
        _waiting.Clear();
    }

    /// <summary>The steps with their paths.</summary>
    public IEnumerable<QuestStep> Steps() =>
        _steps.Select(
            (step, index) =>
                step with
                {
                    Next = [.. _paths.Where(path => path.From == index).Select(path => path.Path)],
                }
        );
}
