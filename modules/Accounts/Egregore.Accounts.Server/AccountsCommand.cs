using System.CommandLine;
using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Accounts.Server.Api;
using Egregore.Server;
using Egregore.Server.Internal;

namespace Egregore.Accounts.Server;

/// <summary><c>egregore accounts</c>: shows and changes an account on a running server.</summary>
internal sealed class AccountsCommand : Command
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    private readonly Argument<string> _player = new("player") { Description = "The player's id, as /account shows it" };

    public AccountsCommand()
        : base("accounts", "Show an account, grant roles, or ban a player, on a running server")
    {
        var role = new Argument<string>("role") { Description = "The role, such as moderator" };
        var days = new Option<double>("--days") { Description = "How long the ban lasts", Required = true };
        var reason = new Option<string>("--reason") { Description = "The reason shown to the player", Required = true };
        AddVerb("show", "Print an account as JSON", HttpMethod.Get, _ => "");
        AddVerb("grant", "Give an account a role", HttpMethod.Put, RolePath).Add(role);
        AddVerb("revoke", "Remove a role from an account", HttpMethod.Delete, RolePath).Add(role);
        var ban = AddVerb(
            "ban",
            "Ban a player from all worlds",
            HttpMethod.Put,
            _ => "/ban",
            result => JsonContent.Create(new BanRequest(result.GetValue(days), result.GetValue(reason)))
        );
        ban.Add(days);
        ban.Add(reason);
        AddVerb("unban", "End a player's ban", HttpMethod.Delete, _ => "/ban");

        string RolePath(ParseResult result) => "/roles/" + Uri.EscapeDataString(result.GetValue(role)!);
    }

    private Command AddVerb(
        string name,
        string description,
        HttpMethod method,
        Func<ParseResult, string> path,
        Func<ParseResult, HttpContent>? body = null
    )
    {
        var verb = new Command(name, description) { _player };
        var server = new RunningServer(verb);
        verb.SetAction(
            async (result, cancel) =>
            {
                using var http = server.Connect(result, method == HttpMethod.Get ? "auditor" : "host");
                var url = $"api/accounts/{Uri.EscapeDataString(result.GetValue(_player)!)}{path(result)}";
                using var request = new HttpRequestMessage(method, url) { Content = body?.Invoke(result) };
                var account = JsonSerializer.Serialize(await SendAsync(http, request, cancel), Indented);
                await result.InvocationConfiguration.Output.WriteLineAsync(account, cancel);
                return ExitCodes.Success;
            }
        );
        Add(verb);
        return verb;
    }

    private static async Task<JsonElement> SendAsync(
        HttpClient http,
        HttpRequestMessage request,
        CancellationToken cancel
    )
    {
        try
        {
            using var response = await http.SendAsync(request, cancel);
            var answer = await response.Content.ReadFromJsonAsync<JsonElement>(cancel);
            return response.IsSuccessStatusCode
                ? answer
                : throw new EgregoreEnvironmentException(
                    answer.TryGetProperty("detail", out var detail)
                        ? $"{detail}"
                        : $"{http.BaseAddress} has no accounts"
                );
        }
        catch (Exception e)
            when (e is HttpRequestException or JsonException or TaskCanceledException && !cancel.IsCancellationRequested
            )
        {
            throw new EgregoreEnvironmentException($"the request to {http.BaseAddress} failed: {e.Message}", e);
        }
    }
}
