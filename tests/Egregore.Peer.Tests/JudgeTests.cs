using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Modules;
using Egregore.Peer.Tests.Support;
using Egregore.Voxels;
using Egregore.Wire;

namespace Egregore.Peer.Tests;

/// <summary>The server has gone, and Mallory does what she likes.</summary>
public sealed class JudgeTests
{
    private const int LeapMs = 2_500;

    private readonly Arena _arena = new();
    private readonly Puppet[] _honest;
    private readonly JudgePart[] _judges;
    private readonly Puppet _mallory;
    private readonly Liar _liar = new();
    private readonly Walker _walker;

    public JudgeTests()
    {
        _honest = [.. new[] { "Ada", "Bob", "Eve", "Kim" }.Select(name => _arena.Add(name))];
        _mallory = _arena.Add("Mallory");
        _judges = [.. _honest.Select(_ => new JudgePart())];
        for (var i = 0; i < _honest.Length; i++)
            _honest[i].ClientCore.Modules.Add("judges", _judges[i]);
        _mallory.ClientCore.Modules.Add("judges", _liar);
        _walker = new Walker(_mallory);
        Meet();
    }

    private PeerId Mallory => _mallory.Id;

    [Fact]
    public void Whoever_is_proved_to_cheat_is_removed_by_all_at_the_same_offence_also_by_those_far_away()
    {
        _honest[3].Client.BreakLink(Mallory);
        _arena.KeepApart(_honest[3], _mallory);
        _arena.Run(1_000, Play);
        Assert.False(_honest[3].ClientCore.IsDirect(Mallory));
        _arena.StopServer();
        for (var offences = 1; offences <= 4; offences++)
        {
            Leap();
            Assert.All(_judges, judge => Assert.Equal((PenaltyStep)offences - 1, judge.PenaltyOf(Mallory)?.Step));
        }

        Assert.All(_judges, judge => Assert.Equal([Mallory], judge.Removed));
        Assert.All(_honest, host => Assert.Null(host.ClientCore.FindNeighbour(Mallory)));
        Assert.All(_honest, host => Assert.False(host.ClientCore.IsDirect(Mallory)));
        Assert.True(_honest[0].ClientCore.IsDirect(_honest[1].Id));

        // The server is back. It hears of it, and decides.
        Assert.All(_honest, host => Assert.Empty(host.Accusations));
        Meet();
        _arena.Run(15_000, Play);
        Assert.All(_judges, judge => Assert.Empty(judge.Removed));
        var rules = _honest[0].ClientCore.World.Motion!;
        var told = _honest.SelectMany(host => host.Accusations).Select(one => MovementProof.Verify(one, rules)!);
        Assert.Equal(4, told.Select(proof => proof.Checkpoint.End).Distinct().Count());
    }

    [Fact]
    public void An_hour_later_the_player_may_come_back_and_old_proofs_count_no_more()
    {
        _arena.StopServer();
        for (var i = 0; i < 4; i++)
            Leap();
        Assert.All(_judges, judge => Assert.Equal([Mallory], judge.Removed));
        _arena.Sleep(61 * 60_000);
        _arena.Run(2_000, Play);
        Assert.All(_judges, judge => Assert.Empty(judge.Removed));

        foreach (var proof in _liar.Heard)
            _judges[0].Receive(_honest[1].Id, proof, isDirect: false);
        _arena.Run(2_000);
        Assert.True(_liar.Heard.Count >= 4);
        Assert.Null(_judges[0].PenaltyOf(Mallory));
    }

    [Fact]
    public void What_cannot_be_proved_is_decided_by_those_who_see_it()
    {
        _arena.Run(25_000, Play);
        _arena.StopServer();
        // She signs something else than she sends.
        _arena.TamperSteps(_mallory);
        _arena.Run(40_000, Play);
        Assert.Empty(_liar.Heard);
        Assert.All(_judges, judge => Assert.Equal([Mallory], judge.Removed));
    }

    [Fact]
    public void Nobody_is_removed_for_what_others_cannot_know_to_be_built()
    {
        _arena.StopServer();
        var height = _walker.State.Y + (4 * MoveState.BlockUnits);
        _arena.Run(30_000, () =>
        {
            // She stands on blocks that she has put there, of which no server tells the others.
            var y = Math.Min(_walker.State.Y + (MoveState.BlockUnits / 4), height);
            _walker.State = _walker.State with { Y = y, VelocityY = 0, Flags = MoveFlags.Grounded };
            _walker.Send();
        });
        Assert.True(_honest[0].ClientCore.FindNeighbour(Mallory)!.Rejected > 100);
        Assert.All(_judges, judge => Assert.Null(judge.PenaltyOf(Mallory)));
    }

    [Fact]
    public void Slander_harms_nobody()
    {
        var ada = _honest[0].Id;
        _arena.StopServer();
        Leap();
        var proof = _liar.Heard[0];
        for (var i = 0; i < 30; i++)
        {
            _liar.Mail.Publish([2, .. new Vote { Peer = ada, Offence = (byte)Offence.Movement }.ToArray()]);
            // Her own proof, with another key in it.
            var forged = proof.ToArray();
            var key = forged.AsSpan().IndexOf(_mallory.Key.PublicKey.Span);
            _honest[0].Key.PublicKey.Span.CopyTo(forged.AsSpan(key));
            _liar.Mail.Publish(forged);
            _arena.Run(1_000, Play);
        }

        Assert.All(_judges, judge => Assert.Null(judge.PenaltyOf(ada)));
        Assert.All(_judges, judge => Assert.Empty(judge.Removed));
    }

    private void Meet()
    {
        _arena.Join([.. _honest, _mallory]);
        _arena.Run(5_000, Play);
    }

    private void Play() => _walker.Step();

    private void Leap()
    {
        _walker.State = _walker.State with { X = _walker.State.X + (20 * MoveState.BlockUnits) };
        _arena.Run(LeapMs, Play);
    }

    /// <summary>Mallory's machine hears the others, and says what she wants.</summary>
    private sealed class Liar : ClientModule
    {
        public List<byte[]> Heard { get; } = [];

        public IClientHost Mail => Host;

        public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect)
        {
            if (message[0] == 1)
                Heard.Add(message.ToArray());
            return true;
        }
    }
}
