using System.Buffers.Text;
using System.Text.Json;
using Egregore.Server.Api;
using Egregore.Server.Core.Identity;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Egregore.Server.Tests;

/// <summary>
/// Measures the CPU time of each route for a request without an API key, and compares it with what the route charges.
/// The output lists both. The test's own client is included in each measurement.
/// </summary>
[Collection(nameof(Alone))]
[Trait("Suite", "Soak")]
public sealed class RouteCostTests(ITestOutputHelper output)
{
    private const int Rounds = 5;
    private const int Requests = 50;

    /// <summary>How much more than an unknown path a route may cost for each unit that it charges.</summary>
    private const double RatioMax = 3;

    [Fact]
    public async Task No_route_costs_much_more_than_it_charges()
    {
        await using var server = await ServerRoute.StartServerAsync(options =>
            options with
            {
                RequestUnitsPerSecond = 100_000_000,
            }
        );
        var tickets = server.Server.Services.GetRequiredService<Tickets>();
        var routes = ServerRoute.Of(server).Where(route => route.Path != "/api/matches").ToArray();
        var all = new List<(string Route, double Us, double Units)>();
        var (plainUs, sent) = (double.MaxValue, 0);
        // The lowest of several rounds, since the runtime compiles and collects in the background.
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var route in routes)
            {
                var (us, bytes) = await MeasureAsync(Requests, () => WithTicket(route));
                var units = route.Endpoint.Metadata.GetMetadata<RouteCost>()?.Units ?? RateLimits.DefaultCost;
                all.Add(($"{route}", us, units + (bytes / 8_192.0)));
            }

            plainUs = Math.Min(plainUs, (await MeasureAsync(10 * Requests, () => new(HttpMethod.Get, "/nowhere"))).Us);
        }

        var rows = all.GroupBy(row => row.Route, (_, rounds) => rounds.MinBy(row => row.Us)).ToList();
        output.WriteLine($"{plainUs, 6:0} us {RateLimits.FileCost, 4} units  an unknown path");
        foreach (var (route, us, units) in rows.OrderByDescending(row => row.Us))
            output.WriteLine($"{us, 6:0} us {units, 4:0} units  {route}");
        Assert.DoesNotContain(rows, row => row.Us / row.Units > RatioMax * plainUs / RateLimits.FileCost);

        HttpRequestMessage WithTicket(ServerRoute route)
        {
            // A new key and a new address, so that no quota cuts the work short.
            var key = new TestKey();
            sent++;
            var (ticket, publicKey) = (tickets.IssueFor(key.Id), Base64Url.EncodeToString(key.PublicKey));
            var (challenge, signature) = (
                tickets.Challenge(key.PublicKey),
                Base64Url.EncodeToString(key.PublicKey.AsSpan(1))
            );
            var request = route.Request(
                JsonSerializer.Serialize(
                    new
                    {
                        ticket,
                        publicKey,
                        challenge,
                        signature,
                        create = true,
                    }
                )
            );
            request.Headers.Add("X-Forwarded-For", $"198.18.{sent >> 8}.{sent & 255}");
            request.Headers.Add("Egregore-Ticket", ticket);
            request.Headers.Add("Origin", server.Server.Address.GetLeftPart(UriPartial.Authority));
            request.Headers.Add("Accept-Encoding", "br");
            return request;
        }

        async Task<(double Us, long Bytes)> MeasureAsync(int count, Func<HttpRequestMessage> create)
        {
            var requests = Enumerable.Range(0, count).Select(_ => create()).ToArray();
            var before = Environment.CpuUsage.TotalTime;
            foreach (var request in requests)
                (await server.Http.SendAsync(request)).Dispose();
            var us = (Environment.CpuUsage.TotalTime - before).TotalMicroseconds / count;
            using var plain = create();
            plain.Headers.AcceptEncoding.Clear();
            using var answer = await server.Http.SendAsync(plain);
            return (us, (await answer.Content.ReadAsByteArrayAsync()).Length);
        }
    }
}
