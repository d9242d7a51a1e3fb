using Egregore.Peer;
using Egregore.Testing;
using Egregore.Wire;
using static Egregore.Authority.Tests.Movement.YardWorld;

namespace Egregore.Authority.Tests.Movement;

/// <summary>Mallory tries to make Ada's client and the server disagree about how Ada sees her.</summary>
public sealed class FeedTests
{
    private readonly TestWorld _world = Yard.Start(() =>
        new()
        {
            Moves = new() { Width = 1_000 },
            Spawn = Position.At(10, 50),
        }
    );
    private readonly TestPlayer _ada;
    private readonly TestPlayer _mallory;

    public FeedTests()
    {
        (_ada, _mallory) = (_world.Join("Ada"), _world.Join("Mallory"));
        _world.Advance(seconds: 5);
    }

    [Fact]
    public void A_goodbye_on_the_mesh_alone_hides_nobody()
    {
        _mallory.ClientCore.Mesh.Leave(_world.NowMs);
        _mallory.Client.Filter = (to, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (to.IsNone && !envelope.HasTarget)
                send(message);
        };
        _mallory.Move(Right);
        _world.Advance(seconds: 4);
        Assert.InRange(_ada.Draws(_mallory)!.Value.DistanceTo(_mallory.Position), 0, 1.5);
    }

    [Fact]
    public void A_feed_goes_on_when_its_player_returns_into_sight()
    {
        StartFeed();
        _ada.Call(Yard.Calls.Send(_mallory.Id, 900, 50, fails: false));
        _world.AdvanceUntil(() => _ada.ClientCore.FindNeighbour(_mallory.Id) is not { IsInSight: true });
        _ada.Call(Yard.Calls.Send(_mallory.Id, 20, 50, fails: false));
        _world.Advance(seconds: 12);
        Assert.Equal(NeighbourPath.Truth, _ada.ClientCore.FindNeighbour(_mallory.Id)!.Path);
        Assert.Equal(Position.At(20, 50), _ada.Draws(_mallory));
    }

    [Fact]
    public void A_new_session_neither_freezes_a_fed_player_nor_ends_its_feed()
    {
        StartFeed();
        _mallory.Client.Filter = (_, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (envelope.Header.Kind == Kind.Hello)
            {
                Hello.TryRead(envelope.Payload, out var hello);
                message = Envelopes.Write(Kind.Hello, 1, (hello! with { Session = 0 }).ToArray());
            }

            send(message);
        };
        _mallory.Client.Connection!.Break();
        _world.Advance(seconds: 2);
        _mallory.Move(Right);
        _world.Advance(seconds: 3);
        Assert.InRange(_ada.Draws(_mallory)!.Value.DistanceTo(_mallory.Position), 0, 1.5);
        Assert.Equal(NeighbourPath.Truth, _ada.ClientCore.FindNeighbour(_mallory.Id)!.Path);
    }

    [Fact]
    public void A_fed_player_goes_on_batching_and_is_drawn_where_it_is()
    {
        _mallory.Move(Right);
        _world.Advance(seconds: 2.5);
        StartFeed(seconds: 0.2);
        var frames = _world.World(null).Crowd!.FramesSent;
        for (var i = 0; i < 100; i++)
        {
            _world.Advance(seconds: 0.05);
            Assert.True(_world.Batches(_mallory));
            Assert.InRange(_ada.Draws(_mallory)!.Value.DistanceTo(_mallory.Position), 0, 1);
        }

        Assert.Equal(NeighbourPath.Truth, _ada.ClientCore.FindNeighbour(_mallory.Id)!.Path);
        Assert.InRange(_world.World(null).Crowd!.FramesSent - frames, 5, 25);
    }

    [Fact]
    public void A_decoy_under_the_tick_of_a_push_is_not_excused_for_long()
    {
        _ada.Call(Yard.Calls.Shove(_mallory.Id, 1));
        var tick = (uint)_world.World(null).Sessions.Find(_mallory.Id)!.Motion!.MovedTicks.First;
        _world.Advance(seconds: 2);
        var decoy = _mallory.ClientCore.Player.Now.ToArray();
        _mallory.Client.Filter = (to, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (to.IsNone || envelope.Header.Kind != Kind.Motion)
            {
                send(message);
                return;
            }

            // These wind the link's sequence round, so that the old tick counts as new.
            send(Envelopes.Write(Kind.Motion, tick + 0x5555_5555, []));
            send(Envelopes.Write(Kind.Motion, tick + 0xAAAA_AAAA, []));
            send(Envelopes.Write(Kind.Motion, tick, decoy));
        };
        _mallory.Move(Right);
        _world.Advance(seconds: 3);
        Assert.InRange(_ada.Draws(_mallory)!.Value.DistanceTo(_mallory.Position), 0, 1);
    }

    [Theory]
    [InlineData(450)]
    [InlineData(800)]
    [InlineData(1_400)]
    public void A_stream_with_gaps_is_replaced_by_a_feed_within_three_seconds(int intervalMs)
    {
        var shownMs = _world.NowMs;
        _mallory.Client.Filter = (to, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (!to.IsNone && envelope.Header.Kind == Kind.Motion)
            {
                if (_world.NowMs - shownMs < intervalMs)
                    return;
                shownMs = _world.NowMs;
            }

            send(message);
        };
        _mallory.Move(Right);
        _world.Advance(seconds: 3);
        Assert.Equal(NeighbourPath.Truth, _ada.ClientCore.FindNeighbour(_mallory.Id)!.Path);
    }

    private void StartFeed(double seconds = 1)
    {
        var server = _world.World(null);
        var (viewer, target) = (server.Sessions.Find(_ada.Id)!, server.Sessions.Find(_mallory.Id)!);
        server.Crowd!.Feeds!.Complain(viewer, target, _world.NowMs, isLie: true);
        _world.Advance(seconds);
    }
}
