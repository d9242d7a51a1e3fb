using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary><c>egregore serve --lan</c>, seen from another device.</summary>
[Trait("Suite", "Full")]
public sealed partial class LanTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task Another_device_joins_over_https()
    {
        using var server = await ServerProcess.StartAsync("--lan");
        await server.WaitForOutputAsync("Proceed");
        var port = Address().Match(server.Log).Groups["port"].Value;
        await using var phone = await browser.OpenAsync($"https://another.test:{port}", "Ada");
        Assert.True(await phone.EvaluateAsync<bool>("isSecureContext && crypto.subtle !== undefined"));
        Assert.Empty(phone.Errors);
    }

    [GeneratedRegex(@"In this network: https://[0-9.]+:(?<port>\d+)")]
    private static partial Regex Address();
}
