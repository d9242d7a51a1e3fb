using System.Numerics;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Client;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>A correction carries what differs, and travels as a datagram too.</summary>
public sealed partial class CorrectionTests
{
    private readonly TestWorld<Pond> _world = new();
    private readonly TestPlayer _ada;

    public CorrectionTests()
    {
        _ada = _world.Join("Ada", network: new() { LatencyMs = 30 });
        _ada.Move(Stick.Of(0.7, 0.7));
        _world.Advance(seconds: 3);
    }

    private PredictedSeat Seat => _ada.ClientCore.Cache.Predictor.Seats[0];

    [Theory]
    [InlineData(true, 4)]
    [InlineData(false, 15)]
    public void A_correction_takes_a_fraction_of_the_whole_rows(bool isMoving, int fraction)
    {
        if (!isMoving)
            Rest();
        List<int> sizes = [];
        _ada.Client.Arriving = (_, message) =>
        {
            if (Received.Of(message) is { Kind: Kind.Motion } correction)
                sizes.Add(correction.Payload.Length);
        };

        Feed(_ada.Id);

        var whole = new PartWriter();
        RowSteps.Write(Seat.Rows, whole);
        Assert.Equal(1, _ada.Corrections);
        Assert.InRange(sizes[0], 1, whole.Length / fraction);
        AssertAgreed();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_correction_arrives_while_the_socket_is_stalled(bool isFurtherSeat)
    {
        var seat = isFurtherSeat ? _ada.AddSeat("Bea").Id : _ada.Id;
        _world.Advance(seconds: 1);
        _ada.Client.Connection!.IsStalled = true;

        Feed(seat);
        Feed(seat);

        Assert.Equal((2, 2), (MassOf(seat), _ada.Corrections));
        _ada.Client.Connection.IsStalled = false;
        AssertAgreed();
        Assert.Equal(2, _ada.Corrections);
    }

    [Fact]
    public void Copies_and_late_corrections_change_nothing()
    {
        List<byte[]> datagrams = [];
        _ada.Client.Arriving = (_, message) =>
        {
            if (Received.Of(message) is { Kind: Kind.Motion } one && !_ada.Client.IsInDatagram)
                datagrams.Add([(byte)Kind.Motion, .. BitConverter.GetBytes(one.Sequence), .. one.Payload]);
        };
        Feed(_ada.Id);
        Feed(_ada.Id);

        foreach (var index in (int[])[1, 0, 0])
        {
            _ada.ClientCore.ReceiveLink(default, datagrams[index], _ada.Client.NowMs);
            Assert.Equal((2, 2), (MassOf(_ada.Id), _ada.Corrections));
        }
    }

    [Fact]
    public void What_a_call_has_written_appears_together()
    {
        var bob = _world.Join("Bob");
        _world.Advance(seconds: 1);
        _ada.Client.Connection!.IsStalled = true;

        bob.Call(Pond.Calls.Give(_ada.Id));
        _world.Advance(seconds: 0.4);

        Assert.Equal((0, 0), (MassOf(_ada.Id), _ada.Rows<Pond.Gift>().Count));
        _ada.Client.Connection.IsStalled = false;
        _world.AdvanceUntil(() => MassOf(_ada.Id) == 1);
        Assert.Single(_ada.Rows<Pond.Gift>());
        AssertAgreed();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_client_that_has_lost_the_baseline_is_corrected_in_the_end(bool isMoving)
    {
        if (!isMoving)
            Rest();
        for (var checksum = 2u; checksum < 1_000; checksum += 2)
            Seat.Corrections.Remember(checksum);

        Feed(_ada.Id);

        _world.AdvanceUntil(() => MassOf(_ada.Id) == 1);
        AssertAgreed();
    }

    [Fact]
    public void A_call_that_an_earlier_connection_has_confirmed_is_not_predicted_again()
    {
        Rest();
        _ada.Client.Drops = message => Received.Of(message).Kind == Kind.Delta;
        _ada.BeginCall(Pond.Calls.Gulp());
        _world.Advance(seconds: 0.5);
        _ada.IsOffline = true;
        _world.Advance(seconds: 0.1);
        _ada.IsOffline = false;
        _world.Advance(seconds: 1);

        Feed(_ada.Id);

        Assert.Equal(1, _ada.ClientCore.Cache.PendingCount);
        Assert.Equal(2, MassOf(_ada.Id));
    }

    [Fact]
    public void Hostile_bytes_are_read_within_bounds()
    {
        var (seat, random) = (Seat, new Random(1));
        var reader = new CorrectionReader(seat);
        reader.Remember(1);
        byte[] header = [0, 0, 0, 1, 0, 0, 0];
        for (var i = 0; i < 5_000; i++)
        {
            var rows = random.GetItems<byte>([0, 0, 1, 1, 2, 3, 5, 31, 127, 255], random.Next(24));
            if (reader.Read(i, [.. header, .. rows], isDatagram: false, 0) == CorrectionVerdict.Apply)
                Assert.InRange(reader.Rows.Length, 0, 70_000);
        }

        byte[] copies = [.. header, .. Enumerable.Repeat((byte)2, 1_000)];
        Assert.Equal(CorrectionVerdict.Unreadable, reader.Read(1, copies, isDatagram: false, 0));
    }

    private int MassOf(PeerId seat) => _ada.Rows<Pond.Circle>().Where(one => one.Seat == seat).Sum(one => one.Mass);

    private void Feed(PeerId seat)
    {
        _world.Call(Pond.Calls.Drop(seat));
        _world.Advance(seconds: 0.3);
    }

    private void Rest()
    {
        _ada.Stop();
        _world.Advance(seconds: 2);
    }

    private void AssertAgreed()
    {
        Rest();
        Assert.Equal(_world.Rows<Pond.Circle>(), _ada.Rows<Pond.Circle>());
        Assert.Empty(_world.Log);
    }

    /// <summary>Each seat has 15 circles. In <c>OnTick</c>, the first one eats the pellet that was dropped.</summary>
    internal sealed partial class Pond : Game
    {
        [Table(Durable = false)]
        public partial record Circle(
            [Key(Auto = true)] long Id,
            [Controlled] PeerId Seat,
            Vector2 At,
            Vector2 Velocity = default,
            int Mass = 0
        );

        [Table(Private = true)]
        public partial record Pellet([Key] PeerId Seat);

        [Table]
        public partial record Gift([Key] PeerId Seat);

        public override int LocalPlayersMax => 2;

        protected override IMotion Motion => new Controls<Stick>();

        protected override void OnJoin(ReducerContext ctx)
        {
            for (var i = 0; i < 15; i++)
                Circles.Insert(new Circle(0, ctx.Sender, new Vector2(100 + (1.3f * i), 100 - (0.7f * i))));
        }

        protected override void OnTick(ReducerContext ctx)
        {
            foreach (var pellet in Pellets.Rows.ToArray())
            {
                Pellets.Delete(pellet.Seat);
                Grow(pellet.Seat);
            }
        }

        [Step]
        private static Circle Swim(Circle circle, Stick stick) =>
            circle with
            {
                At = circle.At + (stick.Direction / 7),
                Velocity = stick.Direction,
            };

        [Reducer]
        private void Drop(ReducerContext ctx, PeerId seat) => Pellets.Put(new Pellet(seat));

        [Reducer]
        private void Give(ReducerContext ctx, PeerId seat)
        {
            Gifts.Put(new Gift(seat));
            Grow(seat);
        }

        [Reducer(Predicted = true)]
        private void Gulp(ReducerContext ctx) => Grow(ctx.Sender);

        private void Grow(PeerId seat)
        {
            var circle = CirclesBySeat(seat).First();
            Circles.Put(circle with { Mass = circle.Mass + 1 });
        }
    }
}
