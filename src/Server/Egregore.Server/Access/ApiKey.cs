namespace Egregore.Server.Access;

/// <summary>A program or person that may do more than players.</summary>
/// <param name="Name">Whose key it is; logged and shown. While a secret is replaced, two keys have one name.</param>
/// <param name="Secret">The key itself; never logged nor shown.</param>
/// <param name="Roles">What it is good for.</param>
public sealed record ApiKey(string Name, string Secret, ApiRoles Roles = ApiRoles.Host)
{
    /// <summary>Most keys that a server has.</summary>
    public const int CountMax = 256;

    /// <summary>The name alone: a secret does not get into a log by way of a message.</summary>
    public override string ToString() => Name;

    /// <summary>Reads <c>NAME=SECRET</c> or <c>NAME:ROLE+ROLE=SECRET</c>.</summary>
    /// <exception cref="EgregoreEnvironmentException">It is neither; the message does not say the secret.</exception>
    public static ApiKey Parse(string text)
    {
        var at = text.IndexOf('=', StringComparison.Ordinal);
        if (at <= 0)
            throw new EgregoreEnvironmentException("an API key is NAME=SECRET or NAME:ROLE=SECRET; one has no name");
        var (name, secret) = (text[..at].Trim(), text[(at + 1)..].Trim());
        var colon = name.IndexOf(':', StringComparison.Ordinal);
        var key =
            colon < 0 ? new ApiKey(name, secret) : new ApiKey(name[..colon], secret, RolesOf(name[(colon + 1)..]));
        return key.Problem() is { } problem ? throw new EgregoreEnvironmentException(problem) : key;
    }

    /// <summary>What is wrong with it, or null. It quotes nothing, since any part may be secret.</summary>
    public string? Problem() =>
        Name.Length is 0 or > 64 || Secret.Length is < 24 or > 256
            ? "an API key needs a name of 1 to 64 characters and a secret of 24 to 256"
            : null;

    private static ApiRoles RolesOf(string text)
    {
        var roles = ApiRoles.None;
        foreach (var word in text.Split('+'))
        {
            roles |= word switch
            {
                "host" => ApiRoles.Host,
                "auditor" => ApiRoles.Auditor,
                "publisher" => ApiRoles.Publisher,
                "worker" => ApiRoles.Worker,
                "caller" => ApiRoles.Caller,
                "webhook" => ApiRoles.Webhook,
                _ => throw new EgregoreEnvironmentException(
                    "an API key has an unknown role; there are host, auditor, publisher, worker, caller and webhook"
                ),
            };
        }

        return roles;
    }
}
