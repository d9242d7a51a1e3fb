using Egregore.Client;
using Godot;
using static Movement;

/// <summary>Shows the players and the ball.</summary>
public partial class DiscSpawner : RowSpawner<Disc, int>
{
    protected override IEnumerable<Disc> RowsOf(GameClient client) => client.Smoothed<Disc, int>();

    protected override int KeyOf(Disc row) => row.Id;

    protected override void Place(Node instance, Disc row) =>
        ((DiscView)instance).Display(row, isOwn: row.Player == Connection.Client!.Self);
}
