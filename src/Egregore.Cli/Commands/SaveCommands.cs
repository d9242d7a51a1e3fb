using System.CommandLine;
using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Server;
using Egregore.Server.Internal;

namespace Egregore.Cli.Commands;

/// <summary>
/// <c>egregore save</c> and <c>egregore load</c>: copy a room of a running server to a file, and back.
/// </summary>
internal static class SaveCommands
{
    public static Command Save()
    {
        var room = new Argument<string>("room") { Description = "A room's name or code" };
        var file = new Argument<string>("file")
        {
            Description = "A new file; it will show all hidden and private rows",
        };
        var command = new Command("save", "Save a room of a running server to a file") { room, file };
        var server = new RunningServer(command);
        command.SetAction(
            (result, cancel) =>
                RunAsync(
                    async () =>
                    {
                        using var http = server.Connect(result, "auditor");
                        using var response = await http.GetAsync(
                            $"api/saves/rooms/{Uri.EscapeDataString(result.GetValue(room)!)}",
                            cancel
                        );
                        if (!response.IsSuccessStatusCode)
                            return await ReportAsync(response, cancel);
                        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
                        if (!OperatingSystem.IsWindows())
                            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
                        await using var stream = new FileStream(result.GetValue(file)!, options);
                        await response.Content.CopyToAsync(stream, cancel);
                        return ExitCodes.Success;
                    },
                    cancel
                )
        );
        return command;
    }

    public static Command Load()
    {
        var file = new Argument<string>("file")
        {
            Description = "A file from 'save', or a player's sealed save from this server",
        };
        var command = new Command("load", "Start a private room from a saved file, and print its code") { file };
        var server = new RunningServer(command);
        command.SetAction(
            (result, cancel) =>
                RunAsync(
                    async () =>
                    {
                        using var body = new ByteArrayContent(
                            await File.ReadAllBytesAsync(result.GetValue(file)!, cancel)
                        );
                        using var http = server.Connect(result, "host");
                        // A refusal would otherwise close the connection while the file is still being sent.
                        http.DefaultRequestHeaders.ExpectContinue = true;
                        using var response = await http.PostAsync("api/saves/rooms", body, cancel);
                        return await ReportAsync(response, cancel);
                    },
                    cancel
                )
        );
        return command;
    }

    private static async Task<int> ReportAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        var answer = await response.Content.ReadFromJsonAsync<Answer>(cancel);
        if (answer?.Room is { } room)
        {
            Console.WriteLine(room);
            return ExitCodes.Success;
        }

        Console.Error.WriteLine($"error: {answer?.Detail ?? $"status {(int)response.StatusCode}"}");
        return ExitCodes.Failed;
    }

    private static async Task<int> RunAsync(Func<Task<int>> run, CancellationToken cancel)
    {
        try
        {
            return await run();
        }
        catch (JsonException e)
        {
            throw new EgregoreEnvironmentException("the response is not from an Egregore server", e);
        }
        catch (Exception e)
            when (e is HttpRequestException or IOException or UnauthorizedAccessException or TaskCanceledException
                && !cancel.IsCancellationRequested
            )
        {
            throw new EgregoreEnvironmentException(e.Message, e);
        }
    }

    private sealed record Answer(string? Room, string? Detail);
}
