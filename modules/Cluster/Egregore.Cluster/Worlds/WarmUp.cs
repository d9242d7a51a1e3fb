using System.Buffers.Text;
using System.Net.Http.Json;
using System.Text;
using Egregore.Cluster.Players;
using Egregore.Cluster.Storage;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Api;
using Egregore.Server.Nodes;
using Egregore.World.Journal;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// Prepares a node for players. Its first world and its first login each take up to a second of JIT compilation, for
/// which players would wait in a rolling upgrade. So the node does both once by itself.
/// </summary>
internal sealed partial class WarmUp(
    SchemaCheck schema,
    ClusterLogins logins,
    NodeRoster roster,
    HostedWorlds worlds,
    IServer web,
    ServerOptions options,
    ILogger<WarmUp> log
) : IHostedLifecycleService
{
    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Before the node joins: checks the schemas, reads the login keys, and runs an empty room.</summary>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(schema.RunAsync(cancellationToken), logins.RefreshAsync());
            await roster.RegisterAsync(worlds.Build);
        }
        catch (NpgsqlException e)
        {
            throw new EgregoreEnvironmentException($"the cluster's database: {e.Message}", e);
        }

        worlds.OpenSharedTables();
        try
        {
            worlds.WarmUp();
        }
        catch (Exception e) when (e is JournalStoreException or NpgsqlException)
        {
            LogSkipped(log, e.Message);
        }
    }

    /// <summary>Logs in at its own address, unless that has TLS, whose certificate is for another name.</summary>
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        var addresses = web
            .Features.Get<IServerAddressesFeature>()!
            .Addresses.Select(address => new UriBuilder(address));
        if (addresses.FirstOrDefault(address => address.Scheme == Uri.UriSchemeHttp) is not { } here)
            return;
        if (here.Host is "0.0.0.0" or "[::]")
            here.Host = "localhost";
        using var direct = new SocketsHttpHandler { UseProxy = false };
        using var http = new HttpClient(direct) { BaseAddress = here.Uri, Timeout = LoginTimeout };
        try
        {
            await LogInAsync(http, cancellationToken);
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            LogSkipped(log, e.Message);
        }
    }

    private async Task LogInAsync(HttpClient http, CancellationToken cancel)
    {
        using var key = EcdsaP256.Create();
        var publicKey = Convert.ToBase64String(key.PublicKey.Span);
        using var challengeResponse = await http.PostAsJsonAsync(
            "api/session/challenge",
            new ChallengeRequest(publicKey),
            cancel
        );
        var challenge = (
            await challengeResponse.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<ChallengeResponse>(cancel)
        )!.Challenge;
        var host = options.HostNames is [var name, ..] ? name : "localhost";
        var prefix = Encoding.UTF8.GetBytes($"egregore login 2\n{host}\n");
        var signature = Convert.ToBase64String(key.Sign([.. prefix, .. Base64Url.DecodeFromChars(challenge)]));
        using var ticket = await http.PostAsJsonAsync(
            "api/session/ticket",
            new TicketRequest(publicKey, challenge, signature, host),
            cancel
        );
        ticket.EnsureSuccessStatusCode();
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "the node has not warmed up, so its first players wait longer: {Why}"
    )]
    private static partial void LogSkipped(ILogger log, string why);
}
