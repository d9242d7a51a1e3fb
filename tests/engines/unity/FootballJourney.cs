// Plays Football against another player, and then finds a match for two seats: SERVER ROOM SECONDS
using System;
using System.Linq;
using System.Threading.Tasks;
using Egregore;
using Egregore.Client;
using Egregore.Protocol;
using Egregore.Unity;
using UnityEngine;

internal static partial class Journey
{
    public static async Task RunAsync(string[] args)
    {
        new GameObject("Discs").AddComponent<DiscSpawner>().Prefab = Prefab("Disc");
        await JoinAsync(args[0], args[1]);
        // A slow machine must not end the comparison.
        World.Prediction.Fixed = PredictionLevel.Full;
        await UntilAsync(() => World.ClientCore.UsesDatagrams && World.DirectLinkCount == 1);
        Debug.Log("UDP, and a direct link");

        var (equal, kicks) = (0, 0);
        World.ClientCore.Rollback.Replica.Compared += isEqual =>
        {
            That(isEqual);
            equal++;
        };
        World.On<Movement.Kick>(_ => kicks++);
        while (equal < int.Parse(args[2]))
        {
            var before = equal;
            await UntilAsync(() => Chase() && equal > before);
        }

        That(World.ClientCore.UsesDatagrams && World.DirectLinkCount == 1);
        That(kicks > 0 && Drawn("Disc").Length == World.Table<Movement.Disc, int>().Count);
        Debug.Log($"{equal} checksums agree");
        await PlayMatchAsync(EgregoreConnection.Current);
    }

    private static bool Chase()
    {
        var seat = World.Table<Seating.Member, PeerId>().Find(World.Self).Seat;
        var discs = World.Table<Movement.Disc, int>();
        var way = discs.Find(Movement.BallId).At - discs.Find(seat).At;
        World.Move(new Football.Pad(Stick.Of(way), Kick: World.TimeMs % 1_000 < 500));
        return true;
    }

    private static async Task PlayMatchAsync(EgregoreConnection connection)
    {
        var room = World.Room;
        connection.Join(connection.Options with { Room = RoomChoice.Match(seats: 2) });
        await UntilAsync(() => World != null);
        var second = World.AddSeat("Ulf");
        await UntilAsync(() => second.IsJoined && World.Table<Seating.Member, PeerId>().Contains(second.Id));
        That(World.Room != room);
        Debug.Log("Two seats in a match");
    }

    private sealed class DiscSpawner : RowSpawner<Movement.Disc, int>
    {
        protected override void Place(Transform instance, Movement.Disc disc) =>
            instance.localPosition = disc.At.ToUnity();
    }
}
