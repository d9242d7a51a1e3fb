using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Server.Tests.Conversations;

/// <summary>What the server does for Ada's thin client in a world with direct links.</summary>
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
    public void Only_the_first_upgrade_reaches_other_players_and_they_link_after_it()
    {
        var (ada, bob, received) = (_run.Ada, _run.Bob, new List<Kind>());
        _run.World.Advance(0.3);
        bob.Client.Arriving = (_, message) => received.Add(KindOf(message));
        ada.Client.Filter = null;
        for (var i = 0; i < 20; i++)
            ada.Client.Batch(Envelopes.Write(Kind.Prediction, 0, [0]));
        // Her first offer may have been dropped, while she still counted as a thin client.
        _run.World.Advance(30);
        Assert.Single(received, Kind.Neighbours);

        ada.Move(new TopDownInput(50, 0));
        _run.World.Advance(1);
        Assert.Equal(NeighbourPath.Direct, bob.ClientCore.FindNeighbour(ada.Id)!.Path);
    }

    [Fact]
    public void A_thin_player_that_enters_the_mesh_keeps_the_name_that_the_server_gave()
    {
        _run.World.Advance(0.3);
        _run.Bob.ClientCore.Mesh.AddKnownPeer(_run.Ada.Id, "Admin", null);
        Assert.Equal("Ada", _run.Bob.ClientCore.FindNeighbour(_run.Ada.Id)!.Name);
    }

    [Fact]
    public void An_upgrade_that_was_dropped_is_sent_again()
    {
        var (ada, upgrades) = (_run.Ada, 0);
        var welcome = _run.Finish("").Steps.Select(step => step.Bytes).First(bytes => KindOf(bytes) == Kind.Welcome);
        EnvelopeCodec.TryRead(welcome, out var envelope);
        var (core, player) = (ada.ClientCore, ada.ClientCore.Player);
        var session = new Takeover
        {
            Welcome = envelope.Payload.ToArray(),
            OffsetMs = core.ServerOffsetMs,
            State = (byte[])[.. player.Now, (byte)AvatarMarks.None],
            StateTick = player.Tick,
        };
        ada.Client.Filter = (_, message, send) =>
        {
            if (KindOf(message) != Kind.Prediction || ++upgrades > 1)
                send(message);
        };

        core.TakeOver(session, [], ada.Client.NowMs);
        ada.Move(new TopDownInput(20, 0));
        _run.World.Advance(4);
        Assert.Equal(2, upgrades);
    }

    private static Kind KindOf(byte[] message) =>
        EnvelopeCodec.TryRead(message, out var envelope) == VerifyError.None ? envelope.Header.Kind : Kind.None;
}
