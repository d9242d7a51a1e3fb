using Egregore;

/// <summary>Two players drop discs into seven columns; four in a row win.</summary>
public sealed partial class FourInARow : Game
{
    private const int Columns = 7,
        Rows = 6;

    /// <summary>A player's place at the board: 1 begins.</summary>
    [Table]
    public partial record Seat([Key] PeerId Player, int Number);

    /// <summary>A disc; row 0 is the lowest.</summary>
    [Table]
    public partial record Disc([Key] int Place, int Column, int Row, int Number);

    /// <summary>Whose turn it is, and who has won: 0 nobody yet, 3 nobody at all.</summary>
    [Table]
    public partial record Match([Key] int Id, int Turn, int Winner);

    /// <summary>Whose discs are on the board, also after their player left.</summary>
    [Table(Private = true)]
    public partial record Side([Key] int Number, PeerId Player);

    public override int PlayersMax => 2;

    public override int? RoomKeepMinutes => 0;

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Seats.Contains(ctx.Sender))
            return;
        var number = Seats.Rows.Any(seat => seat.Number == 1) ? 2 : 1;
        // A returning player continues the match; a new player starts another.
        if (Seats.Count == 0 && Sides.Find(2)?.Player == ctx.Sender)
            number = 2;
        if (Sides.Find(number)?.Player != ctx.Sender)
            Begin();
        Sides.Put(new Side(number, ctx.Sender));
        Seats.Put(new Seat(ctx.Sender, number));
    }

    protected override void OnLeave(ReducerContext ctx) => Seats.Delete(ctx.Sender);

    [Reducer(Predicted = true)]
    private void Drop(ReducerContext ctx, int column)
    {
        var match = Matches.Find(0)!;
        var own = Seats.Find(ctx.Sender)!.Number;
        if (match.Winner != 0)
            throw ctx.Reject("The match is over.");
        if (match.Turn != own || Seats.Count < 2)
            throw ctx.Reject("It is not your turn.");
        if (column is < 0 or >= Columns || NumberAt(column, Rows - 1) != 0)
            throw ctx.Reject("There is no place.");
        var row = 0;
        while (NumberAt(column, row) != 0)
            row++;
        Discs.Put(new Disc((row * Columns) + column, column, row, own));
        var winner =
            HasWon(column, row, own) ? own
            : Discs.Count == Columns * Rows ? 3
            : 0;
        Matches.Put(match with { Turn = 3 - own, Winner = winner });
    }

    [Reducer]
    private void Again(ReducerContext ctx)
    {
        if (Matches.Find(0)!.Winner == 0)
            throw ctx.Reject("The match is not over.");
        Begin();
    }

    private void Begin()
    {
        foreach (var disc in Discs.Rows.ToArray())
            Discs.Delete(disc.Place);
        Matches.Put(new Match(0, Matches.Find(0)?.Turn ?? 1, 0));
    }

    private bool HasWon(int column, int row, int number) =>
        new[] { (1, 0), (0, 1), (1, 1), (1, -1) }.Any(way =>
            1 + Count(column, row, way.Item1, way.Item2, number) + Count(column, row, -way.Item1, -way.Item2, number)
            >= 4
        );

    private int Count(int column, int row, int right, int up, int number)
    {
        var count = 0;
        while (NumberAt(column + ((count + 1) * right), row + ((count + 1) * up)) == number)
            count++;
        return count;
    }

    private int NumberAt(int column, int row) =>
        column is >= 0 and < Columns && row >= 0 ? Discs.Find((row * Columns) + column)?.Number ?? 0 : 0;
}
