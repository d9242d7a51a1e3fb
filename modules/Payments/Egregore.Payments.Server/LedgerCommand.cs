using System.CommandLine;
using System.Data.Common;
using System.Net.Http.Json;
using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;
using Egregore.Server;
using Egregore.Server.Access;
using Egregore.Server.Internal;

namespace Egregore.Payments.Server;

/// <summary>
/// <c>egregore ledger</c>: reads the ledger in a data folder or a backup, or through a running server.
/// </summary>
internal sealed class LedgerCommand : Command
{
    public LedgerCommand()
        : base("ledger", "Verify or export the ledger in the data folder or, with --url, that of a running server")
    {
        AddVerb("verify", "Replay all transfers and check every invariant; exit code 1 if one is broken", VerifyAsync);
        AddVerb("export", "Print all transfers as CSV", ExportAsync);
    }

    private static async Task<int> VerifyAsync(ParseResult result, HttpClient? server, TextWriter output)
    {
        var audit = server is null
            ? await ReadFileAsync(result, Audit.Verify)
            : (await server.GetFromJsonAsync<AuditResult>("api/payments/verify"))!;
        foreach (var problem in audit.Problems)
            await output.WriteLineAsync(problem);
        var verdict = audit.Problems is [] ? "the books are balanced" : "THE BOOKS ARE DAMAGED";
        await output.WriteLineAsync($"{audit.Transfers} transfers: {verdict}.");
        return audit.Problems is [] ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static async Task<int> ExportAsync(ParseResult result, HttpClient? server, TextWriter output)
    {
        if (server is null)
        {
            await ReadFileAsync(result, sql => Audit.Export(sql, output));
            return ExitCodes.Success;
        }
        using var csv = new StreamReader(await server.GetStreamAsync("api/payments/ledger.csv"));
        while (await csv.ReadLineAsync().WaitAsync(server.Timeout) is { } line)
            await output.WriteAsync(line + "\r\n");
        return ExitCodes.Success;
    }

    private static async Task<T> ReadFileAsync<T>(ParseResult result, Func<Sql, T> read)
    {
        var folder = result.GetValue<string?>("--data") ?? new CommandSettings().DataFolder;
        var file = Path.Combine(folder, $"{Schema.Name}.db");
        if (!File.Exists(file))
        {
            throw new FileNotFoundException(
                $"{file} does not exist. Specify a folder with --data, or a node with --url"
            );
        }
        using var database = SqlDatabase.InFile(file, TimeProvider.System);
        return await database.ReadAsync(read);
    }

    private void AddVerb(string name, string description, Func<ParseResult, HttpClient?, TextWriter, Task<int>> run)
    {
        var verb = new Command(name, description);
        var server = new RunningServer(verb);
        verb.Options.Single(one => one.Name == "--url").Description =
            "Query this server instead; required for a cluster";
        verb.Options.Single(one => one.Name == "--data").Description =
            "A data folder or a backup [default: the DataFolder option]";
        verb.SetAction(
            async (result, _) =>
            {
                using var http = result.GetValue<string?>("--url") is null ? null : server.Connect(result, "auditor");
                http?.Timeout = TimeSpan.FromHours(1);
                if (http is not null)
                {
                    await result.InvocationConfiguration.Error.WriteLineAsync(
                        $"waiting for {http.BaseAddress} to read its ledger (timeout: 1 hour)",
                        CancellationToken.None
                    );
                }
                try
                {
                    return await run(result, http, result.InvocationConfiguration.Output);
                }
                catch (Exception e)
                    when (e
                            is DbException
                                or IOException
                                or HttpRequestException
                                or InvalidDataException
                                or ArgumentException
                                or TaskCanceledException
                                or TimeoutException
                    )
                {
                    throw new EgregoreEnvironmentException($"the ledger cannot be read: {e.Message}", e);
                }
            }
        );
        Add(verb);
    }
}
