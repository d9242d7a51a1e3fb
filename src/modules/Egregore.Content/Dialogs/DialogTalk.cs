using System.Collections.Immutable;

namespace Egregore.Content.Dialogs;

/// <summary>Plays a dialog for one player, from choice to choice.</summary>
internal sealed class DialogTalk
{
    // A dialog that is accepted comes to a choice or to its end long before.
    private const int NodesMax = 1_000;

    private readonly Dictionary<string, int> _values = [];
    private readonly List<string> _said = [];
    private readonly ReadOnlyMemory<byte> _choices;
    private int _chosen;
    private string? _next;

    private DialogTalk(ReadOnlyMemory<byte> choices) => _choices = choices;

    /// <summary>See <see cref="PlainContent.Talk"/>.</summary>
    public static ImmutableArray<string> Hear(Dialog dialog, ReadOnlyMemory<byte> choices, string speaker)
    {
        if (YarnFile.Parse(dialog.Yarn, out var file) is not null || file.Nodes.IsEmpty)
            return [];
        var talk = new DialogTalk(choices);
        foreach (var declare in file.Nodes.SelectMany(node => node.Body).OfType<YarnDeclare>())
            talk._values[declare.Variable] = declare.Value.Number;
        var node = file.Nodes[0];
        for (var nodes = 0; node is not null && nodes < NodesMax; nodes++)
        {
            talk._next = null;
            talk.Play(node.Body);
            node = file.Nodes.FirstOrDefault(other => other.Title == talk._next);
        }

        var lines = file.Nodes.SelectMany(other => other.Body).OfType<YarnLine>().Select(line => line.Text);
        var written = lines.FirstOrDefault(line => line.Contains(": ", StringComparison.Ordinal))?.Split(": ")[0];
        return string.IsNullOrEmpty(written)
            ? [.. talk._said]
            : [.. talk._said.Select(line => ContentTexts.Rename(line, written, speaker))];
    }

    /// <returns>Whether the dialog goes on behind these statements.</returns>
    private bool Play(ImmutableArray<YarnStatement> body)
    {
        foreach (var statement in body)
        {
            switch (statement)
            {
                case YarnLine line:
                    _said.Add(line.Text);
                    break;
                case YarnSet set:
                    _values[set.Variable] = set.Value.Number;
                    break;
                case YarnJump jump:
                    _next = jump.Title;
                    return false;
                case YarnStop:
                    return false;
                case YarnOptions options when !Choose(options):
                    return false;
                case YarnIf branches
                    when branches.Branches.FirstOrDefault(branch => Holds(branch.If)) is { } taken && !Play(taken.Body):
                    return false;
            }
        }

        return true;
    }

    private bool Choose(YarnOptions options)
    {
        var open = options.Options.Where(option => Holds(option.If)).ToArray();
        if (_chosen < _choices.Length && _choices.Span[_chosen] < open.Length)
        {
            _said.Clear();
            return Play(open[_choices.Span[_chosen++]].Body);
        }

        _said.AddRange(open.Select(option => PlainContent.Answer + option.Text));
        return false;
    }

    private bool Holds(YarnCondition? condition) =>
        condition is null || condition.Holds(_values.GetValueOrDefault(condition.Variable));
}
