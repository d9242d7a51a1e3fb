using Egregore;

/// <summary>Seats the players. Bots fill a small field, race on for leavers, and leave with the last person.</summary>
public sealed partial class Entrants(bool hasBots) : GameSystem
{
    public const int Seats = 32;

    /// <summary>Bots fill the field up to this size.</summary>
    public const int FilledSeats = 12;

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
        var isBot = ctx.IsBot(ctx.Sender);
        if (Racers.Find(ctx.Sender) is { } racer)
            Racers.Put(racer with { IsBot = isBot });
        else
            Admit(ctx, isBot);
        if (!isBot)
            AddBots(ctx);
    }

    protected override void OnLeave(ReducerContext ctx)
    {
        if (hasBots && Racers.Find(ctx.Sender) is { } leaver && ctx.KeepAsBot())
            Racers.Put(leaver with { IsBot = true });
        else
            Racers.Delete(ctx.Sender);
        if (Racers.Rows.All(racer => racer.IsBot))
            CloseRace(ctx);
    }

    private static void Admit(ReducerContext ctx, bool isBot)
    {
        if (Racers.Count >= FilledSeats && Placings.Standings().LastOrDefault(racer => racer.IsBot) is { } lastBot)
            ctx.RemoveBot(lastBot.Player);
        if (Racers.Count == Seats)
            throw ctx.Reject("The race is full.");
        var taken = Racers.Rows.Select(racer => racer.Seat);
        var seat = Enumerable.Range(0, Seats).Except(taken).First();
        Racing.PutAtCheckpoint(ctx, new Racer(ctx.Sender, seat, isBot, Points: 0, Place: 0, Checkpoint: 0));
    }

    private void AddBots(ReducerContext ctx)
    {
        if (!hasBots)
            return;
        var taken = Racers.Rows.Select(racer => NameOf(racer.Player)).ToArray();
        foreach (var name in BotNames.Except(taken).Take(FilledSeats - Racers.Count))
            ctx.AddBot(name);
    }

    private static void CloseRace(ReducerContext ctx)
    {
        foreach (var bot in ctx.Bots())
            ctx.RemoveBot(bot);
        Racing.Races.Clear();
    }
}
