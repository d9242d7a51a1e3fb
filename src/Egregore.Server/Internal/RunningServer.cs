using System.CommandLine;
using Egregore.Server.Access;

namespace Egregore.Server.Internal;

/// <summary>The options with which a command reaches a running server: its address, and an API key.</summary>
public sealed class RunningServer
{
    /// <summary>In the data folder: the API key of a server that was given none.</summary>
    public const string OperatorKeyFile = "operator.key";

    private const string KeyVariable = "EGREGORE_API_KEY";

    private readonly Option<string?> _url = new("--url")
    {
        Description = "The server's address [default: the Url option]",
    };
    private readonly Option<string?> _keyFile = new("--api-key-file")
    {
        Description = $"A file with the API key [default: {KeyVariable}, or else operator.key in the data folder]",
    };
    private readonly Option<string?> _data = new("--data")
    {
        Description = "The server's data folder, for its operator.key [default: the DataFolder option]",
    };

    /// <summary>Adds <c>--url</c>, <c>--data</c> and <c>--api-key-file</c> to a command.</summary>
    public RunningServer(Command command)
    {
        command.Add(_url);
        command.Add(_data);
        command.Add(_keyFile);
    }

    /// <summary>Returns a client for paths relative to the server's address.</summary>
    /// <param name="result">The command line.</param>
    /// <param name="role">The role that the key needs, for the error if there is no key.</param>
    /// <exception cref="EgregoreEnvironmentException">The address is invalid, or there is no key.</exception>
    public HttpClient Connect(ParseResult result, string role)
    {
        var settings = new CommandSettings();
        var server = result.GetValue(_url) ?? settings.Url;
        if (
            !Uri.TryCreate(server.TrimEnd('/') + "/", UriKind.Absolute, out var url)
            || url.Scheme is not ("http" or "https")
        )
        {
            throw new EgregoreEnvironmentException($"'{server}' is not an address such as http://127.0.0.1:5170");
        }
        // This machine's key must not go to a server that the command line names.
        var own = Path.Combine(result.GetValue(_data) ?? settings.DataFolder, OperatorKeyFile);
        var key =
            result.GetValue(_keyFile) is { } file ? SecretFile.Read(file)
            : Environment.GetEnvironmentVariable(KeyVariable) is { Length: > 0 } fromEnvironment
                ? fromEnvironment.Trim()
            : (result.GetValue(_url) is null || url.IsLoopback) && File.Exists(own) ? SecretFile.Read(own)
            : throw new EgregoreEnvironmentException(
                $"this needs an API key with the role {role}: set {KeyVariable}, use --api-key-file, or specify the "
                    + "data folder of a server on this machine with --data"
            );
        var handler = new RetryAfterHandler(delay =>
            result.InvocationConfiguration.Error.WriteLine($"too many requests; trying again in {delay.TotalSeconds} s")
        );
        var http = new HttpClient(handler) { BaseAddress = url };
        http.DefaultRequestHeaders.Authorization = new("Bearer", key);
        return http;
    }
}
