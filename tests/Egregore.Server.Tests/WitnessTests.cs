using Egregore.Authority;
using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Immunity;
using Egregore.Server.Tests.Support;
using Egregore.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>Dora walks, and tells truth a place every two seconds. Ada and Bob are in her sight.</summary>
public sealed class WitnessTests : IAsyncLifetime
{
    private const int Ticks = 40;
    private const ulong Salt = 7;

    private readonly List<Received> _heard = [];
    private TestServer _server = null!;
    private TestClient _dora = null!;
    private TestClient _ada = null!;
    private TestClient _bob = null!;
    private TestClient _far = null!;
    private SignedPast _past = null!;
    private uint _tick;
    private uint _marks;

    private Conduct Conduct => _server.Server.Services.GetRequiredService<Conduct>();

    private bool IsAsked => _heard.Exists(message => message.Kind == Kind.AccountRequest);

    private Session Dora => _server.Server.Services.GetRequiredService<WorldAuthority>().Sessions.Find(_dora.Key.Id)!;

    public Task InitializeAsync() => StartAsync(spotCheckSeconds: 0);

    private async Task StartAsync(int spotCheckSeconds)
    {
        _tick = 0;
        _server = await TestServer.StartAsync(options =>
            options with
            {
                Authority = AuthorityMode.Hybrid,
                SpotCheckSeconds = spotCheckSeconds,
            }
        );
        (_ada, _bob, _far) = (await JoinAsync(1), await JoinAsync(2), await JoinAsync(5_000));
        _dora = await TestClient.JoinAsync(_server);
        _past = new SignedPast(_dora.Key.Id, 1, new LineGame.Rules());
        await WalkAsync();
        if (!_heard.Exists(message => message.Kind == Kind.Neighbours))
            await _dora.ReceiveAsync(Kind.Neighbours);
        while (!_heard.Exists(message => message.Kind == Kind.Witnesses))
        {
            Assert.True(_tick < 5 * Ticks, "truth draws no witnesses");
            await WalkAsync();
        }

        foreach (var account in _past.Since(0))
            await AttestAsync(account, _ada, _bob);
        var drawn = _heard.Find(message => message.Kind == Kind.Witnesses)!.As<Witnesses>().Peers;
        Assert.Equal(new[] { _ada.Key.Id, _bob.Key.Id }.Order(), drawn.Order());
        _heard.Clear();
    }

    public async Task DisposeAsync()
    {
        foreach (var client in (TestClient[])[_dora, _ada, _bob, _far])
            await client.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Truth_asks_for_nothing_that_two_witnesses_attest_and_draws_again_within_half_a_minute()
    {
        for (var i = 0; i < 18; i++)
            await AttestAsync(await WalkAsync(), _ada, _bob);
        Assert.False(IsAsked);
        Assert.Contains(_heard, message => message.Kind == Kind.Witnesses);
    }

    [Fact]
    public async Task A_spot_check_convicts_whom_friends_have_covered_for()
    {
        await DisposeAsync();
        await StartAsync(spotCheckSeconds: 1);
        await AttestAsync(await WalkAsync(leapZ: LineGame.ProvableLeap), _ada, _bob);
        for (var i = 0; i < 5 && !IsAsked; i++)
            await AttestAsync(await WalkAsync(), _ada, _bob);
        await AnswerAsync();

        var steps = Assert.Single(Conduct.Incidents).Steps;
        Assert.Equal([IncidentType.Proved, IncidentType.Penalty], steps.Select(step => step.Type));
    }

    [Fact]
    public async Task A_friends_dispute_ends_no_spot_check_but_an_honest_answer_does()
    {
        var path = Dora.Witnessed!.Path;
        var (before, account) = (path.End, await WalkAsync());
        path.DoubtedUntil = _tick;
        await AttestAsync(account with { States = default }, _ada);
        await AttestAsync(account, _ada, _bob);
        Assert.Equal(before, path.End);

        await AnswerAsync();
        await AttestAsync(await WalkAsync(), _ada, _bob);
        Assert.Equal(_tick, path.End);
        Assert.Empty(Conduct.Incidents);
    }

    [Fact]
    public async Task Two_friends_among_three_witnesses_clear_nobody_although_they_were_all_of_the_draw_before()
    {
        var witnessed = Dora.Witnessed!;
        witnessed.Former = witnessed.Witnesses;
        (witnessed.Witnesses, witnessed.DrawMs) = ([_ada.Key.Id, _bob.Key.Id, _far.Key.Id], long.MaxValue);
        for (var i = 0; i < 5; i++)
            await AttestAsync(await WalkAsync(), _ada, _bob, _far);
        Assert.False(IsAsked);
        for (var i = 0; i < 5; i++)
            await AttestAsync(await WalkAsync(), _ada, _bob);
        Assert.True(IsAsked);
    }

    [Fact]
    public async Task One_witness_who_always_agrees_and_a_friend_who_was_not_drawn_clear_nobody()
    {
        for (var i = 0; i < 5; i++)
            await AttestAsync(await WalkAsync(), _ada, _ada, _far);
        await AnswerAsync();
        Assert.Equal(_tick, Dora.Witnessed!.Path.End);
        Assert.Empty(Conduct.Incidents);
    }

    [Fact]
    public async Task A_player_who_does_not_answer_for_silent_witnesses_is_watched_and_convicted_if_it_shows_no_step()
    {
        for (var i = 0; i < 8; i++)
            await WalkAsync();
        Assert.True(IsAsked);
        Assert.True(Dora.SuspectUntilMs > _server.Time.GetUtcNow().ToUnixTimeMilliseconds());
        Assert.Contains(_heard, message => message.Kind == Kind.Attend && message.As<Attend>().Every == 1);
        Assert.Empty(Conduct.Incidents);

        for (var i = 0; i < 30; i++)
            await WalkAsync();
        Assert.Contains(Assert.Single(Conduct.Incidents).Steps, step => step.Type == IncidentType.Penalty);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_player_who_is_corrected_every_twelve_seconds_is_convicted_unless_it_shows_its_steps(bool shows)
    {
        for (var round = 0; round < 8; round++)
        {
            await _dora.SendAsync(Kind.Reflex, LineGame.State((int)_tick, 50_000), sequence: ++_tick);
            await SettleAsync(_dora);
            _past = new SignedPast(_dora.Key.Id, _tick, new LineGame.Rules());
            for (var i = 0; i < 6; i++)
                await (shows ? StreamAsync() : WalkAsync());
        }

        Assert.Equal(8, Dora.RejectedStates);
        var steps = Conduct.Incidents.SelectMany(incident => incident.Steps);
        Assert.Equal(!shows, steps.Any(step => step.Type == IncidentType.Penalty));
    }

    [Fact]
    public async Task A_blameless_future_that_is_signed_in_advance_covers_no_other_path()
    {
        var now = _tick;
        for (var i = 0; i < 10; i++)
            await AttestAsync(SignSteps(), _ada, _bob);
        Assert.Equal(now, Dora.Witnessed!.Path.End);

        (_tick, _past) = (now, new SignedPast(_dora.Key.Id, 2, new LineGame.Rules()));
        for (var i = 0; i < 5; i++)
            await WalkAsync(toldZ: 2_000);
        Assert.True(IsAsked);
    }

    [Fact]
    public async Task A_leap_between_two_accounts_breaks_the_path_although_witnesses_attest_both()
    {
        _past = new SignedPast(_dora.Key.Id, 2, new LineGame.Rules());
        _past.TryAppend(_tick, LineGame.State((int)_tick, 100));
        for (var i = 0; i < 5; i++)
            await AttestAsync(await WalkAsync(), _ada, _bob);
        Assert.True(IsAsked);
    }

    [Fact]
    public async Task A_player_who_shows_witnesses_another_path_than_truth_is_found_out()
    {
        await AttestAsync(await WalkAsync(toldZ: 2_000), _ada);
        await AnswerAsync();
        var step = Assert.Single(Assert.Single(Conduct.Incidents).Steps);
        Assert.EndsWith("finds movement that it does not sign", step.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_witness_who_slanders_costs_the_player_one_answer()
    {
        await AttestAsync(await WalkAsync() with { States = default }, _ada);
        await AnswerAsync();
        Assert.Empty(Conduct.Incidents);
        Assert.Equal(0, Dora.SuspectUntilMs);
    }

    [Fact]
    public async Task A_cheat_who_behaves_while_truth_looks_is_convicted_the_third_time()
    {
        for (var strike = 1; strike <= 3; strike++)
        {
            for (var i = 0; strike > 1 && i < 30; i++)
                await AttestAsync(await WalkAsync(), _ada, _bob);
            await AttestAsync(await WalkAsync(leapZ: 2_000) with { States = default }, _ada);
            await AnswerAsync();
            var steps = Assert.Single(Conduct.Incidents).Steps;
            Assert.Equal(strike, steps.Count(step => step.Type == IncidentType.Examined));
            Assert.Equal(strike == 2, Dora.SuspectUntilMs - Dora.StrikeMs == Overseer.StrikesForgivenMs);
            Assert.Equal(strike == 3, steps.Any(step => step.Type == IncidentType.Penalty));
        }
    }

    [Fact]
    public async Task Two_signed_accounts_of_one_time_convict_and_forged_or_equal_ones_do_not()
    {
        var one = (await WalkAsync()).Checkpoint.ToArray();
        var other = Equivocation.VerifyOne(one)!.Value with { Head = default };
        await ShowAsync(_ada, one);
        await ShowAsync(_bob, one);
        await ShowAsync(_bob, Sign(other, _bob.Key));
        Assert.Empty(Conduct.Incidents);

        await ShowAsync(_bob, Sign(other, _dora.Key));
        var incident = Assert.Single(Conduct.Incidents);
        Assert.Equal([IncidentType.Proved, IncidentType.Penalty], incident.Steps.Select(step => step.Type));
        Assert.Equal(_dora.Key.Id, Equivocation.Verify(Conduct.EvidenceOf(incident.Id))!.One.Peer);

        async Task ShowAsync(TestClient neighbour, byte[] checkpoint)
        {
            _server.Time.Advance(TimeSpan.FromSeconds(1));
            await neighbour.SendAsync(Kind.Checkpoint, checkpoint);
            await neighbour.PingAsync(++_marks);
        }
    }

    [Fact]
    public async Task Damaged_attestations_and_accounts_do_not_stop_the_world()
    {
        var random = new Random(1);
        for (var i = 0; i < 30; i++)
        {
            var account = await WalkAsync();
            foreach (
                var (client, kind, bytes) in new[]
                {
                    (_ada, Kind.Attestation, AttestationOf(account)),
                    (_dora, Kind.Account, account.ToArray()),
                }
            )
            {
                bytes[random.Next(70)] = (byte)random.Next();
                await client.SendAsync(kind, bytes);
                await SettleAsync(client);
            }
        }

        Assert.NotEmpty(await _ada.MarksAsync());
    }

    private async Task<TestClient> JoinAsync(int blocks)
    {
        var client = await TestClient.JoinAsync(_server);
        await client.SendAsync(Kind.Reflex, LineGame.State(blocks * 256, 0), sequence: 1);
        await SettleAsync(client);
        return client;
    }

    /// <summary>Two seconds of steps, signed.</summary>
    /// <param name="leapZ">Where she is for one tick in the middle.</param>
    /// <param name="toldZ">Where she tells truth that she is at the end.</param>
    private async Task<Accusation> WalkAsync(int leapZ = 0, int toldZ = 0)
    {
        var account = SignSteps(leapZ);
        _server.Time.Advance(TimeSpan.FromSeconds(2));
        await _dora.SendAsync(Kind.Reflex, LineGame.State((int)_tick, toldZ), sequence: _tick);
        await SettleAsync(_dora);
        return account;
    }

    /// <summary>Two seconds of steps, each of them told.</summary>
    private async Task StreamAsync()
    {
        for (var i = 1; i <= Ticks; i++)
        {
            _server.Time.Advance(TimeSpan.FromMilliseconds(50));
            await _dora.SendAsync(Kind.Reflex, LineGame.State((int)_tick + 1, 0), sequence: ++_tick);
            if (i % 10 == 0)
                await SettleAsync(_dora);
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

    private byte[] Sign(ChainCheckpoint checkpoint, TestKey key)
    {
        var (signed, table) = (new byte[ChainCheckpoint.SigningBytes], new byte[ChainCheckpoint.TableBytesMax]);
        checkpoint.WriteSigningBytes(signed);
        return table[..checkpoint.WriteTable(table, key.Sign(signed), _dora.Key.PublicKey)];
    }

    private static byte[] AttestationOf(Accusation account)
    {
        var signed = Equivocation.VerifyOne(account.Checkpoint.Span)!.Value;
        var stretch = Stretch.Write(signed, account.States.Span, LineGame.StateBytes, Salt);
        return new Attestation { Salt = Salt, Stretches = stretch }.ToArray();
    }

    private async Task AttestAsync(Accusation account, params TestClient[] witnesses)
    {
        foreach (var witness in witnesses)
        {
            await witness.SendAsync(Kind.Attestation, AttestationOf(account));
            await SettleAsync(witness);
        }

        await SettleAsync(_dora);
    }

    private async Task AnswerAsync()
    {
        var request = Assert.Single(_heard, message => message.Kind == Kind.AccountRequest).As<AccountRequest>();
        _heard.Clear();
        foreach (var account in _past.Since(request.Tick))
            await _dora.SendAsync(Kind.Account, account);
        await SettleAsync(_dora);
    }

    /// <summary>When an action is answered, the world has taken everything that the client sent before it.</summary>
    private async Task SettleAsync(TestClient client)
    {
        await client.ActAsync(++_marks, "set-mark", new SetMark { Id = 1, Text = "" }.ToArray());
        while (await client.ReceiveAsync() is { Kind: not Kind.ActionResult } message)
        {
            if (client == _dora)
                _heard.Add(message);
        }
    }
}
