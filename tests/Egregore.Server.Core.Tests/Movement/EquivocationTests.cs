using System.Runtime.CompilerServices;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Tour.Host;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>The liar of <c>egregore bots --cheat equivocate</c> walks in circles.</summary>
public sealed class EquivocationTests
{
    private readonly TestWorld _world = Yard.Start(
        () => new() { Spawn = Position.At(50, 50), BansCheaters = false },
        network: new() { LatencyMs = 40 }
    );

    // The liar signs every two seconds, and may begin at any point in between.
    public static TheoryData<int> HonestTurns => [.. Enumerable.Range(50, 20)];

    [Theory]
    [MemberData(nameof(HonestTurns))]
    public void Five_witnesses_outvote_it_and_prove_the_lie(int honestTurns)
    {
        var liar = Play(witnesses: 5, honestTurns);

        var suspect = Assert.Single(_world.World(null).Parts.Suspects.Recent(_world.NowMs));
        var incident = Assert.Single(_world.Reputation().Incidents);
        Assert.Equal([SuspectStage.Detected, SuspectStage.Outvoted, SuspectStage.Isolated], suspect.Stages.Order());
        Assert.True(incident.HasEvidence);
        Assert.Contains(incident.Steps, step => step.Text.EndsWith("from 50 % to 5 %", StringComparison.Ordinal));
        Assert.InRange(_world.Reputation().TrustOf(liar.Id, _world.NowMs).Mean, 0, 0.05);
    }

    [Fact]
    public void The_server_alone_notices_nothing()
    {
        var liar = Play(witnesses: 0, honestTurns: 50);

        Assert.NotEqual(0, liar.Corrections);
        Assert.Empty(_world.Reputation().Incidents);
        Assert.Equal(0.5, _world.Reputation().TrustOf(liar.Id, _world.NowMs).Mean);
    }

    private TestPlayer Play(int witnesses, int honestTurns)
    {
        _world.Path = (_, _) => new TestNetwork { LatencyMs = 10 };
        for (var i = 0; i < witnesses; i++)
            _world.Join($"Witness {i}");
        var liar = _world.Join("Mallory");
        Walk(honestTurns);
        liar.Client.Filter = (to, message, send) =>
            send(to.IsNone ? Equivocator.Forge(message, Unsafe.SizeOf<TopDownInput>()) : message);
        Walk(turns: 80);
        return liar;

        void Walk(int turns)
        {
            for (var turn = 0; turn < turns; turn++)
            {
                var (sin, cos) = Math.SinCos(_world.NowMs / 1_000.0);
                liar.Move(new TopDownInput((sbyte)(100 * cos), (sbyte)(100 * sin)));
                _world.Advance(seconds: 0.1);
            }
        }
    }
}
