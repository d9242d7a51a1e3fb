using Egregore.Immunity;
using Egregore.Mesh;
using Egregore.Peer.Tests.Support;
using Egregore.Voxels;
using Egregore.Wire;

namespace Egregore.Peer.Tests;

/// <summary>Bob doubts what Ada does, and asks her to sign it.</summary>
public sealed class AccountTests
{
    private readonly Arena _arena = new();

    [Fact]
    public void Who_was_put_somewhere_else_is_cleared_by_what_it_signs()
    {
        var (ada, bob) = Linked();
        var walker = new Walker(ada);
        _arena.Run(2_000, walker.Step);
        walker.State = walker.State with { X = walker.State.X + (20 * MoveState.BlockUnits) };
        // As after a correction that the server does not tell Bob of.
        _arena.Run(50, walker.SkipTick);
        _arena.Run(2_000, walker.Step);

        var seen = bob.ClientCore.FindNeighbour(ada.Id)!;
        Assert.True(seen.Rejected > 0);
        Assert.True(bob.AccountsAsked > 0);
        Assert.Empty(bob.Accusations);
        Assert.Equal(0, bob.ClientCore.Stats.Votes);
    }

    [Fact]
    public void Who_signs_a_leap_has_proved_it_within_half_a_second()
    {
        var (ada, bob) = Linked();
        var walker = new Walker(ada);
        _arena.Run(2_000, walker.Step);
        walker.State = walker.State with { X = walker.State.X + (20 * MoveState.BlockUnits) };
        _arena.Run(500, walker.Step);

        var proof = MovementProof.Verify(Assert.Single(bob.Accusations), bob.ClientCore.World.Motion!);
        Assert.Equal(ada.Id, proof!.Checkpoint.Peer);
        Assert.Equal("too far for the time", proof.Reason);
    }

    [Fact]
    public void Who_shows_something_else_than_it_signs_is_seen_where_others_see_it()
    {
        var (ada, bob) = Linked();
        var walker = new Walker(ada);
        _arena.Run(1_000, walker.Step);
        _arena.TamperSteps(ada);
        _arena.Run(4_000, walker.Step);

        var seen = bob.ClientCore.FindNeighbour(ada.Id)!;
        Assert.Contains("signs other movement", seen.LastRejection);
        Assert.True(bob.ClientCore.Stats.Votes > 0);
        var accepted = seen.Accepted;
        _arena.Run(1_000, walker.Step);
        Assert.Equal((accepted, NeighbourPath.Truth), (seen.Accepted, seen.Path));

        // As soon as both are the same again, she is believed.
        _arena.Tamper = null;
        _arena.Run(15_000, walker.Step);
        Assert.True(seen.Accepted > accepted + 100);
        Assert.Equal(NeighbourPath.Direct, seen.Path);
    }

    [Fact]
    public void Who_loads_the_page_again_answers_for_its_new_steps_only()
    {
        var (ada, bob) = Linked();
        var walker = new Walker(ada);
        _arena.Run(10_000, walker.Step);
        ada = _arena.Reload(ada);
        _arena.Join(ada, bob);
        _arena.Run(3_000);
        Assert.True(bob.ClientCore.IsDirect(ada.Id));

        walker = new Walker(ada);
        _arena.Run(3_000, walker.Step);
        Assert.Equal(0, bob.ClientCore.FindNeighbour(ada.Id)!.CheckpointsWrong);
        Assert.Equal(0, bob.ClientCore.Stats.Votes);
    }

    [Fact]
    public void Whoever_asks_without_end_is_answered_four_times_a_second_at_most()
    {
        var (ada, bob) = Linked();
        var walker = new Walker(ada);
        _arena.Run(1_000, walker.Step);
        var signed = ada.Signatures;
        _arena.Run(5_000, () =>
        {
            walker.Step();
            for (var i = 0; i < 10; i++)
            {
                var question = new AccountRequest { Tick = ada.ClientCore.Motion.Tick }.ToArray();
                bob.ClientCore.Mesh.Send(ada.Id, Kind.AccountRequest, 1, question, Reliability.Reliable);
            }
        });
        Assert.InRange(ada.Signatures - signed, 10, 21);
    }

    [Fact]
    public void A_neighbour_cannot_provoke_more_votes_than_the_server_takes()
    {
        var (ada, bob) = Linked();
        var walker = Walker.OnMeshOnly(ada);
        _arena.Run(5_000, walker.Step);
        var wild = new byte[MoveState.SizeBytes];
        (walker.State with { X = walker.State.X + (500 * MoveState.BlockUnits) }).Write(wild);

        // Ticks wrap around to one far behind, which makes Bob watch anew; three more leaps make him vote.
        var last = ada.ClientCore.Motion.Tick;
        uint[] ticks = [last + 0x7000_0000, last + 0xE000_0000, last - 99, last + 1, last + 2, last + 3];
        _arena.Run(5_000, () =>
        {
            for (var i = 0; i < 6 * ticks.Length; i++)
                ada.ClientCore.Mesh.SendMotion(ticks[i % ticks.Length], wild, _arena.NowMs);
        });
        Assert.InRange(bob.ClientCore.Stats.Votes, 300, 2_000);
        Assert.InRange(bob.Told.Count(message => message.Kind == Kind.Vote), 1, 24 + 15);
    }

    private (Puppet Ada, Puppet Bob) Linked()
    {
        var ada = _arena.Add("Ada");
        var bob = _arena.Add("Bob");
        _arena.Join(ada, bob);
        _arena.Run(5_000);
        Assert.True(bob.ClientCore.IsDirect(ada.Id));
        return (ada, bob);
    }
}
