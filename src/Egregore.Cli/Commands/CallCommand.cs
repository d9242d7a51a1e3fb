using System.CommandLine;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Server;
using Egregore.Server.Internal;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore call</c>: runs a reducer on a running server, and prints its return value.</summary>
internal sealed class CallCommand : Command
{
    private const int AttemptsMax = 5;

    private readonly Argument<string> _reducer = new("reducer")
    {
        Description = "The reducer's name, such as grant or GrantCoins",
    };
    private readonly Argument<string[]> _arguments = new("arguments")
    {
        Description = "Each is NAME=VALUE. Write an array or a struct as JSON",
    };
    private readonly Option<string?> _room = new("--room")
    {
        Description = "A room's name or code [default: the main world]",
    };
    private readonly Option<bool> _create = new("--create") { Description = "Create the room if it does not exist" };
    private readonly RunningServer _server;
    private readonly Option<string?> _idempotencyKey = new("--idempotency-key")
    {
        Description = "Commands with the same key run the reducer only once [default: a random key]",
    };

    public CallCommand()
        : base("call", "Run a reducer on a running server, and print its return value as JSON")
    {
        Add(_reducer);
        Add(_arguments);
        foreach (var option in (Option[])[_room, _create, _idempotencyKey])
            Add(option);
        _server = new RunningServer(this);
        _arguments.Validators.Add(result =>
        {
            if (result.Tokens.Any(token => token.Value.IndexOf('=', StringComparison.Ordinal) < 1))
                result.AddError("write each argument as NAME=VALUE, such as coins=10");
        });
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        var path =
            $"api/call/{Uri.EscapeDataString(result.GetValue(_reducer)!)}"
            + $"?room={Uri.EscapeDataString(result.GetValue(_room) ?? "")}&create={result.GetValue(_create)}";
        Dictionary<string, string> arguments = [];
        foreach (var parts in (result.GetValue(_arguments) ?? []).Select(argument => argument.Split('=', 2)))
            arguments[parts[0]] = parts[1];
        var key = result.GetValue(_idempotencyKey) ?? Guid.NewGuid().ToString("N");
        using var http = _server.Connect(result, "caller");
        http.Timeout = TimeSpan.FromSeconds(40);
        http.DefaultRequestHeaders.Add("Idempotency-Key", Uri.EscapeDataString(key));
        for (var attempt = 1; ; attempt++)
        {
            string problem;
            try
            {
                using var response = await http.PostAsJsonAsync(path, arguments, cancel);
                var answer = await response.Content.ReadFromJsonAsync<Answer>(cancel);
                if (response.IsSuccessStatusCode)
                {
                    if (answer?.Value is { ValueKind: not JsonValueKind.Undefined } value)
                        Console.WriteLine(value.GetRawText());
                    return ExitCodes.Success;
                }

                problem = answer?.Detail ?? $"status {(int)response.StatusCode}";
                if (response.StatusCode is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests))
                {
                    Console.Error.WriteLine($"error: {problem}");
                    return ExitCodes.Failed;
                }
            }
            catch (Exception e)
                when (e is HttpRequestException or JsonException or TaskCanceledException
                    && !cancel.IsCancellationRequested
                )
            {
                problem = e is JsonException ? "the response is not from an Egregore server" : e.Message;
            }

            if (attempt == AttemptsMax)
            {
                throw new EgregoreEnvironmentException(
                    $"{http.BaseAddress} has not confirmed the call: {problem.TrimEnd('.')}. To repeat it "
                        + $"without running it twice, add --idempotency-key {key}"
                );
            }

            await Task.Delay(100 << attempt, cancel);
        }
    }

    private sealed record Answer(JsonElement Value, string? Detail);
}
