using System.Globalization;
using System.Reflection;
using Egregore.Language;
using Egregore.Modules;
using static Egregore.Npcs.DialogsModule;

namespace Egregore.Npcs;

/// <summary>Runs a script for one player and one NPC in one transaction, and implements the built-in methods.</summary>
[ServerOnly]
internal sealed class DialogRun(ReducerContext context, Game game, DialogScript script, NpcsModule.Npc npc)
    : IYarnContext
{
    // Without a model, each <<listen>> is skipped, so a loop around one would never reach the player.
    private const int SkipsMax = 16;

    public DialogScript Script => script;

    public NpcsModule.Npc Partner => npc;

    /// <summary>Whether the options of the last turn are for the model.</summary>
    public bool IsListening { get; private set; }

    /// <summary>The node in which this NPC's dialog starts; null if it has none.</summary>
    public YarnNode? FirstNode =>
        script.Program.Find(script.Hash == 0 ? DialogScript.TitleOf(npc.Kind) : script.FirstTitle!);

    private Table<DialogVariable, string> Variables => context.Db.Table<DialogVariable, string>();

    public YarnTurn Start() => SkipListening(new YarnRunner(script.Program, this).Start(FirstNode!.Title));

    /// <summary>Null if the option is no longer available.</summary>
    public YarnTurn? Choose(DialogCursor cursor, int offered) =>
        new YarnRunner(script.Program, this).Choose(cursor.Position, cursor.Options[offered]) is { } turn
            ? SkipListening(turn)
            : null;

    public object? Load(string name) =>
        Variables.Find(KeyOf(name)) is not { } row ? null : row.Flag ?? row.Number ?? (object)row.Text;

    public void Store(string name, object value)
    {
        if (value.Equals(Load(name)))
            return;
        var owner = script.Hash == 0 ? default : npc.Id;
        Variables.Put(new(KeyOf(name), context.Sender, value as bool?, value as double?, value as string ?? "", owner));
    }

    public int Draw(int count) => context.Random.Next(count);

    public object? Invoke(string name, object[] arguments)
    {
        var method = script.Methods[name];
#pragma warning disable EGGAME108 // The methods take a ReducerContext, so the game's build checks them.
        var missing = Enumerable.Repeat(Type.Missing, method.GetParameters().Length - 1 - arguments.Length);
        return method.Invoke(
            method.DeclaringType == typeof(DialogRun)
                ? this
                : game.ActiveSystems.First(method.DeclaringType!.IsInstanceOfType),
            BindingFlags.DoNotWrapExceptions,
            binder: null,
            [context, .. arguments, .. missing],
            CultureInfo.InvariantCulture
        );
#pragma warning restore EGGAME108
    }

    [YarnFunction]
    internal static string Player(ReducerContext ctx) => BotRules.NameOf(ctx.Db, ctx.Sender);

    [YarnFunction]
    internal static string Npc(ReducerContext ctx) => ctx.FindNpc(ctx.TalkingTo())!.Name;

    [YarnFunction]
    internal static int Opinion(ReducerContext ctx) => ctx.Opinion(ctx.TalkingTo(), ctx.Sender);

    [YarnFunction]
    internal static bool Remembers(ReducerContext ctx, string deed) => ctx.KnowsDeed(ctx.TalkingTo(), ctx.Sender, deed);

    [YarnFunction]
    internal static string Rumour(ReducerContext ctx) =>
        Deeds
            .Of(ctx, ctx.TalkingTo())
            .Where(deed => deed.About != ctx.Sender && Deeds.IsNotable(deed))
            .MaxBy(deed => deed.AtMs)
            is { } newest
            ? $"{BotRules.NameOf(ctx.Db, newest.About)} {Deeds.Describe(ctx.Db, newest)}"
            : "";

    [YarnFunction]
    internal static bool HasModel(ReducerContext ctx) => ctx.Db.Table<DialogModel, int>().Count > 0;

    [YarnCommand]
    internal static void Remember(ReducerContext ctx, string deed, int weight = 0) =>
        ctx.RememberDeed(ctx.TalkingTo(), ctx.Sender, deed, weight);

    [YarnCommand]
    internal void Listen(ReducerContext _) => IsListening = true;

    /// <summary>Takes the fallback of each <c>listen</c> at which no model could choose.</summary>
    private YarnTurn SkipListening(YarnTurn turn)
    {
        for (var skips = 0; IsListening && (turn.Options.Length == 1 || !HasModel(context)); skips++)
        {
            if (skips == SkipsMax)
                throw new YarnException($"The dialog of {npc.Name} loops around <<listen>> without other options.");
            IsListening = false;
            var next = new YarnRunner(script.Program, this).Choose(turn.Position, turn.Options[^1].Index)!;
            turn = next.Lines is [var first, .. var rest]
                ? next with
                {
                    Lines = [.. turn.Lines, first with { WaitMs = turn.WaitMs + first.WaitMs }, .. rest],
                }
                : next with
                {
                    Lines = turn.Lines,
                    WaitMs = turn.WaitMs + next.WaitMs,
                };
        }
        return script.Hash == 0 ? turn : Filter(turn);
    }

    // A script can put words together from values that no validator has tried.
    private static YarnTurn Filter(YarnTurn turn) =>
        turn with
        {
            Lines =
            [
                .. turn.Lines.Select(line => line with { Speaker = Filter(line.Speaker), Text = Filter(line.Text) }),
            ],
            Options = [.. turn.Options.Select(option => (option.Index, Filter(option.Text)))],
        };

    private static string Filter(string text) => LanguageFilter.Default.Check(text) is null ? text : "…";

    // An NPC's own script has its own variables, so it cannot change those of the game's script.
    private string KeyOf(string name) =>
        script.Hash == 0 ? $"{context.Sender} {name}" : $"{context.Sender}{npc.Id} {name}";
}
