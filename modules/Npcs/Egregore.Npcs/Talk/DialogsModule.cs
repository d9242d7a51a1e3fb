using System.Collections.Immutable;
using Egregore.Language;
using Egregore.Modules;

namespace Egregore.Npcs;

/// <summary>What a conversation waits for.</summary>
public enum ConversationState
{
    /// <summary>The player chooses one of the options, with <c>ChooseOption</c>.</summary>
    Choosing,

    /// <summary>The player says something in its own words, with <c>TellNpc</c>.</summary>
    Listening,

    /// <summary>The language model has not answered yet.</summary>
    Waiting,

    /// <summary>The dialog has ended. Its last lines stay until the player closes it or walks away.</summary>
    Over,
}

/// <summary>
/// Lets players talk to NPCs, in dialogs that are written in Yarn. A dialog starts in the node that is titled like the
/// NPC's kind: <c>Smith</c> for the class <c>Smith</c>. The game must also list <see cref="NpcsModule"/>.
/// </summary>
/// <remarks>
/// Dialogs run in reducers on the server, wherever the NPC's mind runs. An error in a script stops the server from
/// starting, and names the file and the line.
/// </remarks>
/// <param name="game">
/// The game, whose <see cref="YarnCommandAttribute">commands</see> and
/// <see cref="YarnFunctionAttribute">functions</see> the scripts can use.
/// </param>
/// <param name="scripts">
/// Texts in Yarn; browsers can download these. If there is none, the module reads the <c>.yarn</c> files of the game's
/// project, which stay on the server.
/// </param>
public sealed partial class DialogsModule(Game game, params string[] scripts) : Module
{
    private const int HistoryMax = 8;
    private const int DroppedAtOnceMax = 1_000;

    /// <summary>
    /// How near a player must be to start a dialog, 0.1 to 100,000 units. It ends at twice that distance. Default 3.
    /// </summary>
    public double Range
    {
        get;
        init => field = Bounds.Within(value, 0.1, 100_000);
    } = 3;

    /// <summary>After how many seconds without a choice a conversation ends. 30 to 86,400; default 120.</summary>
    public int IdleSeconds
    {
        get;
        init => field = Bounds.Within(value, 30, 86_400);
    } = 120;

    /// <summary>
    /// For how many seconds an NPC stands still and waits for each choice, 0 to 86,400. 0 lets it continue its plan.
    /// Default 30.
    /// </summary>
    public int PauseSeconds
    {
        get;
        init => field = Bounds.Within(value, 0, 86_400);
    } = 30;

    /// <summary>
    /// Returns an NPC's own script, of at most 16,000 characters, or null for that of its kind. Such a script starts in
    /// its first node, has its own variables, and can use only built-in functions and <see cref="ScriptMethods"/>.
    /// Its lines and options pass through the language filter.
    /// </summary>
    public Func<ReducerContext, PeerId, string?>? ScriptOf { get; init; }

    /// <summary>
    /// The commands and functions that such a script may use, by their names in Yarn. If players write scripts, these
    /// methods must distrust their arguments as reducers do, and can run thousands of times in a turn. Default: none.
    /// </summary>
    public ImmutableArray<string> ScriptMethods { get; init; } = [];

    /// <summary>A player's current conversation. Only that player receives the row.</summary>
    /// <param name="Player">The player.</param>
    /// <param name="Npc">The NPC that it talks to.</param>
    /// <param name="Turn">Identifies this turn, so that a late or repeated call cannot answer the next one.</param>
    /// <param name="State">What the conversation waits for.</param>
    /// <param name="Speakers">For each line, its speaker; empty for narration.</param>
    /// <param name="Lines">What has been said since the player's last choice.</param>
    /// <param name="Tags">For each line, its hashtags, without <c>#</c> and separated by spaces.</param>
    /// <param name="Options">What the player can choose.</param>
    /// <param name="WaitsMs">
    /// The pauses of <c>&lt;&lt;wait&gt;&gt;</c> in milliseconds: one before each line, and one after the last. Empty
    /// if the turn has none.
    /// </param>
    [Table(Durable = false)]
    public partial record Conversation(
        [Key, Owner] PeerId Player,
        [Index] PeerId Npc,
        int Turn,
        ConversationState State,
        ImmutableArray<string> Speakers,
        ImmutableArray<string> Lines,
        ImmutableArray<string> Tags,
        ImmutableArray<string> Options,
        ImmutableArray<int> WaitsMs
    );

    /// <summary>The part of a conversation that the player does not get.</summary>
    /// <param name="Player">The player.</param>
    /// <param name="Script">See <see cref="DialogScript.Hash"/>.</param>
    /// <param name="AtMs">When the turn began.</param>
    /// <param name="Position">Where the script waits.</param>
    /// <param name="Options">The index of each offered option in its group.</param>
    /// <param name="Texts">The text of each option.</param>
    /// <param name="History">What was said last, for the model.</param>
    [Table(Durable = false, Private = true)]
    internal partial record DialogCursor(
        [Key] PeerId Player,
        long Script,
        long AtMs,
        ImmutableArray<int> Position,
        ImmutableArray<int> Options,
        ImmutableArray<string> Texts,
        ImmutableArray<string> History
    );

    /// <summary>
    /// A player's value of a Yarn variable. It is a string if it is neither a flag nor a number. A variable of an NPC's
    /// own script names that NPC, and is deleted with it.
    /// </summary>
    [Table(Private = true)]
    internal partial record DialogVariable(
        [Key] string Id,
        PeerId Player,
        bool? Flag,
        double? Number,
        string Text,
        [Index] PeerId Npc = default
    );

    /// <inheritdoc/>
    [ServerOnly]
    public override WorldModule CreateWorld(IWorldModuleContext world)
    {
        var npcs = world.Transactor.Definition.Modules.OfType<NpcsModule>().FirstOrDefault()
            ?? throw new ArgumentException("DialogsModule needs NPCs: add an NpcsModule to the game's Modules.");
        try
        {
            var script = DialogScript.OfGame(game, scripts);
            _ = script.Expose(ScriptMethods);
            if (script.FirstTitle is null && ScriptOf is null)
                throw new YarnException("DialogsModule has no dialog: add a .yarn file to the game's project.");
            var titles = npcs.Kinds.Select(kind => DialogScript.TitleOf(kind.Name)).ToArray();
            if (script.FirstTitle is not null && titles.All(title => script.Program.Find(title) is null))
            {
                throw new YarnException(
                    $"No dialog can start: title its first node like a kind of NPC ({string.Join(", ", titles)})."
                );
            }
        }
        catch (YarnException error)
        {
            throw new EgregoreEnvironmentException(error.Message, error);
        }
        return new DialogWorld(world);
    }

    /// <inheritdoc/>
    protected override void OnLeave(ReducerContext ctx)
    {
        End(ctx, ctx.Sender);
        if (ctx.IsNpc(ctx.Sender))
            DropVariables(ctx, ctx.Sender);
    }

    [Reducer(Internal = true)]
    private void DropVariables(ReducerContext ctx, PeerId npc)
    {
        foreach (var variable in DialogVariablesByNpc(npc).Take(DroppedAtOnceMax).ToArray())
            DialogVariables.Delete(variable.Id);
        if (DialogVariablesByNpc(npc).Count > 0)
            ctx.Schedule(Calls.DropVariables(npc), ctx.WorldTimeMs + 1);
    }

    /// <summary>Starts a conversation with an NPC in range, in place of the player's current one.</summary>
    [Reducer]
    private void StartDialog(ReducerContext ctx, PeerId npc)
    {
        if (ctx.IsNpc(ctx.Sender))
            throw ctx.Reject("NPCs do not talk to each other.");
        // One reason for both, so that a player cannot find out whether a hidden NPC exists.
        if (!ctx.IsNpc(npc) || !IsWithin(ctx, ctx.Sender, npc, Range))
            throw ctx.Reject("You are too far away.");
        var run = RunWith(ctx, npc);
        if (run.FirstNode is null)
            throw ctx.Reject($"{run.Partner.Name} has nothing to say.");
        End(ctx, ctx.Sender);
        Conversations.Put(new(ctx.Sender, npc, 0, ConversationState.Over, [], [], [], [], []));
        Show(ctx, run, run.Start(), history: []);
    }

    /// <summary>Takes the option with that index in <see cref="Conversation.Options"/>.</summary>
    [Reducer]
    private void ChooseOption(ReducerContext ctx, int turn, int index)
    {
        var (run, cursor) = Resume(ctx, turn, ConversationState.Choosing);
        if ((uint)index >= cursor.Options.Length)
            throw ctx.Reject("That option is not offered.");
        var next = run.Choose(cursor, index) ?? throw ctx.Reject("That is no longer possible.");
        Show(ctx, run, next, cursor.History.Add(ModelPrompt.HistoryEntry("player", cursor.Texts[index])));
    }

    /// <summary>Ends the player's conversation, if it has one.</summary>
    [Reducer]
    private void EndDialog(ReducerContext ctx) => End(ctx, ctx.Sender);

    /// <summary>Ends those of these players' conversations that are idle or out of range.</summary>
    [Reducer(Internal = true)]
    private void CheckDialogs(ReducerContext ctx, ImmutableArray<PeerId> players)
    {
        foreach (var player in players)
        {
            if (
                Conversations.Find(player) is { } conversation
                && (
                    !(ctx.WorldTimeMs - DialogCursors.Find(player)?.AtMs < IdleSeconds * 1_000L)
                    || !IsWithin(ctx, player, conversation.Npc, 2 * Range)
                )
            )
            {
                End(ctx, player);
            }
        }
    }

    private (DialogRun Run, DialogCursor Cursor) Resume(ReducerContext ctx, int turn, ConversationState state)
    {
        if (Conversations.Find(ctx.Sender) is not { } conversation || conversation.Turn != turn)
            throw ctx.Reject("The conversation has moved on.");
        if (conversation.State != state)
            throw ctx.Reject("That option is not offered.");
        if (!ctx.IsNpc(conversation.Npc) || !IsWithin(ctx, ctx.Sender, conversation.Npc, 2 * Range))
            throw ctx.Reject("You are too far away.");
        var (run, cursor) = (RunWith(ctx, conversation.Npc), DialogCursors.Find(ctx.Sender)!);
        return run.Script.Hash == cursor.Script ? (run, cursor) : throw ctx.Reject("The conversation has moved on.");
    }

    private DialogRun RunWith(ReducerContext ctx, PeerId id)
    {
        var npc = ctx.FindNpc(id)!;
        var script = DialogScript.OfGame(game, scripts);
        if (ScriptOf?.Invoke(ctx, id) is { } own)
            script = DialogScript.OfNpc(npc.Name, own, script.Expose(ScriptMethods));
        return new DialogRun(ctx, game, script, npc);
    }

    /// <summary>Makes a turn the sender's current one.</summary>
    private void Show(ReducerContext ctx, DialogRun run, YarnTurn turn, ImmutableArray<string> history)
    {
        var state =
            turn.Options.IsEmpty ? ConversationState.Over
            : run.IsListening ? ConversationState.Listening
            : ConversationState.Choosing;
        ImmutableArray<string> texts = [.. turn.Options.Select(option => option.Text)];
        ImmutableArray<int> waits = [.. turn.Lines.Select(line => line.WaitMs), turn.WaitMs];
        Conversations.Put(
            new(
                ctx.Sender,
                run.Partner.Id,
                ctx.Random.Next(1, int.MaxValue),
                state,
                [.. turn.Lines.Select(line => line.Speaker)],
                [.. turn.Lines.Select(line => line.Text)],
                [.. turn.Lines.Select(line => string.Join(' ', line.Tags))],
                state == ConversationState.Choosing ? texts : [],
                waits.Any(ms => ms > 0) ? waits : []
            )
        );
        var entries = turn.Lines.Select(line =>
            ModelPrompt.HistoryEntry(line.Speaker.Length > 0 ? "npc" : "narrator", line.Text)
        );
        DialogCursors.Put(
            new(
                ctx.Sender,
                run.Script.Hash,
                ctx.WorldTimeMs,
                turn.Position,
                [.. turn.Options.Select(option => option.Index)],
                texts,
                DialogRun.HasModel(ctx) ? [.. history.Concat(entries).TakeLast(HistoryMax)] : []
            )
        );
        Hold(ctx, run.Partner.Id, state != ConversationState.Over);
    }

    private void End(ReducerContext ctx, PeerId player)
    {
        if (Conversations.Find(player) is not { } conversation)
            return;
        Conversations.Delete(player);
        DialogCursors.Delete(player);
        ModelAnswers.Delete(player);
        if (conversation.State != ConversationState.Over)
            Hold(ctx, conversation.Npc, isWaiting: false);
    }

    private void Hold(ReducerContext ctx, PeerId npc, bool isWaiting)
    {
        if (PauseSeconds == 0 || !ctx.IsNpc(npc))
            return;
        if (isWaiting)
            ctx.Pause(npc, PauseSeconds);
        else if (ConversationsByNpc(npc).All(other => other.State == ConversationState.Over))
            ctx.Pause(npc, 0);
    }

    private static bool IsWithin(ReducerContext ctx, PeerId player, PeerId npc, double range) =>
        ctx.PositionOf(player) is { } here && ctx.PositionOf(npc)?.DistanceTo(here) <= range;
}

/// <summary>What a game's rules can ask about dialogs.</summary>
public static class DialogRules
{
    /// <summary>The NPC that the sender talks to, as in a Yarn command; <c>default</c> if there is none.</summary>
    /// <exception cref="InvalidOperationException">The game does not list <see cref="DialogsModule"/>.</exception>
    public static PeerId TalkingTo(this ReducerContext ctx) =>
        ctx.Db.Table<DialogsModule.Conversation, PeerId>().Find(ctx.Sender)?.Npc ?? default;
}
