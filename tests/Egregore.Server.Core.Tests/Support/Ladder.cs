namespace Egregore.Server.Core.Tests.Support;

/// <summary>Ranked matches of two teams, and casual ones that fill up while they run.</summary>
internal sealed partial class Ladder : Game
{
    public partial record Mode(int TeamSize = 1, bool IsCasual = false, string Map = "");

    [Table(Scope = Scope.Account)]
    public partial record Profile([Key] PeerId Player, Rating Rating);

    [Table]
    public partial record Setup([Key] int Id, string Map, int Expected);

    [Table]
    public partial record Seat([Key] PeerId Player, int? Team);

    [Table]
    public partial record NoShow([Key] PeerId Player);

    public override int PlayersMax => 8;

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Seats.Count == 2 && Setups.Find(0)?.Map == "small")
            throw ctx.Reject("The round has begun.");
        Seats.Put(new(ctx.Sender, ctx.TeamOf(ctx.Sender)));
    }

    protected override void OnLeave(ReducerContext ctx) => Seats.Delete(ctx.Sender);

    protected override void OnNoShow(ReducerContext ctx, PeerId player)
    {
        if (Setups.Find(0)!.Map == "brittle")
            throw new InvalidOperationException("a bug");
        NoShows.Put(new(player));
    }

    private MatchRules OnMatch(ReducerContext ctx, Mode mode) =>
        mode.TeamSize < 1
            ? throw ctx.Reject("A team needs a player.")
            : new MatchRules
            {
                Players = 2 * mode.TeamSize,
                PlayersMin = mode.IsCasual ? 2 : null,
                FillSeconds = mode.Map == "small" ? 0 : 10,
                Teams = 2,
                Backfill = mode.IsCasual,
                Skill = RatingOf(ctx.Sender).Mu,
                SkillWindow = 2,
                SkillWindowPerSecond = 1,
                SkillWindowMax = 20,
                TimeoutSeconds = 40,
            };

    private void OnCreate(ReducerContext ctx, Mode mode)
    {
        if (mode.Map == "closed")
            throw ctx.Reject("That map is closed.");
        Setups.Put(new(0, mode.Map, ctx.MatchedPlayers().Count));
        if (mode.Map == "locked")
            ctx.LockRoom();
    }

    private Rating RatingOf(PeerId player) => Profiles.Find(player)?.Rating ?? Rating.New;

    [Reducer(Internal = true)]
    private void Rate(ReducerContext ctx, PeerId player, double mu) => Profiles.Put(new(player, new Rating(mu, 3)));

    [Reducer]
    private void Ban(ReducerContext ctx, PeerId player) => ctx.Ban(Seats.Find(player)!.Player, minutes: 10, "Rude.");

    [Reducer]
    private void Win(ReducerContext ctx)
    {
        PeerId[] players = [ctx.Sender, ctx.MatchedPlayers().Single(one => one.Player != ctx.Sender).Player];
        foreach (var (player, rating) in players.Zip(Rating.Update([.. players.Select(RatingOf)])))
            Profiles.Put(new(player, rating));
    }
}
