using System.Text;
using Egregore.Authority.Tests.Support;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;
using static Egregore.Authority.Tests.Support.Spies;

namespace Egregore.Authority.Tests;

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

        // Eve tries every kind of subscription, with and without patches.
        var id = 100u;
        foreach (var table in eve.ClientCore.World.Tables)
        {
            foreach (var schema in (ulong[])[table.Schema.Hash, 0])
            {
                var all = new Subscribe { TableName = table.Name, RowSchema = schema };
                SubscribeAndWait(all);
                foreach (var index in table.IndexNames)
                    SubscribeAndWait(all with { Index = index, Key = KeyOf(1) });
                if (table.HasCells)
                    SubscribeAndWait(all with { Area = true, CellX = 14, Radius = 4 });
            }
        }

        // She resumes her session, starts a new one after a restart, and changes sides with Ada.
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
        Assert.True(!hasLinks || toEve.HasUsedMesh);

        void Play()
        {
            round++;
            ada.Call(Calls.Hold($"{Secret} hand {round}"));
            ada.Call(Calls.Draw(1, 1, $"{Secret} card {round}"));
            ada.Call(Calls.Lay(1, $"{Secret} trap {round}", isSprung: false));
            ada.Call(Calls.Lay(2, $"public trap {round}", isSprung: true));
            ada.Call(Calls.Write(1, team: 1, 1, $"{Secret} plan {round}"));
            world.Advance(seconds: 0.5);
        }

        void SubscribeAndWait(Subscribe subscribe)
        {
            var answers = toEve.Answers;
            Send(subscribe with { Id = ++id });
            world.AdvanceUntil(() => toEve.Answers > answers);
            ada.Call(Calls.Hold($"{Secret} hand {id}"));
            Send(subscribe with { Id = id, Cancel = true });
        }

        void Send(Subscribe subscribe)
        {
            eve.Client.Batch(Envelopes.Write(Kind.Subscribe, 0, subscribe.ToArray()));
            eve.Client.Flush();
        }

        void Walk(TestPlayer player, int x)
        {
            player.Move(new TopDownInput((sbyte)(x > player.Position.X ? 127 : -127), 0));
            world.AdvanceUntil(() => Math.Abs(x - player.Position.X) < 4);
            player.Stop();
        }
    }

    [Theory]
    [InlineData("cards", "rank")]
    [InlineData("plans", "target")]
    [InlineData("members", "team")]
    public void A_subscription_does_not_reveal_whether_hidden_rows_match(string table, string index)
    {
        Assert.Equal(Guess(actual: 7), Guess(actual: 8));

        // Returns the server's answers, and the times at which the subscription budget let them through.
        List<string> Guess(int actual)
        {
            var options = LineWorld.Unlinked with { SubscriptionBytesPerSecond = 1_024 };
            var world = LineWorld.Start(options, () => new Spies());
            world.Call(Calls.Stack(actual));
            var eve = RawClient.Join(world);
            var guess = new Subscribe
            {
                TableName = table,
                Index = index,
                Key = KeyOf(7),
            };
            var answers = new List<string>();
            for (var id = 1u; id <= 8; id++)
            {
                eve.Send(Kind.Subscribe, guess with { Id = id });
                var answer = eve.Receive(Kind.Delta, delta => delta.As<Delta>().Initial == id);
                answers.Add($"{world.NowMs} {Convert.ToHexString(answer.Payload)}");
            }
            return answers;
        }
    }

    private static byte[] KeyOf(int value)
    {
        var bytes = new byte[sizeof(int)];
        KeyCodec.For<int>().Write(value, bytes);
        return bytes;
    }

    private static (TestPlayer Player, Tap Tap) Tapped(TestWorld world, string name)
    {
        var (player, tap) = (world.Add(name, "", null, world.Random.NextKey()), new Tap());
        player.Client.Arriving = tap.Record;
        return (player.WaitUntilJoined(), tap);
    }

    /// <summary>Records everything that a client receives, from the server and over direct links.</summary>
    private sealed class Tap
    {
        private readonly List<byte[]> _messages = [];

        public bool HasUsedMesh { get; private set; }

        /// <summary>How many subscriptions the server has answered.</summary>
        public int Answers { get; private set; }

        public void Record(PeerId from, byte[] message)
        {
            _messages.Add(message);
            HasUsedMesh |= !from.IsNone;
            if (from.IsNone && Received.Of(message) is { Kind: Kind.Delta } delta && delta.As<Delta>().Initial != 0)
                Answers++;
        }

        public bool Has(string text)
        {
            var bytes = Encoding.UTF8.GetBytes(text);
            return _messages.Exists(message => message.AsSpan().IndexOf(bytes) >= 0);
        }
    }
}
