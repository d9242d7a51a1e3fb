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
    public void A_new_session_does_not_freeze_a_fed_player()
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
    }

    private void StartFeed()
    {
        var server = _world.World(null);
        var (viewer, target) = (server.Sessions.Find(_ada.Id)!, server.Sessions.Find(_mallory.Id)!);
        server.Crowd!.Feeds!.Complain(viewer, target, _world.NowMs, isLie: true);
        _world.Advance(seconds: 1);
    }
}
