namespace Egregore.Server.Core.Tests.Support;

/// <summary>Has a shared table of each kind.</summary>
internal sealed partial class League : Game
{
    [Table(Scope = Scope.Account)]
    public partial record Record([Key] PeerId Player, [Ranked] int Wins, int Visits);

    [Table(Scope = Scope.Account)]
    public partial record Item([Key(Auto = true)] long Id, [Owner] PeerId Player, string Kind);

    [Table(Scope = Scope.Account, Private = true)]
    public partial record Secret([Key] PeerId Player, string Text, [Ranked] int Skill);

    [Table(Scope = Scope.Account)]
    public partial record Lap(
        [Key] string Id,
        [Index] PeerId Player,
        int Season,
        [Ranked(Per = "Season", Ascending = true)] double Seconds
    );

    [Table(Scope = Scope.Game)]
    public partial record Jackpot([Key] int Id, long Coins);

    [Table(Scope = Scope.Game)]
    public partial record Clan([Key] string Name, [Ranked] int Points);

    [Table(Scope = Scope.Account)]
    public partial record Rumour([Key] int Id, [Private, Index] PeerId Author, [Ranked] int Likes);

    [Table(Scope = Scope.Account)]
    public partial record Purse(
        [Key, Owner] PeerId Player,
        [Ranked(Public = false)] int Coins,
        [Ranked(Public = true)] int Fame
    );

    [Table]
    public partial record Note([Key] int Id, string Text);

    public override int SpectatorsMax => 1;

    protected override void OnLeave(ReducerContext ctx) =>
        Records.Put(RecordOf(ctx.Sender) with { Visits = RecordOf(ctx.Sender).Visits + 1 });

    private Record RecordOf(PeerId player) => Records.Find(player) ?? new Record(player, 0, 0);

    [Reducer(Predicted = true)]
    private void Win(ReducerContext ctx, PeerId player, int wins) =>
        Records.Put(RecordOf(player) with { Wins = RecordOf(player).Wins + wins });

    [Reducer]
    private void WinLater(ReducerContext ctx, PeerId player) =>
        ctx.Schedule(Calls.Win(player, RecordOf(player).Wins + 1), ctx.WorldTimeMs + 1_000);

    [Reducer]
    private void Whisper(ReducerContext ctx, int likes) => Rumours.Put(new Rumour(1, ctx.Sender, likes));

    [Reducer]
    private long Loot(ReducerContext ctx, string kind) => Items.Insert(new Item(0, ctx.Sender, kind)).Id;

    [Reducer]
    private void Give(ReducerContext ctx, long item, PeerId to) => Items.Put(Items.Find(item)! with { Player = to });

    [Reducer]
    private void Hide(ReducerContext ctx, string text) => Secrets.Put(new Secret(ctx.Sender, text, 1));

    [Reducer]
    private void Race(ReducerContext ctx, int season, double seconds) =>
        Laps.Put(new Lap($"{season}:{ctx.Sender}", ctx.Sender, season, seconds));

    [Reducer]
    private void Raise(ReducerContext ctx, int id, bool fails)
    {
        Jackpots.Put(new Jackpot(id, (Jackpots.Find(id)?.Coins ?? 0) + 1));
        Notes.Put(new Note(0, "raised"));
        if (fails)
            throw new InvalidOperationException("after the writes");
    }

    [Reducer]
    private void Score(ReducerContext ctx, string clan, int points)
    {
        if (points < 0)
            Clans.Delete(clan);
        else
            Clans.Put(new Clan(clan, points));
    }

    /// <summary>Reads a ranking, and writes the result to a room table.</summary>
    [Reducer]
    private string Report(ReducerContext ctx, string clan)
    {
        var ranking = ClansByPoints;
        var text = $"{ranking.Count} {ranking.RankOf(clan)} {Show(ranking.Top(3))} {Show(ranking.Around(clan, 1))}";
        Notes.Put(new Note(1, text));
        return text;

        static string Show(IEnumerable<RankedRow<Clan>> rows) =>
            string.Join(',', rows.Select(one => one.Rank + one.Row.Name));
    }

    [Reducer]
    private int SumClans(ReducerContext ctx) => Clans.Rows.Sum(clan => clan.Points);

    [Reducer]
    private void Scribble(ReducerContext ctx, int rows)
    {
        for (var id = 0; id < rows; id++)
            Notes.Put(new Note(10 + id, new string('x', 4_000)));
        Win(ctx, ctx.Sender, 1);
    }
}
