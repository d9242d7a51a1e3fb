using Egregore.Content.Words;
using Egregore.Language;

namespace Egregore.Content.Dialogs;

/// <summary>Validates dialogs.</summary>
internal static class DialogRules
{
    public const int YarnLengthMax = 8_000;
    public const int NodesMax = 24;

    private const int VariablesMax = 16;

    /// <summary>The functions that <c>DialogsModule</c> gives to every script.</summary>
    private static readonly Dictionary<string, YarnSignature> NpcFunctions = new()
    {
        ["player"] = new(typeof(string), []),
        ["npc"] = new(typeof(string), []),
        ["rumour"] = new(typeof(string), []),
        ["opinion"] = new(typeof(int), []),
        ["remembers"] = new(typeof(bool), [typeof(string)]),
    };

    /// <summary>Returns a sentence that says what is wrong, or null.</summary>
    public static string? Check(Dialog dialog, ContentOptions options)
    {
        if ((int)dialog.Topic >= Names.Topics.Length)
            return "The dialog's topic is unknown.";
        if (dialog.Yarn.Length > YarnLengthMax)
            return $"The dialog's file has {dialog.Yarn.Length} characters; the limit is {YarnLengthMax}.";
        if (SharedYarn.Parse(dialog.Yarn, out var file) is { } unread)
            return unread;
        if (file.Nodes.Length > NodesMax)
            return $"The dialog has {file.Nodes.Length} nodes; the limit is {NodesMax}.";
        if (CountVariables(file) is > VariablesMax and var count)
            return $"The dialog has {count} variables and uses of <<once>>; the limit is {VariablesMax}.";
        // Text that the parser drops would escape the language filter.
        return file.Write() == dialog.Yarn
            ? Play(file, options)
            : "The dialog's file must be formatted as YarnFile writes it, without comments or hashtags.";
    }

    // A server stores each of them for each player.
    private static int CountVariables(YarnFile file)
    {
        var statements = file.Nodes.SelectMany(SharedYarn.StatementsOf).ToArray();
        return statements.Select(SharedYarn.VariableOf).OfType<string>().Distinct().Count()
            + statements.OfType<YarnFork>().Sum(fork => fork.Branches.Count(branch => branch.IsOnce));
    }

    /// <summary>Checks names and types, and plays the dialog. Returns the problem, or null.</summary>
    public static string? Play(YarnFile file, ContentOptions options)
    {
        try
        {
            var methods = options.DialogMethods.UnionBy(NpcFunctions, method => method.Key).ToDictionary();
            var computed = DialogPlayer.Play(file, methods).Except(ContentTexts.OfYarn(file).Select(one => one.Text));
            return computed
                .Where(text => text is not "")
                .Select(text => TextRules.Check("A computed text", text, ContentTexts.LineLengthMax, options.Language))
                .FirstOrDefault(problem => problem is not null);
        }
        catch (YarnException error)
        {
            return error.Message;
        }
    }
}
