using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>Chromium's virtual authenticator: it makes and uses passkeys in one page, without asking anybody.</summary>
internal sealed class VirtualAuthenticator(ICDPSession session, string id)
{
    public static async Task<VirtualAuthenticator> AddAsync(IPage page)
    {
        var session = await page.Context.NewCDPSessionAsync(page);
        await session.SendAsync("WebAuthn.enable");
        var options = new
        {
            protocol = "ctap2",
            transport = "internal",
            hasResidentKey = true,
            hasUserVerification = true,
            isUserVerified = true,
        };
        var added = await session.SendAsync("WebAuthn.addVirtualAuthenticator", new() { ["options"] = options });
        return new VirtualAuthenticator(session, added!.Value.GetProperty("authenticatorId").GetString()!);
    }

    /// <summary>Gives another browser profile its passkeys, as a password manager does.</summary>
    public async Task SyncToAsync(IPage page)
    {
        var other = await AddAsync(page);
        var all = await SendAsync("WebAuthn.getCredentials", []);
        foreach (var credential in all!.Value.GetProperty("credentials").EnumerateArray())
            await other.SendAsync("WebAuthn.addCredential", new() { ["credential"] = credential });
    }

    private Task<System.Text.Json.JsonElement?> SendAsync(string method, Dictionary<string, object> arguments) =>
        session.SendAsync(method, new(arguments) { ["authenticatorId"] = id });
}
