using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>Calls, rows and return values with a <c>BytesMax</c>.</summary>
public sealed partial class LargeValueTests
{
    private const int BytesMax = 300_000;

    private static readonly byte[] Png = [.. Enumerable.Range(0, 256 * 1024).Select(i => (byte)(i % 251))];
    private static readonly ReducerCall Submit = Gallery.Calls.Submit(Png);

    [Theory]
    [InlineData(Netcode.Replicated, null)]
    [InlineData(Netcode.Replicated, "red")]
    [InlineData(Netcode.Rollback, "red")]
    public void A_drawing_reaches_other_players_and_survives_a_crash(Netcode netcode, string? room)
    {
        var world = new TestWorld(() => new Gallery { Mode = netcode });
        var (ada, bob) = (world.Join("Ada", room), world.Join("Bob", room));
        var startMs = world.NowMs;

        ada.BeginCall(Submit);
        Assert.Equal(Png, ada.Call(Gallery.Calls.View(ada.Id)).ToArray());
        Assert.InRange(world.NowMs - startMs, 4_000, 6_000);
        world.Advance(seconds: 12);
        AssertOneDrawing(bob.Rows<Gallery.Drawing>());

        world.StopServer(kill: true);
        world.StartServer();
        AssertOneDrawing(world.Join("Cy", room).Rows<Gallery.Drawing>());
        var rules = WorldDefinition.Of(new Gallery { Mode = netcode });
        Assert.True(JournalReplay.Run(rules, world.Journal(room ?? "")).IsEqual);
        Assert.Empty(world.Log);
    }

    [Theory]
    [InlineData(128, 75)]
    [InlineData(256, 50)]
    [InlineData(1_000, 35)]
    public void Inputs_on_the_socket_pass_an_upload_on_a_slow_line(int kilobits, int waitMsMax)
    {
        var world = new TestWorld<Gallery>();
        var ada = world.Join("Ada", network: new TestNetwork { UpKilobitsPerSecond = kilobits, Datagrams = false });
        world.Advance(seconds: 3);
        var (call, deadlineMs, longestMs) = (ada.BeginCall(Submit), world.NowMs + 45_000, 0L);

        // A ping takes the way of an input, and its arrival shows in the session.
        for (ushort mark = 1_000; !call.IsDone && world.NowMs < deadlineMs; mark++)
        {
            var sentMs = world.NowMs;
            ada.Client.Connection!.SendToServer(Envelopes.Write(Kind.Ping, 0, new Ping { RttMs = mark }.ToArray()));
            while (world.Sessions().Find(ada.Id)!.RttMs != mark && world.NowMs < deadlineMs)
                world.Advance(seconds: 0.001);
            longestMs = Math.Max(longestMs, world.NowMs - sentMs);
            world.Advance(seconds: 0.037);
        }

        AssertOneDrawing(world.Rows<Gallery.Drawing>());
        Assert.InRange(longestMs - ada.Network.LatencyMs, 0, waitMsMax);
    }

    [Fact]
    public void Jitter_and_loss_do_not_starve_an_upload()
    {
        var world = new TestWorld<Gallery>(options: new() { Lines = TestLines.Overseas });
        var calls = Enumerable
            .Range(0, 4)
            .Select(i => world.Join($"P{i}"))
            .ToList()
            .ConvertAll(p => p.BeginCall(Submit));
        world.AdvanceUntil(() => calls.TrueForAll(call => call.IsDone), secondsMax: 15);
        Assert.Equal(4, world.Rows<Gallery.Drawing>().Count);
    }

    [Fact]
    public void A_device_that_becomes_slow_does_not_starve_its_upload()
    {
        var world = new TestWorld<Gallery>();
        var ada = world.Join("Ada");
        var call = ada.BeginCall(Submit);
        world.Advance(seconds: 0.5);
        ada.Network = new TestNetwork { LatencyMs = 500 };
        world.AdvanceUntil(() => call.IsDone, secondsMax: 70);
        AssertOneDrawing(world.Rows<Gallery.Drawing>());
    }

    [Fact]
    public void An_upload_continues_after_reconnects_and_runs_once()
    {
        var world = new TestWorld<Gallery>();
        var ada = world.Join("Ada");
        var call = ada.BeginCall(Submit);

        world.Advance(seconds: 3);
        ada.Client.Connection!.Break();
        world.AdvanceUntil(() => world.Rows<Gallery.Drawing>().Count > 0);
        ada.Client.Connection!.Break();
        call.Wait();

        AssertOneDrawing(world.Rows<Gallery.Drawing>());
        Assert.InRange(ada.Traffic.ToServerBytes, Png.Length, Png.Length * 5 / 4);
    }

    [Fact]
    public void An_upload_starts_again_after_a_restart()
    {
        var world = new TestWorld<Gallery>();
        var call = world.Join("Ada").BeginCall(Submit);
        world.Advance(seconds: 2);
        world.Restart();
        call.Wait();
        AssertOneDrawing(world.Rows<Gallery.Drawing>());
    }

    [Fact]
    public void A_large_call_and_a_large_row_follow_their_player_into_another_zone()
    {
        var world = new TestWorld(() => new Gallery { Cells = 32 });
        var ada = world.Join("Ada");
        ada.Call(Submit);

        ada.Call(Gallery.Calls.Paint(cell: 40, Png));

        Assert.Equal(Png, ada.Call(Gallery.Calls.View(ada.Id)).ToArray());
        Assert.Empty(world.Log);
    }

    [Theory]
    [InlineData(BytesMax, "Allow it with [Reducer(BytesMax = 3000")]
    [InlineData(2 << 20, "BytesMax can be at most 1048576")]
    public void An_oversized_call_is_not_sent_and_its_error_says_what_to_do(int bytes, string advice)
    {
        var world = new TestWorld<Gallery>();
        var ada = world.Join("Ada");

        var error = Assert.Throws<InvalidOperationException>(() => ada.Call(Gallery.Calls.Submit(new byte[bytes])));

        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
        Assert.InRange(ada.Traffic.ToServerBytes, 0, 10_000);
        ada.Call(Submit);
        AssertOneDrawing(world.Rows<Gallery.Drawing>());
    }

    [Theory]
    [InlineData("submit", uint.MaxValue, RefusalCode.TooLarge)]
    [InlineData("missing", 5_000u, RefusalCode.UnknownReducer)]
    [InlineData("submit", 5_000u, RefusalCode.BadArguments)]
    public void A_forged_call_changes_nothing(string reducer, uint size, RefusalCode code)
    {
        var world = new TestWorld<Gallery>();
        var eve = RawClient.Join(world);
        eve.Send(
            Kind.Call,
            new CallRequest
            {
                Request = 1,
                Reducer = reducer,
                Size = size,
            }
        );

        var message = eve.Receive()!;
        for (; message.Kind != Kind.CallResult; message = eve.Receive()!)
        {
            if (message.Kind == Kind.Piece && message.As<Piece>() is var asked)
                eve.Send(Kind.Piece, asked with { Bytes = Png.AsMemory(asked.Start..asked.End) });
        }

        Assert.Equal(code, message.As<CallResult>().Code);
        Assert.Empty(world.Rows<Gallery.Drawing>());
    }

    [Fact]
    public void Countless_calls_with_unasked_pieces_leave_one_upload_which_expires()
    {
        var world = new TestWorld<Gallery>();
        var eve = RawClient.Join(world);
        var arguments = Gallery.Calls.Submit(new byte[5_000]).Arguments;
        for (uint request = 1; request <= 20; request++)
        {
            eve.Send(
                Kind.Call,
                new CallRequest
                {
                    Request = request,
                    Reducer = "submit",
                    Size = (uint)arguments.Length,
                }
            );
            var asked = eve.Receive(Kind.Piece).As<Piece>();
            eve.Send(Kind.Piece, asked with { Bytes = arguments });
            eve.Send(Kind.Piece, asked with { Start = -1, Bytes = arguments[..asked.End] });
        }

        for (uint i = 1; i <= 4; i++)
        {
            eve.Ping(i);
            world.Advance(seconds: 8);
        }

        var result = Assert.Single(eve.Drain(), message => message.Kind == Kind.CallResult).As<CallResult>();
        Assert.Equal((20u, RefusalCode.Overloaded), (result.Request, result.Code));
        Assert.False(world.World(null).Parts.Uploads.IsBusy);
        Assert.Empty(world.Rows<Gallery.Drawing>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_flood_of_fetches_stays_within_the_budget_for_rows(bool repeatsRequest)
    {
        var world = new TestWorld<Gallery>();
        world.Call(Submit);
        var eve = RawClient.Join(world);
        for (uint request = 1; request <= 60; request++)
        {
            eve.SendCall(
                repeatsRequest ? 1 : request,
                "view",
                ((ReducerCall)Gallery.Calls.View(default)).Arguments.ToArray()
            );
            world.Advance(seconds: 0.05);
        }

        Assert.InRange(eve.Connection.BytesQueued, 4 << 20, 21 * Png.Length);

        // Once the budget has recovered, the first value is sent again, unless later ones have replaced it.
        world.Advance(seconds: 5);
        eve.Drain();
        eve.SendCall(1, "view", []);
        world.Advance(seconds: 1);
        Assert.Equal(repeatsRequest, eve.Drain().Any(message => message.Kind == Kind.Part));
    }

    private static void AssertOneDrawing(IReadOnlyList<Gallery.Drawing> drawings)
    {
        Assert.Equal(1, Assert.Single(drawings).Version);
        Assert.Equal(Png, drawings[0].Png.ToArray());
    }

    public sealed partial class Gallery : Game
    {
        public Netcode Mode { get; init; }

        public int Cells { get; init; }

        protected override Netcode Netcode => Mode;

        public override int ZoneCells => Cells;

        public override int PlayersMax => 8;

        protected override IMotion Motion => new TopDown();

        [Table(BytesMax = BytesMax)]
        public partial record Drawing([Key] PeerId Artist, int Version, ReadOnlyMemory<byte> Png);

        [Table(BytesMax = BytesMax)]
        public partial record Mural([Key] int Id, ReadOnlyMemory<byte> Png)
        {
            [Cell]
            public Cell Place => new(Id, 0);
        }

        [Reducer(Predicted = true, BytesMax = BytesMax)]
        private void Submit(ReducerContext ctx, ReadOnlyMemory<byte> png) =>
            Drawings.Put(new Drawing(ctx.Sender, (Drawings.Find(ctx.Sender)?.Version ?? 0) + 1, png));

        [Reducer(BytesMax = BytesMax)]
        private void Paint(ReducerContext ctx, int cell, ReadOnlyMemory<byte> png) =>
            Murals.Insert(new Mural(cell, png));

        [Reducer(BytesMax = BytesMax)]
        private ReadOnlyMemory<byte> View(ReducerContext ctx, PeerId artist) => Drawings.Find(artist)!.Png;
    }
}
