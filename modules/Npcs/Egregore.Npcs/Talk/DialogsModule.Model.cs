using System.Collections.Immutable;
using System.Globalization;
using Egregore.Language;

namespace Egregore.Npcs;

/// <content>The language model. An effect asks it, and <see cref="DialogWorld"/> then continues the dialog.</content>
public sealed partial class DialogsModule
{
    private const int TextLengthMax = 200;
    private const int ModelTimeoutSeconds = 15;

    /// <summary>
    /// Decides whether a player's text may reach the model, and whether the model's text may reach the player. It is
    /// asked in addition to the built-in language filter, on any thread, and must be deterministic. Default null.
    /// </summary>
    public Func<string, bool>? AllowsText { get; init; }

    /// <summary>Has a row if this server has a model. Rules read that from a row, so that replays match.</summary>
    [Table(Durable = false, Private = true)]
    internal partial record DialogModel([Key] int Id);

    /// <summary>The model's choice among the offered options, and its line. -1 means the fallback.</summary>
    [Table(Durable = false, Private = true)]
    internal partial record ModelAnswer([Key] PeerId Player, int Choice, string Text);

    internal readonly record struct ModelRequest(int Turn, int Choices, long AtMs);

    /// <summary>Says something to an NPC that listens, in at most 200 characters.</summary>
    [Reducer]
    private void TellNpc(ReducerContext ctx, int turn, string text)
    {
        var (run, cursor) = Resume(ctx, turn, ConversationState.Listening);
        if (ModelPrompt.CheckText(text, TextLengthMax, AllowsText) is { } complaint)
            throw ctx.Reject(complaint);
        var history = cursor.History.Add(ModelPrompt.HistoryEntry("player", text));
        var conversation = Conversations.Find(ctx.Sender)!;
        Conversations.Put(conversation with { State = ConversationState.Waiting });
        DialogCursors.Put(cursor with { History = history, AtMs = ctx.WorldTimeMs });
        Hold(ctx, conversation.Npc, isWaiting: true);
        var choices = cursor.Texts[..^1];
        var request = new ModelRequest(turn, choices.Length, ctx.WorldTimeMs);
        ctx.Start(Calls.AskModel(request, [ModelPrompt.Instructions(ctx, run, choices), .. history]));
    }

    /// <returns>The index of the choice, a space and the line; empty if there is no usable answer.</returns>
    [Effect(
        Attempts = 1,
        TimeoutSeconds = ModelTimeoutSeconds,
        OnSuccess = nameof(OnAnswer),
        OnFailure = nameof(OnSilence)
    )]
    private async Task<string> AskModel(EffectContext ctx, ModelRequest request, ImmutableArray<string> prompt)
    {
        var answer = await NpcModel
            .Of(ctx.Services)
            .QueryAsync(ctx, new(prompt[0], prompt[1..], request.Choices, AllowsText), request.AtMs)
            .ConfigureAwait(false);
        return answer is var (choice, text) ? $"{choice} {text}" : "";
    }

    // The game's commands do not run here: one that rejects would leave a failed effect behind.
    private void OnAnswer(ReducerContext ctx, ModelRequest request, ImmutableArray<string> _, string answer)
    {
        if (Conversations.Find(ctx.Sender)?.Turn != request.Turn)
            return;
        ModelAnswers.Put(
            answer.Split(' ', 2) is [var choice, var text]
                ? new(ctx.Sender, int.Parse(choice, CultureInfo.InvariantCulture), text)
                : new(ctx.Sender, -1, "")
        );
    }

    private void OnSilence(ReducerContext ctx, ModelRequest request, ImmutableArray<string> prompt, string _) =>
        OnAnswer(ctx, request, prompt, answer: "");

    /// <summary>Runs as the player: takes the model's choice, or else the fallback.</summary>
    [Reducer(Internal = true)]
    private void ContinueDialog(ReducerContext ctx, bool isFallback)
    {
        var answer = ModelAnswers.Find(ctx.Sender)!;
        ModelAnswers.Delete(ctx.Sender);
        var (run, cursor) = Resume(ctx, Conversations.Find(ctx.Sender)!.Turn, ConversationState.Waiting);
        var next =
            !isFallback && answer.Choice >= 0 && run.Choose(cursor, answer.Choice) is { } chosen
                ? chosen with
                {
                    Lines = chosen.Lines.Insert(0, new YarnSpeech(run.Partner.Name, answer.Text, ["generated"])),
                }
                : run.Choose(cursor, cursor.Options.Length - 1)!;
        Show(ctx, run, next, cursor.History);
    }

    [Reducer(Internal = true)]
    private void AnnounceModel(ReducerContext ctx) => DialogModels.Put(new(0));
}
