using System.Data.Common;
using System.Text.RegularExpressions;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// Reads where a PostgreSQL database is: a connection string of Npgsql, or a <c>postgres://</c> URI as libpq defines
/// it. No error contains any part of a password.
/// </summary>
internal static partial class DatabaseAddress
{
    /// <summary>The operator's address can override these.</summary>
    private const string Defaults = "Timeout=5;Command Timeout=5;Maximum Pool Size=20;";

    private const string Expected =
        "expected 'postgres://USER:PASSWORD@HOST:PORT/DATABASE' or 'Host=HOST;Database=DATABASE;Username=USER'";

    /// <summary>Npgsql's names for the parameters of libpq.</summary>
    private static readonly Dictionary<string, string> Keywords = new(StringComparer.Ordinal)
    {
        ["application_name"] = "Application Name",
        ["channel_binding"] = "Channel Binding",
        ["connect_timeout"] = "Timeout",
        ["dbname"] = "Database",
        ["gssencmode"] = "GSS Encryption Mode",
        ["host"] = "Host",
        ["options"] = "Options",
        ["passfile"] = "Passfile",
        ["password"] = "Password",
        ["port"] = "Port",
        ["require_auth"] = "Require Auth",
        ["sslcert"] = "SSL Certificate",
        ["sslkey"] = "SSL Key",
        ["sslmode"] = "SSL Mode",
        ["sslnegotiation"] = "SSL Negotiation",
        ["sslpassword"] = "SSL Password",
        ["sslrootcert"] = "Root Certificate",
        ["target_session_attrs"] = "Target Session Attributes",
        ["user"] = "Username",
    };

    /// <exception cref="EgregoreEnvironmentException">It is neither.</exception>
    public static NpgsqlConnectionStringBuilder Parse(string address)
    {
        var uri = UriForm().Match(address);
        try
        {
            return new NpgsqlConnectionStringBuilder(Defaults + (uri.Success ? ToConnectionString(uri) : address));
        }
        // Npgsql quotes what it cannot read, so its exception must not reach a log either.
        catch (ArgumentException e)
        {
            var hasSecret = uri.Success || Secret().IsMatch(address);
            throw new EgregoreEnvironmentException(
                hasSecret ? $"{Expected}, but a name or a value in it is invalid" : $"{Expected}: {e.Message}"
            );
        }
    }

    private static string ToConnectionString(Match uri)
    {
        if (uri.Groups["dbname"].Value.Contains('@') || uri.Groups["host"].Value.Contains('@'))
            throw BadUri("write @, / and ? in a password as %40, %2F and %3F");
        var values = Keywords
            .Keys.Where(name => uri.Groups[name].Length > 0)
            .ToDictionary(name => name, name => Uri.UnescapeDataString(uri.Groups[name].Value));
        foreach (var parameter in uri.Groups["query"].Value.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            if (parameter.Split('=', 2) is not [var name, var value] || !Keywords.ContainsKey(name))
                throw BadUri($"its parameters can be {string.Join(", ", Keywords.Keys)}; write ? in a password as %3F");
            values[name] = Uri.UnescapeDataString(value);
        }

        AdaptTls(values);
        var settings = new DbConnectionStringBuilder();
        foreach (var (name, value) in values)
            settings[Keywords[name]] = value;
        return settings.ConnectionString;
    }

    /// <summary>With a root certificate, libpq verifies the server even if the mode only requires encryption.</summary>
    private static void AdaptTls(Dictionary<string, string> values)
    {
        if (values.GetValueOrDefault("sslrootcert") == "system")
        {
            values.Remove("sslrootcert");
            values["sslmode"] = "verify-full";
        }

        if (values.GetValueOrDefault("sslmode") == "require" && values.ContainsKey("sslrootcert"))
            values["sslmode"] = "verify-ca";
        if (values.TryGetValue("sslmode", out var mode))
            values["sslmode"] = mode.Replace("-", "", StringComparison.Ordinal);
    }

    private static EgregoreEnvironmentException BadUri(string advice) => new($"{Expected}; {advice}");

    [GeneratedRegex(
        @"^\s*postgres(?:ql)?://(?:(?<user>[^:@/?]*)(?::(?<password>[^/?]*))?@)?"
            + @"(?:\[(?<host>[^\]]*)\]|(?<host>[^/?]*?))(?::(?<port>\d+))?"
            + @"(?:/(?<dbname>[^?]*?))?(?:\?(?<query>.*?))?\s*$",
        RegexOptions.IgnoreCase | RegexOptions.NonBacktracking
    )]
    private static partial Regex UriForm();

    [GeneratedRegex("pass|pwd|psw|@", RegexOptions.IgnoreCase)]
    private static partial Regex Secret();
}
