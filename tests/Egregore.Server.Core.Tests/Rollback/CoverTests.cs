using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Rollback;

/// <summary>The server covers for Ada's link to Mallory. Bob shows what Ada would see without a link.</summary>
public sealed class CoverTests
{
    private const int ServerMs = 40;
    private const int FrameMs = 17;
    private const int InputBytes = 4;

    private readonly TestWorld _world = Rink.Start(() => new() { Size = 25 }, new() { LatencyMs = ServerMs });
    private readonly TestPlayer _ada;
    private readonly TestPlayer _bob;
    private readonly TestPlayer _mallory;
    private sbyte _x = 127;
    private int _delayMs;

    public CoverTests()
    {
        _world.Path = (_, _) => new TestNetwork { LatencyMs = 10 };
        (_ada, _mallory) = (_world.Join("Ada"), _world.Join("Mallory"));
        _bob = _world.Join("Bob", network: new() { LatencyMs = ServerMs, DirectLinks = false });
        _mallory.Client.Filter = (to, message, send) =>
        {
            var kind = Received.Of(message).Kind;
            if (kind == Kind.Inputs)
                _world.Clock.After(_delayMs, () => send(message));
            else if (kind != Kind.SignedInputs)
                send(message);
        };
        Turn(times: 40);
        Assert.Equal(ExchangeState.Ahead, Seen.Exchange);
    }

    private Client.Core.Neighbour Seen => _ada.ClientCore.FindNeighbour(_mallory.Id)!;

    [Fact]
    public void Changes_that_a_link_delivers_are_seen_sooner_and_not_forwarded()
    {
        var (confirmations, startMs) = (0, _world.NowMs);
        _ada.Client.Arriving = (_, message) => confirmations += Received.Of(message).Kind == Kind.Confirmation ? 1 : 0;

        Assert.All(Turn(times: 40), laterMs => Assert.InRange(laterMs, -120, -50));

        Assert.InRange(confirmations, 1, 1 + ((_world.NowMs - startMs) / ProtocolLimits.ConfirmationMs));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(150)]
    [InlineData(600_000)]
    public void Only_the_first_late_change_is_seen_later_than_without_the_link(int delayMs)
    {
        _delayMs = delayMs;
        var laterMs = Turn(times: 100);

        Assert.InRange(laterMs[0], -FrameMs, (2 * ServerMs) + 30 + FrameMs);
        Assert.All(laterMs[1..], ms => Assert.InRange(ms, -FrameMs, 0));
        Assert.Equal((ExchangeState.Behind, 0), (Seen.Exchange, Seen.Contradictions));
        _delayMs = 0;
        Turn(times: 20);
        Assert.Equal(ExchangeState.Ahead, Seen.Exchange);
    }

    [Fact]
    public void Withholding_every_other_change_works_once()
    {
        List<long> laterMs = [];
        for (var round = 0; round < 60; round++)
        {
            _delayMs = round % 2 == 0 ? 600_000 : 0;
            laterMs.AddRange(Turn(times: 1));
        }

        Assert.All(laterMs[1..], ms => Assert.InRange(ms, -120, 0));
    }

    [Fact]
    public void A_feint_is_refuted_within_a_round_trip_and_further_ones_are_mostly_ignored()
    {
        var shownFeints = 0;
        for (var feint = 0; feint < 30; feint++, _world.Advance(seconds: 2))
        {
            Feint();
            _world.Advance(seconds: 0.05);
            shownFeints += SeesTruly(_ada) ? 0 : 1;
            _world.Advance(seconds: 0.09);
            Assert.True(SeesTruly(_ada));
        }

        Assert.InRange(shownFeints, 1, 7);
    }

    [Fact]
    public void Hanging_up_hides_no_feint()
    {
        Feint();
        _mallory.Client.BreakLink(_ada.Id);
        _world.Advance(seconds: 0.5);

        Assert.Equal(1, Seen.Contradictions);
    }

    private void Feint()
    {
        var tick = (uint)_mallory.ClientCore.Player.Tick + 1;
        var message = Envelopes.Write(Kind.Inputs, tick, [0, 0, 0, 0, 1, (byte)-_x, 0, 0, 0]);
        _ada.ClientCore.ReceiveLink(_mallory.Id, message, _ada.Client.NowMs);
    }

    /// <summary>Mallory turns round. Returns how much later Ada has seen each turn than Bob, in milliseconds.</summary>
    private long[] Turn(int times)
    {
        var laterMs = new long[times];
        for (var turn = 0; turn < times; turn++, _world.Advance(seconds: 0.1))
        {
            _mallory.Move(new TopDownInput(_x = (sbyte)-_x, 0));
            for (var ms = 0; !SeesTruly(_ada) || !SeesTruly(_bob); ms++, _world.Advance(seconds: 0.001))
            {
                Assert.InRange(ms, 0, 1_000);
                laterMs[turn] += (SeesTruly(_bob) ? 1 : 0) - (SeesTruly(_ada) ? 1 : 0);
            }
        }

        return laterMs;
    }

    private bool SeesTruly(TestPlayer viewer) =>
        viewer.ClientCore.TryShow(viewer.ClientCore.FindNeighbour(_mallory.Id)!, _world.NowMs, out _, out var state)
        && (sbyte)state[^InputBytes] == _x;
}
