using Egregore;
using Egregore.Npcs;

/// <summary>Seats the players. Bots take the free seats, and leave with the last person.</summary>
public sealed partial class Entrants(bool hasBots) : GameSystem
{
    public const int Seats = 12;

    private static readonly string[] BotNames =
    [
        "Bean",
        "Chip",
        "Fig",
        "Fizz",
        "Gum",
        "Jam",
        "Mochi",
        "Nut",
        "Pip",
        "Plum",
        "Taco",
        "Zest",
    ];

    /// <summary>A person or a bot. Its place is 0 until it finishes, and its checkpoint is 0 at the start.</summary>
    [Table(Durable = false)]
    public partial record Racer([Key] PeerId Player, int Seat, bool IsBot, int Points, int Place, int Checkpoint);

    protected override void OnJoin(ReducerContext ctx)
    {
        var isBot = ctx.IsNpc(ctx.Sender);
        if (!Racers.Contains(ctx.Sender))
            Admit(ctx, isBot);
        if (!isBot)
            AddBots(ctx);
    }

    protected override void OnLeave(ReducerContext ctx)
    {
        if (!Racers.Delete(ctx.Sender) || ctx.IsNpc(ctx.Sender))
            return;
        if (Racers.Rows.Any(racer => !racer.IsBot))
            AddBots(ctx);
        else
            CloseRace(ctx);
    }

    private static void Admit(ReducerContext ctx, bool isBot)
    {
        var isFull = Racers.Count == Seats;
        if (isFull && isBot)
        {
            ctx.Despawn(ctx.Sender);
            return;
        }

        if (isFull)
            RemoveLastBot(ctx);
        var taken = Racers.Rows.Select(racer => racer.Seat);
        var seat = Enumerable.Range(0, Seats).Except(taken).First();
        Racing.PutAtCheckpoint(ctx, new Racer(ctx.Sender, seat, isBot, Points: 0, Place: 0, Checkpoint: 0));
    }

    private static void RemoveLastBot(ReducerContext ctx)
    {
        var bot = Placings.Standings().LastOrDefault(racer => racer.IsBot) ?? throw ctx.Reject("The race is full.");
        ctx.Despawn(bot.Player);
        Racers.Delete(bot.Player);
    }

    private void AddBots(ReducerContext ctx)
    {
        if (!hasBots)
            return;
        var taken = Racers.Rows.Select(racer => ctx.FindNpc(racer.Player)?.Name).ToArray();
        foreach (var name in BotNames.Except(taken).Take(Seats - Racers.Count))
            ctx.Spawn<Autopilot.Bot>(name);
    }

    private static void CloseRace(ReducerContext ctx)
    {
        foreach (var bot in Racers.Rows)
            ctx.Despawn(bot.Player);
        Racing.Races.Clear();
    }
}
