namespace Egregore.Content.Quests;

/// <summary>Builds a quest's graph. Each new step follows all open paths.</summary>
internal sealed class QuestDraft
{
    private readonly List<(int From, QuestPath Path)> _open = [];
    private readonly List<(int From, QuestPath Path)> _waiting = [];

    public List<QuestStep> Steps { get; } = [];

    /// <summary>Adds a step, and returns its index.</summary>
    public int Add(StepKind kind, string text, byte? person = null, byte? place = null, byte? item = null)
    {
        var index = Steps.Count;
        foreach (var (from, path) in _open)
            Steps[from] = Steps[from] with { Next = Steps[from].Next.Add(path with { Step = (byte)index }) };
        _open.Clear();
        _open.Add((index, new QuestPath()));
        Steps.Add(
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

    /// <summary>Continues with one choice of a decision. The open paths wait for <see cref="Join"/>.</summary>
    public void Choose(int decision, string choice, byte? needs = null)
    {
        _waiting.AddRange(_open.Where(open => open.From != decision));
        _open.Clear();
        _open.Add((decision, new QuestPath { Choice = choice, Needs = needs }));
    }

    /// <summary>Opens the waiting paths again, so that the next step joins them.</summary>
    public void Join()
    {
        _open.AddRange(_waiting);
        _waiting.Clear();
    }
}
