using Egregore.Immunity;
using Egregore.Peer.Tests.Support;
using Egregore.Voxels;
using Egregore.Wire;

namespace Egregore.Peer.Tests;

/// <summary>Eve is Ada's witness. They cannot link to each other; Bob and Finn hear both.</summary>
public sealed class WitnessTests
{
    private readonly Arena _arena = new() { RelaysSignalsOnly = true };
    private readonly Puppet _ada;
    private readonly Puppet _bob;
    private readonly Puppet _eve;
    private readonly Puppet _finn;
    private readonly Walker _adaWalks;
    private readonly Walker _eveWalks;

    public WitnessTests()
    {
        (_ada, _bob, _eve, _finn) = (_arena.Add("Ada"), _arena.Add("Bob"), _arena.Add("Eve"), _arena.Add("Finn"));
        _arena.KeepApart(_ada, _eve);
        // The test draws the witnesses. A closer look by the server would shift the times of attestations.
        Puppet[] all = [_ada, _bob, _eve, _finn];
        Array.ForEach(all, puppet => puppet.Ignore(Kind.Witnesses, Kind.Attend));
        _arena.Join(all);
        (_adaWalks, _eveWalks) = (new Walker(_ada), new Walker(_eve));
        Run(4_000);
        Assert.Equal(NeighbourPath.RelayedPosition, _eve.ClientCore.FindNeighbour(_ada.Id)!.Path);
        _ada.Tell(Kind.Witnesses, new Witnesses { Peers = [_eve.Id] }.ToArray());
    }

    private ushort AdasHandle => _eve.HandleOf(_ada);

    [Fact]
    public void A_witness_without_a_link_attests_every_step_in_one_message_every_five_seconds()
    {
        Run(5_000);
        _eve.Told.Clear();
        Run(15_000);
        Assert.Equal(3, _eve.Told.Count(told => told.Kind == Kind.Attestation));
        var stretches = Attested();
        Assert.InRange(stretches.Count, 20, 30);
        Assert.All(stretches.Zip(stretches.Skip(1)), pair =>
            Assert.Equal(pair.First.Tick + pair.First.Count - 1, pair.Second.Tick)
        );
        Assert.DoesNotContain(_eve.AskedFor, handles => handles.Contains(AdasHandle));
        Assert.DoesNotContain(_bob.Told, told => told.Kind == Kind.Checkpoint);
    }

    [Fact]
    public void A_witness_accuses_a_player_who_hovers_as_soon_as_that_is_signed()
    {
        _adaWalks.State = _adaWalks.State with { Y = _adaWalks.State.Y + (4 * MoveState.BlockUnits) };
        _arena.Run(700, _adaWalks.Send);
        Assert.Contains(Attested(), stretch => stretch.Count == 0);
    }

    [Fact]
    public void A_small_correction_by_truth_is_not_taken_for_a_step()
    {
        var motion = (IMotion)_ada.ClientCore.World.Motion!;
        var own = new OwnMotion(motion, _ada.ClientCore);
        var state = new byte[MoveState.SizeBytes];
        _adaWalks.State.Write(state);
        own.Advance(_arena.NowMs, default);
        for (var i = 0; i < 6; i++)
        {
            own.Begin(state);
            _arena.Run(1_000, () =>
            {
                own.Advance(_arena.NowMs, new byte[motion.InputSizeBytes]);
                _eveWalks.Step();
            });
            MoveState.TryRead(own.Now, out var now);
            (now with { X = now.X + 16 }).Write(state);
        }

        Assert.NotEmpty(Attested());
        Assert.DoesNotContain(Attested(), stretch => stretch.Count == 0);
    }

    [Fact]
    public void Steps_that_a_relay_has_changed_are_neither_attested_nor_held_against_the_player()
    {
        Tamper(
            Kind.Account,
            (_, to) => to == _eve,
            (message, payload) =>
            {
                Accusation.TryRead(payload, out var account);
                message[message.AsSpan().IndexOf(account!.States.Span) + 2] ^= 1;
            }
        );
        Run(6_000);
        Assert.True(_eve.ClientCore.Stats.CheckpointsRefused > 5);
        Assert.Empty(Attested());
        Assert.Empty(_eve.Accusations);
    }

    [Fact]
    public void A_witness_refuses_an_account_with_padding()
    {
        _ada.Tell(Kind.AccountRequest, new AccountRequest { Tick = 1 }.ToArray());
        Accusation.TryRead(_ada.Told[^1].Payload, out var account);
        foreach (var padding in (int[])[0, 1_000])
        {
            var padded = account! with { OtherCheckpoint = new byte[padding] };
            _ada.ClientCore.Mesh.SendAcross(_eve.Id, padded.ToArray(), Kind.Account);
            Run(50);
            Assert.Equal(padding / 1_000, _eve.ClientCore.Stats.CheckpointsRefused);
        }
    }

    [Fact]
    public void A_player_shows_truth_all_that_it_has_signed_since_a_tick()
    {
        _ada.Tell(Kind.AccountRequest, new AccountRequest { Tick = 45 }.ToArray());
        var firsts = _ada
            .Told.Where(told => told.Kind == Kind.Account)
            .Select(told =>
            {
                Accusation.TryRead(told.Payload, out var account);
                return Equivocation.VerifyOne(account!.Checkpoint.Span)!.Value.First;
            });
        Assert.Equal([41u, 51, 61, 71], firsts);
    }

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
        Tamper(Kind.Digest, (_, to) => to == _eve, (message, payload) => message.AsSpan(^payload.Length).Clear());
        Run(10_000);
        Assert.Contains(AdasHandle, _eve.AskedFor[^1]);
    }

    private static void MoveAda(byte[] message, byte[] digest)
    {
        MotionSnapshotView.TryRead(digest, out var frame);
        message[message.AsSpan().IndexOf(frame.States) + 2] ^= 0x80;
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

    private List<(long Tick, int Count)> Attested()
    {
        List<(long, int)> stretches = [];
        foreach (var told in _eve.Told.Where(told => told.Kind == Kind.Attestation))
        {
            AttestationView.TryRead(told.Payload, out var attestation);
            for (var rest = attestation.Stretches; Stretch.TryRead(ref rest, MoveState.SizeBytes, out var stretch); )
                stretches.Add((stretch.First, stretch.Marks.Length));
        }

        return stretches;
    }
}
