using Egregore.Client.Core.Tests.Support;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Client.Core.Tests;

/// <summary>The server corrects Ada, who is honest, and Bob watches.</summary>
public sealed class ReconciliationTests
{
    private readonly TestWorld _world = new TestWorld<Field>(options: new() { Network = new() { LatencyMs = 100 } });
    private readonly TestPlayer _ada;
    private readonly TestPlayer _bob;

    public ReconciliationTests()
    {
        (_ada, _bob) = (_world.Join("Ada"), _world.Join("Bob"));
        _world.AdvanceUntil(() => _bob.ClientCore.IsDirect(_ada.Id));
        _world.Advance(seconds: 1);
    }

    [Fact]
    public void A_correction_replays_each_later_tick_with_its_own_input()
    {
        var player = _ada.ClientCore.Player;
        var (start, startTick) = (player.Position, player.Tick);
        var state = player.Now.ToArray();
        Walk(Field.Right, ticks: 3);
        Walk(Field.Down, ticks: 2);

        // The server had her ten units further left before she set off.
        _ada.ClientCore.Rules.Teleport(state, start with { X = start.X - 10 });
        _ada.ClientCore.ReceiveServer(Envelopes.Write(Kind.Motion, (uint)startTick, [.. state, 1]), _ada.Client.NowMs);

        Assert.Equal((startTick + 5, 1), (player.Tick, _ada.Corrections));
        var replayed = Position.FromRaw(
            start.RawX - 2_560 + (3 * Field.StepLength),
            start.RawY + (2 * Field.StepLength),
            0
        );
        Assert.Equal(replayed, _ada.Position);
    }

    [Fact]
    public void A_correction_that_agrees_with_the_prediction_changes_nothing()
    {
        var player = _ada.ClientCore.Player;
        Walk(Field.Right, ticks: 3);
        var correction = Envelopes.Write(Kind.Motion, (uint)player.Tick, [.. player.Now, 1]);
        Walk(Field.Down, ticks: 4);
        var predicted = _ada.Position;
        _ada.ClientCore.ReceiveServer(correction, _ada.Client.NowMs);
        Assert.Equal((predicted, 0), (_ada.Position, _ada.Corrections));
    }

    [Fact]
    public void A_teleport_of_a_walking_player_takes_one_correction_and_loses_no_input()
    {
        _world.Locate(_ada);
        _world.Advance(seconds: 1);
        var start = _ada.Position;
        Walk(Field.Right, ticks: 20);
        _world.Call(Field.Calls.Shift(_ada.Id, 0, 2_560));
        var ticks = (_ada.Position.RawX - start.RawX) / Field.StepLength;
        // She turns while the correction is in flight.
        Walk(Field.Down, ticks: 20);
        Walk(default, ticks: 1);

        _world.AssertAgreement(_ada, _bob);
        Assert.Equal(1, _ada.Corrections);
        Assert.Equal(
            Position.FromRaw(start.RawX + (ticks * Field.StepLength), start.RawY + 2_560 + (20 * Field.StepLength), 0),
            _ada.Position
        );
    }

    [Theory]
    [InlineData(256, true)]
    [InlineData(2_560, false)]
    public void The_drawn_position_glides_over_a_small_correction_and_jumps_over_a_large_one(int error, bool glides)
    {
        var (player, start) = (_ada.ClientCore.Player, _ada.Position);
        var state = player.Now.ToArray();
        // The server knows nothing of these corrections, and would undo them once it saw a checksum.
        _ada.Client.Filter = (_, _, _) => { };
        // The first correction initializes the client's teleport counter.
        _ada.ClientCore.ReceiveServer(
            Envelopes.Write(Kind.Motion, (uint)player.Tick, [.. state, 1]),
            _ada.Client.NowMs
        );
        _ada.ClientCore.Rules.Teleport(state, Position.FromRaw(start.RawX + error, start.RawY, 0));

        _ada.ClientCore.ReceiveServer(
            Envelopes.Write(Kind.Motion, (uint)player.Tick, [.. state, 1]),
            _ada.Client.NowMs
        );

        Assert.Equal(start.RawX + error, _ada.Position.RawX);
        Assert.Equal(glides ? start.RawX : start.RawX + error, player.ShownAt(_ada.Client.NowMs).X, tolerance: 1);
        _world.Advance(seconds: 1);
        Assert.Equal(start.RawX + error, player.ShownAt(_ada.Client.NowMs).X, tolerance: 1);
    }

    [Fact]
    public void Steps_whose_inputs_never_arrived_are_taken_back_with_the_next_input()
    {
        var start = _ada.Position;
        _ada.Client.Filter = (_, message, send) =>
        {
            if (Puppet.KindOf(message) != Kind.Inputs)
                send(message);
        };
        Walk(Field.Right, ticks: 20);
        _ada.Stop();
        _world.Advance(seconds: 2);
        _ada.Client.Filter = null;

        Walk(Field.Down, ticks: 1);
        _world.AssertAgreement(_ada, _bob);
        Assert.Equal(start.RawX, _ada.Position.RawX);
    }

    [Theory]
    [InlineData(1, 0.0)]
    [InlineData(2, 0.1)]
    public void A_corrected_honest_client_is_never_accused(int seed, double loss)
    {
        var random = new Random(seed);
        _ada.Network = _ada.Network with { JitterMs = 300 * loss, Loss = loss };
        for (var i = 0; i < 60; i++)
        {
            _ada.Move(new TopDownInput((sbyte)random.Next(-127, 128), (sbyte)random.Next(-127, 128)));
            _world.Advance(random.NextDouble() * 0.6);
            _world.Call(
                (i % 4) switch
                {
                    0 => Field.Calls.Shift(_ada.Id, 1, 0),
                    1 => Field.Calls.Shift(_ada.Id, 0, i % 8 == 1 ? 5_000 : -5_000),
                    2 => Field.Calls.Shove(_ada.Id, random.Next(-5_000, 5_000)),
                    _ => Field.Calls.Stun(_ada.Id, 300),
                }
            );
        }

        _world.AssertAgreement(_ada, _bob);
        Assert.InRange(_ada.Corrections, 40, 200);
        Assert.Null(_bob.ClientCore.FindNeighbour(_ada.Id)!.CheatedAtMs);
    }

    private void Walk(TopDownInput input, int ticks)
    {
        var last = _ada.ClientCore.Player.Tick + ticks;
        // Otherwise the input could still change the newest tick.
        _ada.ClientCore.Player.TakeCallTick();
        _ada.Move(input);
        _world.AdvanceUntil(() => _ada.ClientCore.Player.Tick >= last);
    }
}
