using System.Collections.Immutable;
using Egregore.Language;

namespace Egregore.Content.Dialogs;

/// <summary>Plays a dialog for one player, from choice to choice.</summary>
internal sealed class DialogTalk : IYarnHost
{
    private readonly Dictionary<string, object> _values = [];

    /// <summary>See <see cref="PlainContent.Talk"/>.</summary>
    public static ImmutableArray<string> Hear(Dialog dialog, ReadOnlyMemory<byte> choices, string speaker)
    {
        if (SharedYarn.Parse(dialog.Yarn, out var file) is not null || Play(file, choices.Span) is not { } turn)
            return [];
        var said = turn
            .Lines.Select(line => line.Speaker.Length == 0 ? line.Text : $"{line.Speaker}: {line.Text}")
            .Concat(turn.Options.Select(option => PlainContent.Answer + option.Text));
        var lines = file.Nodes.SelectMany(node => node.Body).OfType<YarnLine>();
        return lines.FirstOrDefault(line => line.Speaker is not null)?.Speaker is { } written
            ? [.. said.Select(line => ContentTexts.Rename(line, SharedYarn.TextOf(written), speaker))]
            : [.. said];
    }

    public object? Load(string name) => _values.GetValueOrDefault(name);

    public void Store(string name, object value) => _values[name] = value;

    public int Draw(int count) => throw new NotSupportedException();

    public object? Invoke(string name, object[] arguments) => throw new NotSupportedException();

    /// <summary>Null if the dialog exceeds the bounds of the runner.</summary>
    private static YarnTurn? Play(YarnFile file, ReadOnlySpan<byte> choices)
    {
        try
        {
            var program = new YarnProgram([("the dialog", file)], ImmutableDictionary<string, YarnSignature>.Empty);
            var runner = new YarnRunner(program, new DialogTalk());
            var turn = runner.Start(file.Nodes[0].Title);
            for (var i = 0; i < choices.Length && choices[i] < turn.Options.Length; i++)
                turn = runner.Choose(turn.Position, turn.Options[choices[i]].Index)!;
            return turn;
        }
        catch (YarnException)
        {
            return null;
        }
    }
}
