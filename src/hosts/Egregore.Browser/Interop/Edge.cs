using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("browser")]

namespace Egregore.Browser.Interop;

/// <summary>The name under which the page registers what C# imports (web/src/edge/boot.ts).</summary>
public static class Edge
{
    public const string Module = "egregore";
}

/// <summary>web/src/edge/session.ts: the HTTP part of joining.</summary>
public static partial class Session
{
    private const string Refused = "refused ";

    /// <summary>
    /// A ticket for the world whose WebSocket has that path, or an exception whose message <see cref="RefusalOf"/>
    /// reads.
    /// </summary>
    [JSImport("sessionTicket", Edge.Module)]
    public static partial Task<string> TicketAsync(string socket);

    /// <summary>
    /// The <see cref="Wire.RefusalCode"/> and the server's own words, from <c>refused CODE: TEXT</c>; null: it did not
    /// answer.
    /// </summary>
    public static (int Code, string Text)? RefusalOf(string message)
    {
        var at = message.IndexOf(Refused, StringComparison.Ordinal);
        var parts = at < 0 ? [] : message[(at + Refused.Length)..].Split(": ", 2);
        return parts is [var code, var text] && int.TryParse(code, out var number) ? (number, text) : null;
    }
}
