using System.CommandLine;
using System.Globalization;
using System.Net.Http.Json;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Egregore.Server;
using Egregore.Server.Internal;

namespace Egregore.Cli.Commands;

/// <summary>A command that sends one request to a running server, and prints the answer.</summary>
internal sealed class ConsoleCommand : Command
{
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.Create(UnicodeRanges.All),
    };

    private readonly RunningServer _server;

    public ConsoleCommand(string name, string description, params Symbol[] parameters)
        : base(name, description)
    {
        foreach (var argument in parameters.OfType<Argument>())
            Add(argument);
        foreach (var option in parameters.OfType<Option>())
            Add(option);
        _server = new RunningServer(this);
    }

    /// <summary>The role that it needs; null for <c>auditor</c> if it reads, and <c>moderator</c> if it acts.</summary>
    public string? Role { get; init; }

    /// <summary>Prints the answer as JSON.</summary>
    public ConsoleCommand Gets(Func<ParseResult, string> path) =>
        Sends(HttpMethod.Get, path, null, (result, answer) => PrintJson(result, answer));

    /// <summary>Prints a list in the answer as a table, or with <c>--json</c> the whole answer.</summary>
    /// <param name="path">The route.</param>
    /// <param name="list">The path of the list in the answer; empty if the answer is the list.</param>
    /// <param name="columns">
    /// The heading of each column, and the path of its value, such as <c>load.players</c>.
    /// </param>
    public ConsoleCommand Lists(
        Func<ParseResult, string> path,
        string list,
        params (string Heading, string Path)[] columns
    )
    {
        var json = new Option<bool>("--json") { Description = "Print the whole answer as JSON" };
        Add(json);
        return Sends(HttpMethod.Get, path, null, (result, answer) =>
        {
            if (result.GetValue(json))
            {
                PrintJson(result, answer);
                return;
            }

            var root = JsonElement.Parse(answer);
            string[][] rows =
            [
                [.. columns.Select(column => column.Heading)],
                .. At(root, list)
                    .EnumerateArray()
                    .Select(row => Array.ConvertAll(columns, column => Cell(row, column.Path))),
            ];
            var widths = columns.Select((_, i) => rows.Max(row => row[i].Length)).ToArray();
            foreach (var row in rows)
            {
                var cells = row.Select((cell, i) => i == row.Length - 1 ? cell : cell.PadRight(widths[i]));
                result.InvocationConfiguration.Output.WriteLine(string.Join("  ", cells).TrimEnd());
            }

            if (list != "" && Cell(root, "silent") is not "" and var silent)
                result.InvocationConfiguration.Error.WriteLine($"warning: no answer from {silent}");
            if (At(root, "closed") is not { ValueKind: JsonValueKind.Array } closed)
                return;
            foreach (var world in closed.EnumerateArray())
                result.InvocationConfiguration.Output.WriteLine($"\n{Cell(world, "room")}: {Cell(world, "problem")}");
        });
    }

    /// <summary>Sends a request. By default, it prints the answer as JSON if there is one.</summary>
    public ConsoleCommand Sends(
        HttpMethod method,
        Func<ParseResult, string> path,
        Func<ParseResult, object>? body = null,
        Action<ParseResult, byte[]>? print = null
    )
    {
        SetAction(
            async (result, cancel) =>
            {
                using var http = _server.Connect(result, Role ?? (method == HttpMethod.Get ? "auditor" : "moderator"));
                using var request = new HttpRequestMessage(method, "api/" + path(result));
                request.Content = body is null ? null : JsonContent.Create(body(result));
                try
                {
                    using var response = await http.SendAsync(request, cancel);
                    var answer = await response.Content.ReadAsByteArrayAsync(cancel);
                    if (response.IsSuccessStatusCode)
                    {
                        (print ?? PrintJson)(result, answer);
                        return ExitCodes.Success;
                    }

                    // A proxy's error page is not JSON.
                    var problem = answer is [(byte)'{', ..] ? Cell(JsonElement.Parse(answer), "detail") : "";
                    if (problem == "")
                        problem = $"the answer is {(int)response.StatusCode} {response.ReasonPhrase}";
                    await result.InvocationConfiguration.Error.WriteLineAsync($"error: {problem}", cancel);
                    return ExitCodes.Failed;
                }
                catch (Exception e)
                    when (e is HttpRequestException or JsonException or IOException or UnauthorizedAccessException
                        || (e is TaskCanceledException && !cancel.IsCancellationRequested)
                    )
                {
                    throw new EgregoreEnvironmentException($"the request to {http.BaseAddress} failed: {e.Message}", e);
                }
            }
        );
        return this;
    }

    private static void PrintJson(ParseResult result, byte[] answer)
    {
        if (answer.Length > 0)
        {
            result.InvocationConfiguration.Output.WriteLine(
                JsonSerializer.Serialize(JsonElement.Parse(answer), Indented)
            );
        }
    }

    private static JsonElement At(JsonElement value, string path) =>
        path.Split('.', StringSplitOptions.RemoveEmptyEntries)
            .Aggregate(value, (outer, name) =>
                outer.ValueKind == JsonValueKind.Object && outer.TryGetProperty(name, out var inner) ? inner : default
            );

    private static string Cell(JsonElement row, string path) =>
        (At(row, path), path) switch
        {
            (var time, "timeMs" or "seenMs" or "dayMs") => TimeOf(time.GetInt64()),
            (var time, "timeUs") => TimeOf(time.GetInt64() / 1_000),
            ({ ValueKind: JsonValueKind.Number } number, _) => number
                .GetDouble()
                .ToString("0.#", CultureInfo.InvariantCulture),
            ({ ValueKind: JsonValueKind.Array } values, _) => string.Join(", ", values.EnumerateArray()),
            var (value, _) => value.ToString(),
        };

    private static string TimeOf(long ms) =>
        DateTimeOffset.FromUnixTimeMilliseconds(ms).ToString("u", CultureInfo.InvariantCulture);
}
