using System.Globalization;
using System.Text;
using Egregore.WebRtc.Ice;

namespace Egregore.WebRtc.Sdp;

/// <summary>What goes into a description of ours.</summary>
internal sealed record SdpLocal
{
    public required ulong SessionId { get; init; }

    public required int Version { get; init; }

    public required string Ufrag { get; init; }

    public required string Password { get; init; }

    public required string Fingerprint { get; init; }

    public required DtlsSetup Setup { get; init; }

    public required int MaxMessageSize { get; init; }

    public required int SctpPort { get; init; }

    public required IReadOnlyList<IceCandidate> Candidates { get; init; }

    public bool EndOfCandidates { get; init; }

    public bool IsIceLite { get; init; }

    /// <summary>
    /// The peer's description whose sections are repeated in their order: the offer that is answered, or what was
    /// agreed before an offer of our own. Null for a first offer.
    /// </summary>
    public SdpDescription? Remote { get; init; }
}

/// <summary>
/// Writes the full set of lines (RFC 8829 section 5.2); browsers take fewer, but not all of them the same ones.
/// </summary>
internal static class SdpWriter
{
    private const string NoAddress = "c=IN IP4 0.0.0.0\r\n";

    private static readonly SdpMedia First = new()
    {
        Kind = "application",
        Port = 9,
        Protocol = "UDP/DTLS/SCTP",
        Formats = "webrtc-datachannel",
        Mid = "0",
    };

    public static string Write(SdpLocal local)
    {
        var text = new StringBuilder(1024);
        var (data, transport) = (local.Remote?.Data ?? First, local.Remote?.Transport ?? First);
        text.Append(
            CultureInfo.InvariantCulture,
            $"v=0\r\no=- {local.SessionId} {local.Version} IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\n"
        );
        if (data.Mid.Length > 0)
        {
            text.Append("a=group:BUNDLE ").Append(transport.Mid);
            if (data != transport)
                text.Append(' ').Append(data.Mid);
            text.Append("\r\n");
        }

        text.Append(local.IsIceLite ? "a=ice-lite\r\n" : "");
        text.Append("a=extmap-allow-mixed\r\na=msid-semantic: WMS\r\n");
        foreach (var media in local.Remote?.Media ?? [First])
        {
            if (media == transport)
            {
                WriteTransport(text, local, media);
            }
            else
            {
                // Port 0 refuses a section (RFC 3264 section 6).
                var port = media == data ? 9 : 0;
                text.Append(
                    CultureInfo.InvariantCulture,
                    $"m={media.Kind} {port} {media.Protocol} {media.Formats}\r\n{NoAddress}"
                );
            }

            if (media.Mid.Length > 0)
                text.Append(CultureInfo.InvariantCulture, $"a=mid:{media.Mid}\r\n");
            if (media == data)
            {
                // The transport's section says it for both, but Firefox 153 wants to read it here too: it crashes
                // without the certificate, and refuses a restart of ICE without the credentials.
                if (media != transport)
                    WriteSecurity(text, local);
                text.Append(
                    CultureInfo.InvariantCulture,
                    $"a=sctp-port:{local.SctpPort}\r\na=max-message-size:{local.MaxMessageSize}\r\n"
                );
                continue;
            }

            text.Append("a=inactive\r\n");
            if (media != transport)
                continue;
            // Declined, but not refused: the data channels go over its transport.
            text.Append("a=rtcp-mux\r\n");
            foreach (var codec in media.Codecs)
                text.Append("a=").Append(codec).Append("\r\n");
        }

        return text.ToString();
    }

    private static void WriteTransport(StringBuilder text, SdpLocal local, SdpMedia media)
    {
        var main = local.Candidates.Count > 0 ? local.Candidates[0] : null;
        text.Append(
            CultureInfo.InvariantCulture,
            $"m={media.Kind} {main?.Address.Port ?? 9} {media.Protocol} {media.Formats}\r\n"
        );
        text.Append(
            CultureInfo.InvariantCulture,
            $"c=IN {(main is { Address.IsIPv6: true } ? "IP6" : "IP4")} {main?.Address.HostText() ?? "0.0.0.0"}\r\n"
        );
        foreach (var candidate in local.Candidates)
            text.Append("a=").Append(candidate.Format(null)).Append("\r\n");
        if (local.EndOfCandidates)
            text.Append("a=end-of-candidates\r\n");
        WriteSecurity(text, local);
    }

    private static void WriteSecurity(StringBuilder text, SdpLocal local)
    {
        text.Append(
            CultureInfo.InvariantCulture,
            $"a=ice-ufrag:{local.Ufrag}\r\na=ice-pwd:{local.Password}\r\na=ice-options:trickle\r\n"
        );
        text.Append(CultureInfo.InvariantCulture, $"a=fingerprint:sha-256 {local.Fingerprint}\r\n");
        var setup = local.Setup switch
        {
            DtlsSetup.Active => "active",
            DtlsSetup.Passive => "passive",
            _ => "actpass",
        };
        text.Append(CultureInfo.InvariantCulture, $"a=setup:{setup}\r\n");
    }
}
