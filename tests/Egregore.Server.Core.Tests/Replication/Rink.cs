namespace Egregore.Server.Core.Tests.Replication;

/// <summary>A game with fast rows, in which a client can tell from its own rows whether they are consistent.</summary>
internal sealed partial class Rink : Game
{
    public enum Fate : byte
    {
        Shown,
        Hidden,
        Deleted,
    }

    /// <summary>Its text follows from its other fields.</summary>
    [Table(Durable = false, Fast = true)]
    public partial record Puck(
        [Key] int Id,
        int Stamp,
        bool IsHidden,
        int Age = 0,
        string Text = "",
        [Private] int Pin = 0
    );

    /// <summary>What the last reliable transaction did to a puck. The table is durable and ranked.</summary>
    [Table]
    public partial record Label([Key] int Id, int Stamp, Fate Fate, [Priority] byte Rank = 1);

    /// <summary>It moves straight for a while, so clients reckon its position.</summary>
    [Table(Durable = false, Fast = true)]
    public partial record Ball([Key] int Id, [Smooth] int X, int Speed);

    [Table(Durable = false)]
    public partial record Note([Key, Owner] PeerId Player, int Age);

    [Event]
    public partial record Whistle(int Number);

    protected override IMotion Motion => new TopDown();

    /// <summary>The text of the puck 0 is sometimes too long for a datagram.</summary>
    public static string TextOf(Puck puck) =>
        new((char)('a' + ((puck.Id + puck.Stamp + puck.Age) % 26)), puck.Age % 7 * (puck.Id == 0 ? 200 : 3));

    [Visibility]
    private static bool Sees(PeerId viewer, Puck puck) => !puck.IsHidden;

    [Reducer]
    private void Place(ReducerContext ctx, int id, Fate fate = Fate.Shown, int count = 1)
    {
        for (var i = id; i < id + count; i++)
        {
            var stamp = 1 + (Labels.Find(i)?.Stamp ?? 0);
            Labels.Put(new Label(i, stamp, fate));
            if (fate == Fate.Deleted)
                Pucks.Delete(i);
            else
                Pucks.Put(new Puck(i, stamp, fate == Fate.Hidden));
        }
    }

    [Reducer]
    private void Serve(ReducerContext ctx, int id, int speed) => Balls.Put(new Ball(id, 0, speed));

    [Reducer]
    private void SetPin(ReducerContext ctx, int id, int pin) => Pucks.Put(Pucks.Find(id)! with { Pin = pin });

    /// <summary>Updates all pucks, and perhaps a player's note.</summary>
    [Reducer]
    private void Slide(ReducerContext ctx, PeerId? noted = null, bool whistles = false)
    {
        foreach (var puck in Pucks.Rows.Select(puck => puck with { Age = puck.Age + 1 }))
            Pucks.Put(puck with { Text = TextOf(puck) });
        if (noted is { } player)
            Notes.Put(new Note(player, 1 + (Notes.Find(player)?.Age ?? 0)));
        if (whistles)
            ctx.Emit(new Whistle(1));
    }

    /// <summary>Moves the balls at a steady pace, until they reach the boards.</summary>
    [Reducer(EveryMs = 100)]
    private void Roll(ReducerContext ctx)
    {
        foreach (var ball in Balls.Rows.Where(ball => ball.X < 200))
            Balls.Put(ball with { X = ball.X + ball.Speed });
    }
}
