using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Egregore.EndToEnd.Tests;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;
using Egregore.WebRtc;

namespace Egregore.Client.Tests;

/// <summary>Runs against a real coturn server, configured as in docs/guides/operations.md.</summary>
[Trait("Suite", "Full")]
public sealed class TurnTests
{
    [Fact]
    public async Task A_guest_gets_no_TCP_relay_and_reaches_no_internal_address()
    {
        using var turn = await Guide.StartTurnAsync("north");
        string[] ipv4 = ["10.0.0.1", "100.64.0.1", "168.63.129.16", "169.254.169.254", "192.0.0.1", "198.18.0.1"];
        string[] ipv6 = ["::ffff:10.0.0.1", "64:ff9b::a00:1", "2001::1", "2002:a00:1::1", "fd00::1", "fe80::1"];

        // The relay's own address is on loopback, so nothing leaves this machine.
        foreach (var peer in (string[])["203.0.113.1", "2001:db8::1"])
            Assert.Equal((peer, "granted"), (peer, await AskForRelayAsync(turn, peer)));
        foreach (var peer in ipv4.Concat(ipv6))
            Assert.Equal((peer, "403"), (peer, await AskForRelayAsync(turn, peer)));
        Assert.Equal("442", await AskForRelayAsync(turn, "203.0.113.1", "-T"));
    }

    [Fact]
    public async Task Logins_expire_and_are_renewed_while_a_player_with_a_hidden_address_plays()
    {
        using var turn = await Guide.StartTurnAsync("north");
        var time = new ManualTime();
        // The TURN server uses the real time, so a login that was valid for an hour has expired there.
        time.Advance(TimeSpan.FromSeconds(-3_610));
        await using var server = await GameServer.StartAsync(
            change: options =>
                options with
                {
                    IceServers = [$"turn:127.0.0.1:{turn.Port}"],
                    TurnSecret = "north",
                    SilenceSeconds = 3_600,
                },
            time: time
        );
        var hidden = new GameClientOptions { HideAddress = true };
        await using var ada = await server.JoinAsync("Ada", hidden);
        IceServers? received = null;
        ada.ClientCore.IceServersReceived += servers => received = servers;
        time.Advance(TimeSpan.FromSeconds(1_815));
        await GameServer.UntilAsync(() => received is not null, [ada]);

        await using var bob = await server.JoinAsync("Bob", hidden);
        await GameServer.UntilAsync(() => ada.DirectLinkCount == 1 && bob.DirectLinkCount == 1, [ada, bob]);

        Assert.EndsWith($":{ada.Self}", received!.TurnUsername, StringComparison.Ordinal);
        Assert.True(await OpensAsync(received.Urls, DateTimeOffset.UtcNow.AddSeconds(60)));
        Assert.False(await OpensAsync(received.Urls, DateTimeOffset.UtcNow.AddSeconds(-10)));
    }

    /// <summary>Whether the TURN server accepts a login with the given expiry time.</summary>
    private static async Task<bool> OpensAsync(IReadOnlyList<string> urls, DateTimeOffset expires)
    {
        var username = $"{expires.ToUnixTimeSeconds()}:ada";
#pragma warning disable CA5350 // coturn requires SHA-1.
        var password = HMACSHA1.HashData("north"u8, Encoding.UTF8.GetBytes(username));
#pragma warning restore CA5350
        using var host = new RtcEndpoint(new RtcEndpointOptions { Addresses = [IPAddress.Loopback] });
        using var connection = new RtcPeerConnection(
            new RtcConfiguration
            {
                IceServers =
                [
                    new RtcIceServer
                    {
                        Urls = urls,
                        Username = username,
                        Credential = Convert.ToBase64String(password),
                    },
                ],
                IceTransportPolicy = RtcIceTransportPolicy.Relay,
            },
            host
        );
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        connection.IceCandidate += candidate => _ = candidate is null && done.TrySetResult();
        connection.SetLocalDescription(connection.CreateOffer());
        await done.Task.WaitAsync(TimeSpan.FromSeconds(20));
        return connection.LocalDescription!.Sdp.Contains("typ relay", StringComparison.Ordinal);
    }

    /// <summary>Asks with coturn's own client. Returns the server's error code, or "granted".</summary>
    private static async Task<string> AskForRelayAsync(ServiceProcess turn, string peer, string flags = "")
    {
        var arguments =
            $"-oL turnutils_uclient -v -c -n 0 -W north -u guest -p {turn.Port} -e {peer} {flags} 127.0.0.1";
        using var client = Process.Start(new ProcessStartInfo("stdbuf", arguments) { RedirectStandardOutput = true })!;
        try
        {
            while (await client.StandardOutput.ReadLineAsync().WaitAsync(Patience.Time) is { } line)
            {
                if (Regex.Match(line, @"error (\d+)") is { Success: true } error)
                    return error.Groups[1].Value;
                if (Regex.IsMatch(line, "success: 0x|tcp connect"))
                    return "granted";
            }

            return "no answer";
        }
        finally
        {
            client.Kill();
        }
    }
}
