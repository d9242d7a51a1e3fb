using Egregore.Immunity;
using Egregore.Peer.Tests.Support;
using Egregore.Wire;

namespace Egregore.Peer.Tests;

/// <summary>Ada and Eve cannot link to each other; Bob and Finn hear both.</summary>
public sealed class RelayedPositionTests
{
    private readonly Arena _arena = new() { RelaysSignalsOnly = true };
    private readonly Puppet _ada;
    private readonly Puppet _bob;
    private readonly Puppet _eve;
    private readonly Puppet _finn;
    private readonly Walker _adaWalks;
    private readonly Walker _eveWalks;

    public RelayedPositionTests()
    {
        (_ada, _bob, _eve, _finn) = (_arena.Add("Ada"), _arena.Add("Bob"), _arena.Add("Eve"), _arena.Add("Finn"));
        _arena.KeepApart(_ada, _eve);
        _arena.Join(_ada, _bob, _eve, _finn);
        // Eve sends no receipts, which would make the server step in before she asks.
        (_adaWalks, _eveWalks) = (new Walker(_ada), Walker.OnMeshOnly(_eve));
        Run(4_000);
        Assert.Equal(NeighbourPath.RelayedPosition, _eve.ClientCore.FindNeighbour(_ada.Id)!.Path);
    }

    private ushort AdasHandle => _eve.HandleOf(_ada);

    [Fact]
    public void Neighbours_who_disagree_about_a_place_both_show_truth_what_the_player_signs()
    {
        // Each hears from the other that Ada is elsewhere.
        Tamper(Kind.Digest, (from, to) => (from, to) == (_bob, _finn) || (from, to) == (_finn, _bob), MoveAda);
        Run(3_000);
        foreach (var neighbour in (Puppet[])[_bob, _finn])
        {
            var shown = neighbour.Told.First(told => told.Kind == Kind.Checkpoint);
            Assert.Equal(_ada.Id, Equivocation.VerifyOne(shown.Payload)!.Value.Peer);
        }
    }

    [Fact]
    public void When_one_relay_alters_digests_truth_is_asked_where_the_player_is()
    {
        Tamper(Kind.Digest, (from, to) => from == _bob && to == _eve, MoveAda);
        Run(2_000);
        Assert.Contains(AdasHandle, _eve.AskedFor[^1]);
    }

    [Fact]
    public void A_player_whom_all_neighbours_cut_off_from_the_others_sees_them_through_truth()
    {
        CutOffEve();
        Assert.Contains(AdasHandle, _eve.AskedFor[^1]);
    }

    [Fact]
    public void A_refused_digest_does_not_hide_a_resting_player_whom_the_server_shows()
    {
        CutOffEve();
        _arena.Run(2_000, _adaWalks.Stand);
        var seen = _eve.ClientCore.FindNeighbour(_ada.Id)!;
        Assert.Equal(NeighbourPath.Truth, seen.Path);

        Tamper(Kind.Digest, (_, to) => to == _eve, MoveAda);
        _arena.Run(2_000, _adaWalks.Stand);
        Assert.NotEqual(0, seen.Doubted);
        // Nobody is drawn ahead of the viewer's own tick.
        _eveWalks.Stand();
        Assert.True(_eve.ClientCore.TryShow(seen, _eve.NowMs, out var drawn, out _));
        Assert.InRange((drawn - _ada.ClientCore.Player.Place(_ada.NowMs)).Length, 0, 32);
    }

    private static void MoveAda(byte[] message, byte[] digest)
    {
        MotionSnapshotView.TryRead(digest, out var frame);
        message[message.AsSpan().IndexOf(frame.States) + 2] ^= 0x80;
    }

    private void CutOffEve()
    {
        Tamper(Kind.Digest, (_, to) => to == _eve, (message, payload) => message.AsSpan(^payload.Length).Clear());
        Run(10_000);
    }

    private void Run(int milliseconds) => _arena.Run(milliseconds, () =>
        {
            _adaWalks.Step();
            _eveWalks.Step();
        });

    /// <summary>Changes messages of one kind in place, on some links.</summary>
    private void Tamper(Kind kind, Func<Puppet, Puppet, bool> isOn, Action<byte[], byte[]> change) =>
        _arena.Tamper = (from, to, message) =>
        {
            EnvelopeCodec.TryRead(message, out var view);
            if (view.Header.Kind == kind && isOn(_arena[from], _arena[to]))
                change(message, view.Payload.ToArray());
            return message;
        };
}
