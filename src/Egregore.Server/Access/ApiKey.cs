namespace Egregore.Server.Access;

/// <summary>A credential that gives an operator or a service more rights than players have.</summary>
/// <param name="Name">
/// The key's owner, which is logged and displayed. During a rotation, two keys have the same name.
/// </param>
/// <param name="Secret">The key itself; never logged nor shown.</param>
/// <param name="Roles">The key's permissions.</param>
public sealed record ApiKey(string Name, string Secret, ApiRoles Roles = ApiRoles.Host)
{
    /// <summary>The maximum number of keys on a server.</summary>
    public const int CountMax = 256;

    private static readonly OrderedDictionary<string, ApiRoles> RolesByName = new()
    {
        ["host"] = ApiRoles.Host,
        ["auditor"] = ApiRoles.Auditor,
        ["moderator"] = ApiRoles.Moderator,
        ["publisher"] = ApiRoles.Publisher,
        ["worker"] = ApiRoles.Worker,
        ["caller"] = ApiRoles.Caller,
        ["webhook"] = ApiRoles.Webhook,
    };

    /// <summary>The names of its roles, and of those that they include.</summary>
    internal IEnumerable<string> RoleNames => RolesByName.Keys.Where(name => Roles.HasFlag(RolesByName[name]));

    /// <summary>Returns only the name, so that the secret never reaches a log.</summary>
    public override string ToString() => Name;

    /// <summary>Reads <c>NAME=SECRET</c> or <c>NAME:ROLE+ROLE=SECRET</c>.</summary>
    /// <exception cref="EgregoreEnvironmentException">
    /// The text has neither format. The message does not include the secret.
    /// </exception>
    public static ApiKey Parse(string text)
    {
        var at = text.IndexOf('=', StringComparison.Ordinal);
        if (at <= 0)
            throw new EgregoreEnvironmentException("an API key has no name; use NAME=SECRET or NAME:ROLE=SECRET");
        var (name, secret) = (text[..at].Trim(), text[(at + 1)..].Trim());
        var colon = name.IndexOf(':', StringComparison.Ordinal);
        var key =
            colon < 0 ? new ApiKey(name, secret) : new ApiKey(name[..colon], secret, RolesOf(name[(colon + 1)..]));
        return key.Problem() is { } problem ? throw new EgregoreEnvironmentException(problem) : key;
    }

    /// <summary>
    /// Describes why the key is invalid, or returns null. It quotes nothing, since any part may be secret.
    /// </summary>
    public string? Problem() =>
        Name.Length is 0 or > 64 || Secret.Length is < 24 or > 256
            ? "an API key needs a name of 1 to 64 characters and a secret of 24 to 256"
            : null;

    private static ApiRoles RolesOf(string text)
    {
        var roles = ApiRoles.None;
        foreach (var word in text.Split('+'))
        {
            roles |= RolesByName.TryGetValue(word, out var role)
                ? role
                : throw new EgregoreEnvironmentException(
                    $"an API key has an unknown role; the roles are {string.Join(", ", RolesByName.Keys)}"
                );
        }

        return roles;
    }
}
