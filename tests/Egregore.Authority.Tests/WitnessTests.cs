using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Authority.Tests.Support;
using Egregore.Immunity;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Authority.Tests;

/// <summary>Dora walks, and tells truth a place every two seconds. Ada and Bob are in her sight.</summary>
public sealed class WitnessTests
{
    private const int Ticks = 40;
    private const ulong Salt = 7;

    private readonly List<Received> _heard = [];
    private TestWorld _world = null!;
    private RawClient _dora = null!;
    private RawClient _ada = null!;
    private RawClient _bob = null!;
    private RawClient _far = null!;
    private SignedPast _past = null!;
    private uint _tick;
    private uint _marks;

    public WitnessTests() => Start(spotCheckSeconds: 0);

    private Conduct Conduct => _world.Conduct();

    private bool IsAsked => _heard.Exists(message => message.Kind == Kind.AccountRequest);

    private Session Dora => _world.Sessions().Find(_dora.Id)!;

    private void Start(int spotCheckSeconds)
    {
        _tick = 0;
        _world = LineWorld.Start(new() { Authority = AuthorityMode.Hybrid, SpotCheckSeconds = spotCheckSeconds });
        (_ada, _bob, _far) = (Join(1), Join(2), Join(5_000));
        _dora = RawClient.Join(_world);
        _past = new SignedPast(_dora.Id, 1, new LineGame.Rules());
        Walk();
        if (!_heard.Exists(message => message.Kind == Kind.Neighbours))
            _dora.Receive(Kind.Neighbours);
        while (!_heard.Exists(message => message.Kind == Kind.Witnesses))
        {
            Assert.True(_tick < 5 * Ticks, "truth draws no witnesses");
            Walk();
        }

        foreach (var account in _past.Since(0))
            Attest(account, _ada, _bob);
        var drawn = _heard.Find(message => message.Kind == Kind.Witnesses)!.As<Witnesses>().Peers;
        Assert.Equal(new[] { _ada.Id, _bob.Id }.Order(), drawn.Order());
        _heard.Clear();
    }

    [Fact]
    public void Truth_asks_for_nothing_that_two_witnesses_attest_and_draws_again_within_half_a_minute()
    {
        for (var i = 0; i < 18; i++)
            Attest(Walk(), _ada, _bob);
        Assert.False(IsAsked);
        Assert.Contains(_heard, message => message.Kind == Kind.Witnesses);
    }

    [Fact]
    public void A_spot_check_convicts_whom_friends_have_covered_for()
    {
        Start(spotCheckSeconds: 1);
        Attest(Walk(leapZ: LineGame.ProvableLeap), _ada, _bob);
        for (var i = 0; i < 5 && !IsAsked; i++)
            Attest(Walk(), _ada, _bob);
        Answer();

        var steps = Assert.Single(Conduct.Incidents).Steps;
        Assert.Equal([IncidentType.Proved, IncidentType.Penalty], steps.Select(step => step.Type));
    }

    [Fact]
    public void A_friends_dispute_ends_no_spot_check_but_an_honest_answer_does()
    {
        var path = Dora.Witnessed!.Path;
        var (before, account) = (path.End, Walk());
        path.DoubtedUntil = _tick;
        Attest(account with { States = default }, _ada);
        Attest(account, _ada, _bob);
        Assert.Equal(before, path.End);

        Answer();
        Attest(Walk(), _ada, _bob);
        Assert.Equal(_tick, path.End);
        Assert.Empty(Conduct.Incidents);
    }

    [Fact]
    public void Two_friends_among_three_witnesses_clear_nobody_although_they_were_all_of_the_draw_before()
    {
        var witnessed = Dora.Witnessed!;
        witnessed.Former = witnessed.Witnesses;
        (witnessed.Witnesses, witnessed.DrawMs) = ([_ada.Id, _bob.Id, _far.Id], long.MaxValue);
        for (var i = 0; i < 5; i++)
            Attest(Walk(), _ada, _bob, _far);
        Assert.False(IsAsked);
        for (var i = 0; i < 5; i++)
            Attest(Walk(), _ada, _bob);
        Assert.True(IsAsked);
    }

    [Fact]
    public void One_witness_who_always_agrees_and_a_friend_who_was_not_drawn_clear_nobody()
    {
        for (var i = 0; i < 5; i++)
            Attest(Walk(), _ada, _ada, _far);
        Answer();
        Assert.Equal(_tick, Dora.Witnessed!.Path.End);
        Assert.Empty(Conduct.Incidents);
    }

    [Fact]
    public void A_player_who_does_not_answer_for_silent_witnesses_is_watched_and_convicted_if_it_shows_no_step()
    {
        for (var i = 0; i < 8; i++)
            Walk();
        Assert.True(IsAsked);
        Assert.True(Dora.SuspectUntilMs > _world.NowMs);
        Assert.Contains(_heard, message => message.Kind == Kind.Attend && message.As<Attend>().Every == 1);
        Assert.Empty(Conduct.Incidents);

        for (var i = 0; i < 30; i++)
            Walk();
        Assert.Contains(Assert.Single(Conduct.Incidents).Steps, step => step.Type == IncidentType.Penalty);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_player_who_is_corrected_every_twelve_seconds_is_convicted_unless_it_shows_its_steps(bool shows)
    {
        for (var round = 0; round < 8; round++)
        {
            _dora.Send(Kind.Motion, LineGame.State((int)_tick, 50_000), sequence: ++_tick);
            Settle(_dora);
            _past = new SignedPast(_dora.Id, _tick, new LineGame.Rules());
            for (var i = 0; i < 6; i++)
            {
                if (shows)
                    Stream();
                else
                    Walk();
            }
        }

        Assert.Equal(8, Dora.RejectedStates);
        var steps = Conduct.Incidents.SelectMany(incident => incident.Steps);
        Assert.Equal(!shows, steps.Any(step => step.Type == IncidentType.Penalty));
    }

    [Fact]
    public void A_blameless_future_that_is_signed_in_advance_covers_no_other_path()
    {
        var now = _tick;
        for (var i = 0; i < 10; i++)
            Attest(SignSteps(), _ada, _bob);
        Assert.Equal(now, Dora.Witnessed!.Path.End);

        (_tick, _past) = (now, new SignedPast(_dora.Id, 2, new LineGame.Rules()));
        for (var i = 0; i < 5; i++)
            Walk(toldZ: 2_000);
        Assert.True(IsAsked);
    }

    [Fact]
    public void A_leap_between_two_accounts_breaks_the_path_although_witnesses_attest_both()
    {
        _past = new SignedPast(_dora.Id, 2, new LineGame.Rules());
        _past.TryAppend(_tick, LineGame.State((int)_tick, 100));
        for (var i = 0; i < 5; i++)
            Attest(Walk(), _ada, _bob);
        Assert.True(IsAsked);
    }

    [Fact]
    public void A_player_who_shows_witnesses_another_path_than_truth_is_found_out()
    {
        Attest(Walk(toldZ: 2_000), _ada);
        Answer();
        var step = Assert.Single(Assert.Single(Conduct.Incidents).Steps);
        Assert.EndsWith("finds movement that it does not sign", step.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_witness_who_slanders_costs_the_player_one_answer()
    {
        Attest(Walk() with { States = default }, _ada);
        Answer();
        Assert.Empty(Conduct.Incidents);
        Assert.Equal(0, Dora.SuspectUntilMs);
    }

    [Fact]
    public void A_cheat_who_behaves_while_truth_looks_is_convicted_the_third_time()
    {
        for (var strike = 1; strike <= 3; strike++)
        {
            for (var i = 0; strike > 1 && i < 30; i++)
                Attest(Walk(), _ada, _bob);
            Attest(Walk(leapZ: 2_000) with { States = default }, _ada);
            Answer();
            var steps = Assert.Single(Conduct.Incidents).Steps;
            Assert.Equal(strike, steps.Count(step => step.Type == IncidentType.Examined));
            Assert.Equal(strike == 2, Dora.SuspectUntilMs - Dora.StrikeMs == Overseer.StrikesForgivenMs);
            Assert.Equal(strike == 3, steps.Any(step => step.Type == IncidentType.Penalty));
        }
    }

    [Fact]
    public void Two_signed_accounts_of_one_time_convict_and_forged_or_equal_ones_do_not()
    {
        var one = (Walk()).Checkpoint.ToArray();
        var other = Equivocation.VerifyOne(one)!.Value with { Head = default };
        Show(_ada, one);
        Show(_bob, one);
        Show(_bob, Sign(other, _bob.Key));
        Assert.Empty(Conduct.Incidents);

        Show(_bob, Sign(other, _dora.Key));
        var incident = Assert.Single(Conduct.Incidents);
        Assert.Equal([IncidentType.Proved, IncidentType.Penalty], incident.Steps.Select(step => step.Type));
        Assert.Equal(_dora.Id, Equivocation.Verify(Conduct.EvidenceOf(incident.Id))!.One.Peer);

        void Show(RawClient neighbour, byte[] checkpoint)
        {
            _world.Advance(seconds: 1);
            neighbour.Send(Kind.Checkpoint, checkpoint);
            neighbour.Ping(++_marks);
        }
    }

    [Fact]
    public void Damaged_attestations_and_accounts_do_not_stop_the_world()
    {
        var random = new Random(1);
        for (var i = 0; i < 30; i++)
        {
            var account = Walk();
            foreach (
                var (client, kind, bytes) in new[]
                {
                    (_ada, Kind.Attestation, AttestationOf(account)),
                    (_dora, Kind.Account, account.ToArray()),
                }
            )
            {
                bytes[random.Next(70)] = (byte)random.Next();
                client.Send(kind, bytes);
                Settle(client);
            }
        }

        Assert.NotEmpty(_world.Rows<Mark>());
    }

    private RawClient Join(int blocks)
    {
        var client = RawClient.Join(_world);
        client.Send(Kind.Motion, LineGame.State(blocks * 256, 0), sequence: 1);
        Settle(client);
        return client;
    }

    /// <summary>Two seconds of steps, signed.</summary>
    /// <param name="leapZ">Where she is for one tick in the middle.</param>
    /// <param name="toldZ">Where she tells truth that she is at the end.</param>
    private Accusation Walk(int leapZ = 0, int toldZ = 0)
    {
        var account = SignSteps(leapZ);
        _world.Advance(seconds: 2);
        _dora.Send(Kind.Motion, LineGame.State((int)_tick, toldZ), sequence: _tick);
        Settle(_dora);
        return account;
    }

    /// <summary>Two seconds of steps, each of them told.</summary>
    private void Stream()
    {
        for (var i = 1; i <= Ticks; i++)
        {
            _world.Advance(seconds: 0.05);
            _dora.Send(Kind.Motion, LineGame.State((int)_tick + 1, 0), sequence: ++_tick);
            if (i % 10 == 0)
                Settle(_dora);
        }
    }

    private Accusation SignSteps(int leapZ = 0)
    {
        for (var i = 0; i < Ticks; i++)
            _past.TryAppend(++_tick, LineGame.State((int)_tick, i == Ticks / 2 ? leapZ : 0));
        _past.TryCheckpoint(out var checkpoint);
        _past.Sign(checkpoint, Sign(checkpoint, _dora.Key));
        return _past.Find(_tick)!;
    }

    private byte[] Sign(ChainCheckpoint checkpoint, EcdsaP256 key)
    {
        var (signed, table) = (new byte[ChainCheckpoint.SigningBytes], new byte[ChainCheckpoint.TableBytesMax]);
        checkpoint.WriteSigningBytes(signed);
        return table[..checkpoint.WriteTable(table, key.Sign(signed), _dora.Key.PublicKey.Span)];
    }

    private static byte[] AttestationOf(Accusation account)
    {
        var signed = Equivocation.VerifyOne(account.Checkpoint.Span)!.Value;
        var stretch = Stretch.Write(signed, account.States.Span, LineGame.StateBytes, Salt);
        return new Attestation { Salt = Salt, Stretches = stretch }.ToArray();
    }

    private void Attest(Accusation account, params RawClient[] witnesses)
    {
        foreach (var witness in witnesses)
        {
            witness.Send(Kind.Attestation, AttestationOf(account));
            Settle(witness);
        }

        Settle(_dora);
    }

    private void Answer()
    {
        var request = Assert.Single(_heard, message => message.Kind == Kind.AccountRequest).As<AccountRequest>();
        _heard.Clear();
        foreach (var account in _past.Since(request.Tick))
            _dora.Send(Kind.Account, account);
        Settle(_dora);
    }

    /// <summary>When an action is answered, the world has taken everything that the client sent before it.</summary>
    private void Settle(RawClient client)
    {
        client.Act(++_marks, "set-mark", new SetMark { Id = 1, Text = "" }.ToArray());
        while (client.Receive() is { Kind: not Kind.ActionResult } message)
        {
            if (client == _dora)
                _heard.Add(message);
        }
    }
}
