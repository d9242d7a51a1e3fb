using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World.Immunity;

namespace Egregore.Server.Core.Tests;

/// <summary>Neighbours show the server what Dora has signed. Only her own signature convicts her.</summary>
public sealed class ProofTests
{
    private static readonly LineInput Walked = new(10);
    private static readonly LineInput Decoy = new(-10);

    private readonly TestWorld _world = LineWorld.Start(LineWorld.Linked);
    private readonly RawClient _dora;
    private readonly RawClient _ada;
    private readonly SignedInputs _honest;

    public ProofTests()
    {
        (_dora, _ada) = (RawClient.Join(_world), RawClient.Join(_world));
        _dora.Walk(Walked, ticks: 5);
        _honest = new()
        {
            ConnectionId = _dora.Welcome.ConnectionId,
            LastTick = _dora.Tick - 1,
            Inputs = LineGame.Inputs(Walked, ticks: 5),
            PublicKey = _dora.Key.PublicKey,
        };
    }

    [Fact]
    public void Signed_inputs_that_the_server_refutes_convict_once_unless_they_are_forged()
    {
        var forged = _honest with { Inputs = LineGame.Inputs(Decoy) };
        Show(Sign(_honest, _dora.Key));
        Show(Sign(forged, _ada.Key));
        Assert.Empty(_world.Reputation().Incidents);

        var proof = Sign(forged, _dora.Key);
        Show(proof);
        Show(proof);
        Show(Sign(forged, _dora.Key));

        var incident = Assert.Single(_world.Reputation().Incidents);
        var steps = incident.Steps.Select(step => step.Type).Where(type => type != IncidentType.Corrected);
        Assert.Equal([IncidentType.Proved, IncidentType.Penalty], steps);
        var evidence = InputProof.Read(_world.Reputation().EvidenceOf(incident.Id))!;
        Assert.Equal(_dora.Id, InputProof.SignerOf(evidence, (device, player) => device == player));
    }

    [Fact]
    public void Inputs_of_another_connection_or_of_ticks_that_never_reached_the_server_prove_nothing()
    {
        var other = _honest with { Inputs = LineGame.Inputs(Decoy) };

        Show(Sign(other with { ConnectionId = other.ConnectionId - 1 }, _dora.Key));
        Show(Sign(other with { LastTick = _dora.Tick }, _dora.Key));
        // As in a game with a higher tick rate.
        Show(Sign(other with { LastTick = 3 * _dora.Tick }, _dora.Key));
        Show(Sign(other with { LastTick = 1, Inputs = LineGame.Inputs(Decoy, ticks: 255) }, _dora.Key));

        Assert.Empty(_world.Reputation().Incidents);
    }

    [Fact]
    public void No_corruption_turns_honest_inputs_into_a_proof()
    {
        var random = new Random(1);
        var honest = Sign(_honest, _dora.Key);

        for (var i = 0; i < 50; i++)
        {
            var bytes = honest.ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next();
            Show(bytes);
            _dora.Ping(1);
        }

        Assert.Empty(_world.Reputation().Incidents);
    }

    [Fact]
    public void A_lie_that_reaches_far_into_the_future_does_not_cover_later_ones()
    {
        Show(Sign(_honest with { LastTick = _honest.LastTick + 250, Inputs = LineGame.Inputs(Decoy, 255) }, _dora.Key));
        _world.Advance(seconds: 3);
        _dora.Walk(Walked);

        var later = Sign(_honest with { LastTick = _dora.Tick - 1, Inputs = LineGame.Inputs(Decoy) }, _dora.Key);
        Show(later);

        Assert.Equal(later, _world.Reputation().EvidenceOf(Assert.Single(_world.Reputation().Incidents).Id));
    }

    private static byte[] Sign(SignedInputs inputs, EcdsaP256 key) =>
        (inputs with { Signature = key.Sign(InputProof.SigningBytes(inputs)) }).ToArray();

    private void Show(byte[] proof)
    {
        _world.Advance(seconds: 0.3);
        _ada.Send(Kind.SignedInputs, proof);
        _ada.Ping(1);
        _world.Advance(seconds: 0.1);
    }
}
