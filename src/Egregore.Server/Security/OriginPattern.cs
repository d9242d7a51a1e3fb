namespace Egregore.Server.Security;

/// <summary>All subdomains of a domain, at any depth: <c>SCHEME://*.DOMAIN[:PORT]</c>.</summary>
/// <param name="Start">The scheme, with its separator.</param>
/// <param name="End">The domain with a dot before it, and the port.</param>
internal sealed record OriginPattern(string Start, string End)
{
    /// <summary>Null for any other text, and for a domain below which anybody can get a name.</summary>
    public static OriginPattern? Parse(string text)
    {
        if (text.Split("://*.") is not [var scheme and ("http" or "https"), var rest])
            return null;
        var origin = $"{scheme}://{rest}";
        if (!OriginPolicy.IsOrigin(origin) || new Uri(origin) is not { HostNameType: UriHostNameType.Dns } url)
            return null;
        if (url.IdnHost.Split('.').Contains("") || PublicSuffixes.AreAtOrBelow(url.IdnHost))
            return null;
        return new($"{scheme}://", url.IsDefaultPort ? $".{url.IdnHost}" : $".{url.IdnHost}:{url.Port}");
    }

    public bool Matches(string origin) =>
        origin.Length > Start.Length + End.Length
        && origin.StartsWith(Start, StringComparison.OrdinalIgnoreCase)
        && origin.EndsWith(End, StringComparison.OrdinalIgnoreCase)
        && origin[Start.Length..^End.Length].All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_');
}
