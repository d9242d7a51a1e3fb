using Egregore.Content.Words;

namespace Egregore.Content.Dialogs;

/// <summary>What a dialog may be.</summary>
internal static class DialogRules
{
    public const int YarnLengthMax = 8_000;
    public const int NodesMax = 24;

    /// <summary>What is wrong, as one sentence; null if nothing is.</summary>
    public static string? Check(Dialog dialog)
    {
        if ((int)dialog.Topic >= Names.Topics.Length)
            return $"The dialog's topic is {(int)dialog.Topic}; the last one is {Names.Topics.Length - 1}.";
        if (dialog.Yarn.Length > YarnLengthMax)
            return $"The dialog's file has {dialog.Yarn.Length} characters; it may have {YarnLengthMax}.";
        if (SharedYarn.Parse(dialog.Yarn, out var file) is { } unread)
            return unread;
        if (file.Nodes.Length > NodesMax)
            return $"The dialog has {file.Nodes.Length} nodes; it may have {NodesMax}.";
        for (var i = 0; i < file.Nodes.Length; i++)
        {
            for (var j = 0; j < i; j++)
            {
                if (file.Nodes[i].Title == file.Nodes[j].Title)
                    return $"The dialog has two nodes called {file.Nodes[i].Title}; jumps need one.";
            }
        }
        // What the parser drops would be text that nobody checks.
        return file.Write() == dialog.Yarn
            ? DialogPlayer.Play(file)
            : "The dialog's file is not written as YarnFile writes it; comments and hashtags must not be in it.";
    }
}
