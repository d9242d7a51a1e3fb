using System.CommandLine;
using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Accounts.Server.Api;
using Egregore.Server;

namespace Egregore.Accounts.Server;

/// <summary><c>egregore accounts</c>: shows and changes an account on a running server.</summary>
internal sealed class AccountsCommand : Command
{
    private const string KeyVariable = "EGREGORE_API_KEY";

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    private readonly Argument<string> _player = new("player") { Description = "The player's id, as /account shows it" };
    private readonly Option<string> _url = new("--url")
    {
        Description = "The server's address [default: the configured one]",
        Recursive = true,
    };
    private readonly Option<string> _data = new("--data")
    {
        Description = $"The server's data folder, whose operator.key is used unless {KeyVariable} is set",
        Recursive = true,
    };

    public AccountsCommand()
        : base("accounts", "Show an account, grant roles, or ban a player, on a running server")
    {
        Add(_url);
        Add(_data);
        var role = new Argument<string>("role") { Description = "Such as moderator" };
        var days = new Option<double>("--days") { Description = "How long the ban lasts", Required = true };
        var reason = new Option<string>("--reason") { Description = "What the player reads", Required = true };
        AddVerb("show", "Print an account as JSON", HttpMethod.Get, _ => "");
        AddVerb("grant", "Give an account a role", HttpMethod.Put, RolePath).Add(role);
        AddVerb("revoke", "Take a role from an account", HttpMethod.Delete, RolePath).Add(role);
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

    private static string KeyIn(string folder)
    {
        var path = Path.Combine(folder, "operator.key");
        return Environment.GetEnvironmentVariable(KeyVariable) is { Length: > 0 } key ? key
            : File.Exists(path) ? File.ReadAllText(path).Trim()
            : throw new EgregoreEnvironmentException($"there is no {path}: use --data, or set {KeyVariable}");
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
        verb.SetAction((result, cancel) => SendAsync(result, method, path(result), body?.Invoke(result), cancel));
        Add(verb);
        return verb;
    }

    private async Task<int> SendAsync(
        ParseResult result,
        HttpMethod method,
        string path,
        HttpContent? body,
        CancellationToken cancel
    )
    {
        var settings = new CommandSettings();
        var url = (result.GetValue(_url) ?? settings.Url).TrimEnd('/');
        try
        {
            var player = Uri.EscapeDataString(result.GetValue(_player)!);
            using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(20) };
            using var request = new HttpRequestMessage(method, new Uri($"{url}/api/accounts/{player}{path}"));
            request.Content = body;
            request.Headers.Authorization = new("Bearer", KeyIn(result.GetValue(_data) ?? settings.DataFolder));
            using var response = await http.SendAsync(request, cancel);
            var answer = await response.Content.ReadFromJsonAsync<JsonElement>(cancel);
            if (!response.IsSuccessStatusCode)
            {
                throw new EgregoreEnvironmentException(
                    answer.TryGetProperty("detail", out var why) ? $"{why}" : $"the game at {url} has no accounts"
                );
            }

            await result.InvocationConfiguration.Output.WriteLineAsync(JsonSerializer.Serialize(answer, Indented));
            return ExitCodes.Success;
        }
        catch (Exception e)
            when (e is HttpRequestException or JsonException or FormatException or NotSupportedException or IOException
                || e is UnauthorizedAccessException or TaskCanceledException { InnerException: TimeoutException }
            )
        {
            throw new EgregoreEnvironmentException($"the server at {url} cannot be asked: {e.Message}", e);
        }
    }
}
