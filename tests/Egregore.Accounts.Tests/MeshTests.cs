using System.Runtime.InteropServices;
using Egregore.Immunity;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Accounts.Tests;

/// <summary>Signatures of a device whose key is not the one that gave the player its id.</summary>
public sealed class MeshTests
{
    private readonly TestWorld<Club> _world = new();
    private readonly TestPlayer _first;
    private readonly TestPlayer _phone;
    private readonly TestPlayer _bob;

    public MeshTests()
    {
        _first = _world.JoinSignedIn("Ada");
        (_phone, _bob) = (_world.JoinAs(_first), _world.Join("Bob"));
        _world.AdvanceUntil(() => _bob.ClientCore.IsDirect(_phone.Id));
    }

    [Fact]
    public void Its_gossip_and_its_movement_are_accepted_and_its_gossip_also_without_a_server()
    {
        _phone.Move(new TopDownInput(127, 0));
        _world.AdvanceUntil(() => _bob.ClientCore.FindNeighbour(_phone.Id)!.CheckpointsVerified > 0);
        Assert.Equal(0, _bob.ClientCore.Stats.CheckpointsRefused);

        List<(PeerId, string)> heard = [];
        _bob.ClientCore.BroadcastHeard += (from, text) => heard.Add((from, text));
        _world.StopServer();
        _phone.ClientCore.Broadcast("hello", _world.NowMs);
        _world.Advance(1);
        Assert.Equal([(_first.Id, "hello")], heard);
    }

    [Fact]
    public void Gossip_under_a_certificate_that_the_server_did_not_sign_is_dropped()
    {
        List<string> heard = [];
        _bob.ClientCore.BroadcastHeard += (_, text) => heard.Add(text);
        _phone.ClientCore.Broadcast("true", _world.NowMs);
        _world.Advance(1);

        var key = _phone.Client.PlayerKey;
        using var stranger = EcdsaP256.Create();
        var forged = PlayerKeys.Certify(stranger, PlayerKeys.Point(key), _phone.Id);
        _phone.Client.Filter = (_, message, send) =>
        {
            if (message.AsSpan().IndexOf(key) is >= 0 and var at)
                forged.CopyTo(message, at);
            send(message);
        };
        _phone.ClientCore.Broadcast("forged", _world.NowMs);
        _world.Advance(1);
        Assert.Equal(["true"], heard);
    }

    [Fact]
    public void Only_the_device_of_the_session_signs_proofs_against_its_player()
    {
        var conduct = _world.Server!.Services.Conduct;
        _world.SignOut(_first);
        using var stranger = EcdsaP256.Create();
        Accuse(_first.Client.Key, _first.Client.PlayerKey);
        Accuse(stranger, PlayerKeys.Certify(stranger, stranger.PublicKey.Span, _first.Id));
        Assert.Empty(conduct.Incidents);

        Accuse(_phone.Client.Key, _phone.Client.PlayerKey);
        Assert.NotNull(conduct.FindPenalty(_first.Id, _world.NowMs));
    }

    /// <summary>Bob shows the server a leap across the map, signed for Ada.</summary>
    private void Accuse(EcdsaP256 signer, byte[] key)
    {
        var motion = WorldDefinition.Of(new Club()).Motion!;
        var (past, state) = (new SignedPast(_first.Id, 1, motion), new byte[motion.StateSizeBytes]);
        foreach (var tick in (uint[])[1, 2])
        {
            MemoryMarshal.Write(state, new TopDownState((int)tick * 20_000, 0));
            past.TryAppend(tick, state);
        }

        past.TryCheckpoint(out var checkpoint);
        var (signed, table) = (new byte[ChainCheckpoint.SigningBytes], new byte[ChainCheckpoint.TableBytesMax]);
        checkpoint.WriteSigningBytes(signed);
        past.Sign(checkpoint, table.AsMemory(0, checkpoint.WriteTable(table, signer.Sign(signed), key)));
        var message = Envelopes.Write(Kind.Accusation, 0, past.Find(2)!.ToArray());
        _bob.Client.Connection!.SendToServer(message);
        _world.Advance(1);
    }
}
