namespace Egregore.Games;

/// <summary>A game with secrets and a timer, which players save. Tests also serve it.</summary>
public sealed partial class Cellar : Game
{
    public partial record Rules(int TeamSize = 0);

    [Table]
    public partial record Barrel([Key(Auto = true)] int Id, string Label);

    [Table]
    public partial record Hand([Key, Owner] PeerId Player, string Card);

    [Table(Private = true)]
    public partial record Fuse([Key] int Id, ScheduledId Call);

    [Table]
    public partial record Note([Key(Auto = true)] int Id, string Text);

    [Table(Scope = Scope.Game)]
    public partial record UsedSave([Key] long Id);

    public override int SaveSlots => 2;

    public override int SaveBytesMax => 100_000;

    public override bool AllowsSaveFiles => true;

    protected override void OnLoad(ReducerContext ctx, SavedRoom save)
    {
        if (save.Title == "once" && UsedSaves.Contains(save.Id))
            throw ctx.Reject("That save is used.");
        ctx.AllowSharedChanges();
        UsedSaves.Put(new(save.Id));
        Notes.Insert(new(0, ctx.Sender == save.Owner ? "loaded by its owner" : "loaded by another"));
    }

    private void OnCreate(ReducerContext ctx, Rules rules) => Notes.Insert(new(0, "created"));

    private MatchRules OnMatch(ReducerContext ctx, Rules rules) =>
        rules.TeamSize == 0 ? OnMatch(ctx) : new() { Players = 2 * rules.TeamSize, Teams = 2 };

    [Reducer]
    private int Fill(ReducerContext ctx, int count, int length)
    {
        for (var i = 1; i < count; i++)
            Barrels.Insert(new(0, new string('x', length)));
        return Barrels.Insert(new(0, "last")).Id;
    }

    [Reducer]
    private void Drain(ReducerContext ctx) => Array.ForEach([.. Barrels.Rows], barrel => Barrels.Delete(barrel.Id));

    [Reducer]
    private void Hold(ReducerContext ctx, string card) => Hands.Put(new(ctx.Sender, card));

    [Reducer]
    private void Light(ReducerContext ctx, int id, int seconds) =>
        Fuses.Put(new(id, ctx.Schedule(Calls.Blow(id), ctx.WorldTimeMs + (seconds * 1_000))));

    [Reducer]
    private bool Cut(ReducerContext ctx, int id) => ctx.Cancel(Fuses.Find(id)!.Call);

    [Reducer(Internal = true)]
    private void Blow(ReducerContext ctx, int id) => Notes.Insert(new(0, $"bang {id}"));

    [Reducer]
    private void Save(ReducerContext ctx, int slot, string title)
    {
        if (title == "quit")
            ctx.CloseRoom("Saved.");
        ctx.Save(slot, title);
        if (title == "regret")
            throw ctx.Reject("No.");
    }

    [Reducer]
    private bool Forget(ReducerContext ctx, int slot) => ctx.DeleteSave(slot);
}
