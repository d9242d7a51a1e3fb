using Egregore.Protocol;

namespace Egregore.World.Immunity.Tests;

public sealed class InputProofTests : IDisposable
{
    private readonly EcdsaP256 _key = EcdsaP256.Create();
    private readonly SignedInputs _signed;

    public InputProofTests()
    {
        var inputs = new SignedInputs
        {
            ConnectionId = 0x04030201,
            LastTick = 0x0706,
            Inputs = new byte[] { 0, 0, 0, 0, 40, 127, 0 },
            PublicKey = _key.PublicKey,
        };
        _signed = inputs with { Signature = _key.Sign(InputProof.SigningBytes(inputs)) };
    }

    public void Dispose() => _key.Dispose();

    [Fact]
    public void The_signed_bytes_never_change() =>
        Assert.Equal(
            Convert.ToHexString("egregore/inputs/1"u8) + "01020304" + "0607000000000000" + "00000000287F00",
            Convert.ToHexString(InputProof.SigningBytes(_signed))
        );

    [Fact]
    public void Signed_inputs_name_their_signer_if_its_device_counts()
    {
        Assert.Equal(_key.Peer, SignerOf(_signed.ToArray()));
        Assert.Null(InputProof.SignerOf(_signed, (_, _) => false));
    }

    [Fact]
    public void Nobody_can_be_accused_of_what_they_did_not_sign()
    {
        using var other = EcdsaP256.Create();
        SignedInputs[] forged =
        [
            _signed with
            {
                ConnectionId = 9,
            },
            _signed with
            {
                LastTick = 9,
            },
            _signed with
            {
                Inputs = new byte[] { 0, 0, 0, 0, 40, 126, 0 },
            },
            _signed with
            {
                PublicKey = other.PublicKey,
            },
            _signed with
            {
                Signature = other.Sign(InputProof.SigningBytes(_signed)),
            },
        ];
        Assert.All(forged, inputs => Assert.Null(SignerOf(inputs.ToArray())));
    }

    [Fact]
    public void Fields_out_of_their_bounds_are_malformed()
    {
        SignedInputs[] malformed =
        [
            _signed with
            {
                LastTick = 0,
            },
            _signed with
            {
                LastTick = 1L << 40,
            },
            _signed with
            {
                PublicKey = new byte[33],
            },
            _signed with
            {
                Signature = new byte[63],
            },
            _signed with
            {
                Inputs = new byte[InputProof.BytesMax],
            },
        ];
        Assert.All(malformed, inputs => Assert.Null(InputProof.Read(inputs.ToArray())));
    }

    [Fact]
    public void Damaged_bytes_prove_the_same_inputs_or_nothing()
    {
        var random = new Random(1);
        for (var i = 0; i < 500; i++)
        {
            var message = _signed.ToArray();
            message[random.Next(message.Length)] = (byte)random.Next(256);
            if (SignerOf(message) is not null)
                Assert.Equal(_signed, InputProof.Read(message));
        }
    }

    private static PeerId? SignerOf(byte[] message) =>
        InputProof.Read(message) is { } inputs
            ? InputProof.SignerOf(inputs, (device, player) => device == player)
            : null;
}
