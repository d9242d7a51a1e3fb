using Egregore.Client.Core;
using Egregore.Protocol;
using Egregore.SharedState;
using Egregore.Testing;
using Egregore.World.Immunity;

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
        // Long enough that inputs without a valid signature would be a fault.
        _phone.Move(new TopDownInput(10, 0));
        _world.Advance(10);
        var seen = _bob.ClientCore.FindNeighbour(_phone.Id)!;
        Assert.Equal((NeighbourPath.Direct, 0), (seen.Path, seen.Contradictions));

        List<(PeerId, string)> chats = [];
        SharedOf(_bob).BroadcastReceived += (from, text) => chats.Add((from, text));
        _world.StopServer();
        SharedOf(_phone).Broadcast("hello");
        _world.Advance(1);
        Assert.Equal([(_first.Id, "hello")], chats);
    }

    [Fact]
    public void Gossip_under_a_certificate_that_the_server_did_not_sign_is_dropped()
    {
        List<string> chats = [];
        SharedOf(_bob).BroadcastReceived += (_, text) => chats.Add(text);
        SharedOf(_phone).Broadcast("true");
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
        SharedOf(_phone).Broadcast("forged");
        _world.Advance(1);
        Assert.Equal(["true"], chats);
    }

    [Fact]
    public void Only_the_device_of_the_session_signs_proofs_against_its_player()
    {
        var reputation = _world.Server!.Services.Reputation;
        _world.SignOut(_first);
        _phone.Move(new TopDownInput(10, 0));
        _world.Advance(1);
        using var stranger = EcdsaP256.Create();
        Accuse(_first.Client.Key, _first.Client.PlayerKey);
        Accuse(stranger, PlayerKeys.Certify(stranger, stranger.PublicKey.Span, _first.Id));
        Assert.Empty(reputation.Incidents);

        Accuse(_phone.Client.Key, _phone.Client.PlayerKey);
        Assert.NotNull(reputation.FindPenalty(_first.Id, _world.NowMs));
    }

    private static SharedStateClient SharedOf(TestPlayer player) =>
        (SharedStateClient)player.ClientCore.Modules.Find("shared-state")!;

    /// <summary>Bob sends the server inputs that are signed for Ada and differ from those that it has run.</summary>
    private void Accuse(EcdsaP256 signer, byte[] key)
    {
        var world = _world.World(null);
        var received = world.Sessions.Find(_first.Id)!.Inputs!;
        var inputs = new SignedInputs
        {
            ConnectionId = received.ConnectionId,
            LastTick = received.NewestTick,
            Inputs = new byte[] { 0, 0, 0, 0, 1, 127, 0, 0, 0 },
            PublicKey = key,
        };
        var signed = inputs with { Signature = signer.Sign(InputProof.SigningBytes(inputs)) };
        var message = Envelopes.Write(Kind.SignedInputs, 0, signed.ToArray());
        _bob.Client.Connection!.SendToServer(message);
        _world.Advance(1);
    }
}
