using System.Text;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Replication;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using static Egregore.Server.Core.Tests.Support.Spies;

namespace Egregore.Server.Core.Tests;

/// <summary>Records every byte that a player receives, and searches it for rows that the player may not see.</summary>
public sealed class HiddenRowLeakTests
{
    private const string Secret = "SECRET";

    private static readonly string[] Marks = ["hand", "card", "trap", "plan"];

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(true, 32)]
    public void No_route_carries_a_hidden_row(bool hasLinks, int zoneCells)
    {
        var world = new TestWorld(
            () => new Spies { Zones = zoneCells },
            options: new() { Server = new() { DirectLinks = hasLinks } }
        );
        var (ada, toAda) = Tapped(world, "Ada");
        var (eve, toEve) = Tapped(world, "Eve");
        var round = 0;

        // With zones, the border at x = 256 lies between them, and each zone mirrors the other's rows.
        Walk(ada, 235);
        Walk(eve, 275);
        ada.Call(Calls.Enlist(1, $"{Secret} member"));
        Play();
        Play();
        world.AdvanceUntil(() => eve.PositionOf(ada) is not null);
        if (zoneCells > 0)
            Assert.Single(world.Rows<Hand>("z-1-0"));

        // Eve resumes her session, starts a new one after a restart, and changes sides with Ada.
        eve.IsOffline = true;
        Play();
        eve.IsOffline = false;
        world.AdvanceUntil(() => eve.IsConnected);
        Play();
        world.Restart();
        world.AdvanceUntil(() => ada.IsConnected && eve.IsConnected);
        Play();
        Walk(eve, 230);
        Play();
        Walk(ada, 280);
        world.Advance(seconds: 1);
        Assert.NotNull(ada.Sees<Hand>(ada.Id));
        Assert.NotNull(ada.Sees<Card>(1));

        Assert.All(Marks, mark => Assert.True(toAda.Has($"{Secret} {mark}"), mark));
        Assert.False(toAda.Has($"{Secret} member"));
        Assert.False(toEve.Has(Secret));
        Assert.True(toEve.Has("public trap"));
        Assert.True(toAda.Has($"{Secret} trap", inDatagram: true) && toEve.Has("public trap", inDatagram: true));
        Assert.True(!hasLinks || toEve.HasUsedMesh);

        void Play()
        {
            round++;
            ada.Call(Calls.Hold($"{Secret} hand {round}"));
            ada.Call(Calls.Draw(1, 1, $"{Secret} card {round}"));
            ada.Call(Calls.Lay(1, $"{Secret} trap {round}", isSprung: false));
            ada.Call(Calls.Lay(2, $"public trap {round}", isSprung: true));
            ada.Call(Calls.Write(1, team: 1, 1, $"{Secret} plan {round}"));
            ada.Call(Calls.Rust());
            world.Advance(seconds: 0.5);
        }

        void Walk(TestPlayer player, int x)
        {
            player.Move(new TopDownInput((sbyte)(x > player.Position.X ? 127 : -127), 0));
            world.AdvanceUntil(() => Math.Abs(x - player.Position.X) < 4);
            player.Stop();
        }
    }

    [Fact]
    public void A_players_deltas_and_their_times_do_not_depend_on_hidden_rows()
    {
        const int Rounds = 4;
        var deltas = Watch(hidden: 7);
        Assert.InRange(deltas.Count, 2 * Rounds, int.MaxValue);
        Assert.Equal(deltas, Watch(hidden: 500));

        // Returns Eve's deltas, and the times at which her small budget let them through.
        static List<string> Watch(int hidden)
        {
            var world = LineWorld.Start(LineWorld.Unlinked with { RowBytesPerSecond = 1_024 }, () => new Spies());
            world.Call(Calls.Stack(hidden));
            var (ada, eve) = (RawClient.Join(world), RawClient.Join(world));
            var seen = new List<string>();
            for (var round = 1; round <= Rounds; round++)
            {
                Record(seconds: 15);
                world.Call(Calls.Stack(hidden + round));
                // Ada takes one of the stacked cards in one world, and a new card in the other.
                Call(ada, round, Calls.Draw(hidden + round, hidden, new string('x', hidden)));
                Call(eve, round, Calls.Draw(1_000 + round, 7, "her own"));
                Record(seconds: 1);
                eve = RawClient.Join(world, eve.Key, eve.Welcome.Session);
            }
            return seen;

            void Record(int seconds)
            {
                for (var step = 0; step < 100 * seconds; step++)
                {
                    world.Advance(seconds: 0.01);
                    foreach (var delta in eve.Drain().Where(message => message.Kind is Kind.Delta or Kind.Part))
                        seen.Add($"{world.NowMs} {Convert.ToHexString(delta.Payload)}");
                }
            }
        }

        static void Call(RawClient client, int request, ReducerCall call) =>
            client.SendCall((uint)request, call.Reducer, call.Arguments.ToArray(), tick: 0);
    }

    [Fact]
    public void A_players_datagrams_do_not_depend_on_hidden_rows()
    {
        var datagrams = Watch(hidden: 1, writesNote: false);
        Assert.InRange(datagrams.Length, 15, 25);
        Assert.Equal(datagrams, Watch(hidden: 200, writesNote: true));

        // For Ada, her note makes the transactions reliable.
        static string[] Watch(int hidden, bool writesNote)
        {
            var (world, eve) = FastLaneTests.Start(pucks: 3);
            var (ada, datagrams) = (world.Join("Ada"), FastLaneTests.Datagrams(eve));
            world.Call(Rink.Calls.Place(10, Rink.Fate.Hidden, hidden));
            FastLaneTests.Slide(world, 20, Rink.Calls.Slide(writesNote ? ada.Id : null));
            return [.. datagrams.Select(Convert.ToHexString)];
        }
    }

    private static (TestPlayer Player, Tap Tap) Tapped(TestWorld world, string name)
    {
        var (player, tap) = (world.Add(name, "", null, world.Random.NextKey()), new Tap());
        player.Client.Arriving = (from, message) =>
            tap.Record(from, message, from.IsNone && player.Client.IsInDatagram);
        return (player.WaitUntilJoined(), tap);
    }

    /// <summary>Records everything that a client receives, from the server and over direct links.</summary>
    private sealed class Tap
    {
        private readonly List<(byte[] Bytes, bool IsDatagram)> _messages = [];

        public bool HasUsedMesh { get; private set; }

        public void Record(PeerId from, byte[] message, bool isDatagram)
        {
            _messages.Add((message, isDatagram));
            HasUsedMesh |= !from.IsNone;
        }

        public bool Has(string text, bool inDatagram = false)
        {
            var bytes = Encoding.UTF8.GetBytes(text);
            return _messages.Exists(one => (one.IsDatagram || !inDatagram) && one.Bytes.AsSpan().IndexOf(bytes) >= 0);
        }
    }
}
