using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Egregore.Accounts.Tests.Support;

/// <summary>An authenticator that an attacker controls (WebAuthn Level 3, section 6). Its counter stays at 0.</summary>
internal sealed class SoftPasskey : IDisposable
{
    private readonly byte[] _id = RandomNumberGenerator.GetBytes(16);

    public ECDsa Key { get; set; } = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public string User { get; set; } = "";

    public async Task AddAsync(Device device)
    {
        var begun = await device.RequestAsync("passkey/add/begin");
        User = (string)begun["options"]!["user"]!["id"]!;
        var point = Key.ExportParameters(includePrivateParameters: false).Q;
        // CBOR: a COSE key of type EC2 with ES256, inside an attestation object of the format "none".
        byte[] cose = [0xa5, 1, 2, 3, 0x26, 0x20, 1, 0x21, 0x58, 32, .. point.X!, 0x22, 0x58, 32, .. point.Y!];
        byte[] data = [.. Head(flags: 0x45), .. new byte[16], 0, 16, .. _id, .. cose];
        byte[] attestation =
        [
            0xa3,
            0x63,
            .. "fmt"u8,
            0x64,
            .. "none"u8,
            0x67,
            .. "attStmt"u8,
            0xa0,
            0x68,
            .. "authData"u8,
            0x58,
            (byte)data.Length,
            .. data,
        ];
        var response = new JsonObject { ["attestationObject"] = Base64Url.EncodeToString(attestation) };
        await device.RequestAsync("passkey/add", Body(begun, ClientData("create", begun, Device.Origin), response));
    }

    /// <summary>The body of a request to <c>passkey/use</c>.</summary>
    public async Task<JsonObject> SignAsync(Device device, string origin = Device.Origin)
    {
        var begun = await device.RequestAsync("passkey/use/begin");
        var (client, data) = (ClientData("get", begun, origin), Head(flags: 0x05));
        byte[] signed = [.. data, .. SHA256.HashData(client)];
        var signature = Key.SignData(signed, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
        var response = new JsonObject
        {
            ["authenticatorData"] = Base64Url.EncodeToString(data),
            ["signature"] = Base64Url.EncodeToString(signature),
            ["userHandle"] = User,
        };
        return Body(begun, client, response);
    }

    public async Task UseAsync(Device device) => await device.RequestAsync("passkey/use", await SignAsync(device));

    public void Dispose() => Key.Dispose();

    private static byte[] Head(byte flags) => [.. SHA256.HashData("localhost"u8), flags, 0, 0, 0, 0];

    private static byte[] ClientData(string type, JsonNode begun, string origin) =>
        Encoding.UTF8.GetBytes(
            $$"""{"type":"webauthn.{{type}}","challenge":"{{begun["options"]!["challenge"]}}","origin":"{{origin}}"}"""
        );

    private JsonObject Body(JsonNode begun, byte[] client, JsonObject response)
    {
        response["clientDataJSON"] = Base64Url.EncodeToString(client);
        return new()
        {
            ["state"] = (string)begun["state"]!,
            ["credential"] = new JsonObject
            {
                ["id"] = Base64Url.EncodeToString(_id),
                ["type"] = "public-key",
                ["clientExtensionResults"] = new JsonObject(),
                ["response"] = response,
            },
        };
    }
}
