using System.Buffers.Text;
using System.Net.Http.Json;
using Egregore.Cluster.Storage;
using Egregore.Server.Api;
using Egregore.Server.Hosting;
using Egregore.Server.Rooms;
using Egregore.Wire;
using Egregore.World.Journal;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// A node's first world and its first request each take up to a second, while their code is compiled. In a rolling
/// upgrade, all players of the next node would wait for that. So a node does both once by itself.
/// </summary>
internal sealed partial class WarmUp(
    SchemaCheck schema,
    SharedHost shared,
    RoomWaker waker,
    NpgsqlDataSource data,
    IServer web,
    ILogger<WarmUp> log
) : IHostedLifecycleService
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Before the node joins, it reads real worlds' tables, and runs an empty room. If one is left over, it goes as a
    /// match's does.
    /// </summary>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        await schema.RunAsync(cancellationToken);
        shared.Data?.Open();
        if (waker.PlayersMax == 0)
            return;
        var room = GameRooms.NewMatchName() + "-warm-up";
        try
        {
            waker.Wake(room, reachableSinceMs: 0, _ => { }).Dispose();
            await OldRooms.DeleteAsync(data, room, cancellationToken);
        }
        catch (Exception e) when (e is JournalStoreException or NpgsqlException)
        {
            LogSkipped(log, e.Message);
        }
    }

    /// <summary>Once it listens, it logs in. With TLS, whose certificate is for another name, it does not.</summary>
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
        using var http = new HttpClient(direct) { BaseAddress = here.Uri, Timeout = Patience };
        try
        {
            await LogInAsync(http, cancellationToken);
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            LogSkipped(log, e.Message);
        }
    }

    private static async Task LogInAsync(HttpClient http, CancellationToken cancel)
    {
        using var key = EcdsaP256.Create();
        var publicKey = Convert.ToBase64String(key.PublicKey.Span);
        using var asked = await http.PostAsJsonAsync("api/session/challenge", new ChallengeRequest(publicKey), cancel);
        var challenge = (
            await asked.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<ChallengeResponse>(cancel)
        )!.Challenge;
        var signature = Convert.ToBase64String(key.Sign(Base64Url.DecodeFromChars(challenge)));
        using var ticket = await http.PostAsJsonAsync(
            "api/session/ticket",
            new TicketRequest(publicKey, challenge, signature),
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
