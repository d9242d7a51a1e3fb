using System.Buffers.Text;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Egregore.Client;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Payments.Tests.Support;

/// <summary>A key that makes the requests of the wallet and the marketplace.</summary>
internal sealed class Customer(Uri server, EcdsaP256? key = null) : IDisposable
{
    private readonly EcdsaP256 _key = key ?? EcdsaP256.Create();

    public Uri Server { get; set; } = server;

    public PeerId Id => _key.Peer;

    /// <summary>Posts to a route under <c>/api/payments</c>.</summary>
    /// <exception cref="HttpRequestException">It was refused; the message is the response's body.</exception>
    public async Task<JsonNode> RequestAsync(string path, object? fields = null)
    {
        using var http = new HttpClient { BaseAddress = Server };
        var body = JsonSerializer.SerializeToNode(fields ?? new { })!;
        body["ticket"] ??= await new ServerLogin(http).TicketAsync(_key, CancellationToken.None);
        body["publicKey"] = Base64Url.EncodeToString(_key.PublicKey.Span);
        using var response = await http.PostAsJsonAsync($"api/payments/{path}", body);
        var text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode
            ? JsonNode.Parse(text)!
            : throw new HttpRequestException(text, null, response.StatusCode);
    }

    public async Task<decimal> BalanceAsync(string kind = "spendable") =>
        (decimal)(await RequestAsync("wallet"))["balances"]![kind]!;

    /// <summary>Enters the main world as this player.</summary>
    public async Task<GameClient> JoinAsync(Game game, string keyFile)
    {
        await File.WriteAllBytesAsync(keyFile, _key.ExportPrivateKey());
        return await GameClient.JoinAsync(Server, game, new() { KeyFile = keyFile });
    }

    public void Dispose() => _key.Dispose();
}
