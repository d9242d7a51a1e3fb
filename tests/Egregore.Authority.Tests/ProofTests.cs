using Egregore.Authority.Telemetry;
using Egregore.Authority.Tests.Support;
using Egregore.Immunity;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Authority.Tests;

/// <summary>Neighbours show the server what Dora has signed. Only her own signature convicts her.</summary>
public sealed class ProofTests
{
    private readonly TestWorld _world = LineWorld.Start(LineWorld.Hybrid, () => new LineGame { Moves = new Brittle() });
    private readonly RawClient _dora;
    private readonly RawClient _ada;

    public ProofTests() => (_dora, _ada) = (RawClient.Join(_world), RawClient.Join(_world));

    [Fact]
    public void A_signed_illegal_step_convicts_once_and_a_legal_or_forged_one_does_not()
    {
        var leap = LineGame.State(5_000, 0, new(10));
        Show(Kind.Accusation, SignStep(LineGame.State(10, 0, new(10)), _dora.Key).ToArray());
        Show(Kind.Accusation, SignStep(leap, _ada.Key).ToArray());
        Assert.Empty(_world.Conduct().Incidents);

        var proof = SignStep(leap, _dora.Key).ToArray();
        Show(Kind.Accusation, proof);
        Show(Kind.Accusation, proof);
        Assert.Equal([IncidentType.Proved, IncidentType.Penalty], Steps());
    }

    [Fact]
    public void Two_signed_histories_of_one_time_convict_and_forged_or_equal_ones_do_not()
    {
        var one = SignStep(LineGame.State(0, 0), _dora.Key).Checkpoint.ToArray();
        var other = Equivocation.VerifyOne(one)!.Value with { Head = default };
        Show(Kind.Checkpoint, one);
        Show(Kind.Checkpoint, one);
        Show(Kind.Checkpoint, Sign(other, _ada.Key));
        Assert.Empty(_world.Conduct().Incidents);

        Show(Kind.Checkpoint, Sign(other, _dora.Key));
        Assert.Equal([IncidentType.Proved, IncidentType.Penalty], Steps());
        var evidence = _world.Conduct().EvidenceOf(_world.Conduct().Incidents[0].Id);
        Assert.Equal(_dora.Id, Equivocation.Verify(evidence)!.One.Peer);
    }

    [Fact]
    public void No_damage_turns_an_honest_history_into_a_proof()
    {
        var random = new Random(1);
        var honest = SignStep(LineGame.State(10, 0, new(10)), _dora.Key).ToArray();
        for (var i = 0; i < 50; i++)
        {
            var bytes = honest.ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next();
            Show(Kind.Accusation, bytes);
            _dora.Ping(1);
        }

        Assert.Empty(_world.Conduct().Incidents);
    }

    [Fact]
    public void A_signed_input_on_which_the_step_throws_does_not_stop_the_server()
    {
        Show(Kind.Accusation, SignStep(LineGame.State(0, 0, Brittle.Poison), _dora.Key).ToArray());
        _dora.Ping(1);
    }

    private IEnumerable<IncidentType> Steps() =>
        Assert
            .Single(_world.Conduct().Incidents)
            .Steps.Select(step => step.Type)
            .Where(type => type != IncidentType.Corrected);

    private void Show(Kind kind, byte[] payload)
    {
        _world.Advance(seconds: 0.3);
        _ada.Send(kind, payload);
        _ada.Ping(1);
    }

    /// <summary>Dora's history of one step from the origin to a state.</summary>
    private Accusation SignStep(byte[] state, EcdsaP256 key)
    {
        var past = new SignedPast(_dora.Id, 1, new Brittle());
        past.TryAppend(1, LineGame.State(0, 0));
        past.TryAppend(2, state);
        past.TryCheckpoint(out var checkpoint);
        past.Sign(checkpoint, Sign(checkpoint, key));
        return past.Find(2)!;
    }

    private byte[] Sign(ChainCheckpoint checkpoint, EcdsaP256 key)
    {
        var (signed, table) = (new byte[ChainCheckpoint.SigningBytes], new byte[ChainCheckpoint.TableBytesMax]);
        checkpoint.WriteSigningBytes(signed);
        return table[..checkpoint.WriteTable(table, key.Sign(signed), _dora.Key.PublicKey.Span)];
    }
}
