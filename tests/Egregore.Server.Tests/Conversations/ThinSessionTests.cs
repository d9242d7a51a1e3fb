using Egregore.Peer;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Server.Tests.Conversations;

/// <summary>What the server does for Ada's thin client, under hybrid authority.</summary>
public sealed class ThinSessionTests
{
    private readonly Recorder _run = new(seed: 1);

    [Fact]
    public void A_thin_player_is_shown_by_the_server_at_once_and_nobody_dials_it()
    {
        var dials = 0;
        _run.Ada.Client.Arriving = (_, message) => dials += KindOf(message) == Kind.Signal ? 1 : 0;
        _run.World.Advance(0.3);
        Assert.Equal(_run.Ada.Position, _run.Bob.PositionOf(_run.Ada));
        Assert.Equal(_run.Bob.Position, _run.Ada.PositionOf(_run.Bob));
        _run.World.Advance(5);
        Assert.Equal(0, dials);
    }

    [Fact]
    public void Only_the_first_upgrade_reaches_other_players_and_the_feed_ends_after_it()
    {
        var (ada, bob, received) = (_run.Ada, _run.Bob, new List<Kind>());
        _run.World.Advance(0.3);
        bob.Client.Arriving = (_, message) => received.Add(KindOf(message));
        ada.Client.Filter = null;
        for (var i = 0; i < 20; i++)
            ada.Client.Batch(Envelopes.Write(Kind.Upgrade, 0, []));
        _run.World.Advance(7);
        Assert.Single(received, Kind.Neighbours);

        received.Clear();
        ada.Move(new TopDownInput(50, 0));
        _run.World.Advance(1);
        Assert.DoesNotContain(Kind.Snapshot, received);
        Assert.Equal(NeighbourPath.Direct, bob.ClientCore.FindNeighbour(ada.Id)!.Path);
    }

    private static Kind KindOf(byte[] message) =>
        EnvelopeCodec.TryRead(message, out var envelope) == VerifyError.None ? envelope.Header.Kind : Kind.None;
}
