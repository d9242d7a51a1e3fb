using System.Globalization;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Sctp;

namespace Egregore.WebRtc.Sdp;

/// <summary>Which end begins the DTLS handshake (RFC 8842).</summary>
internal enum DtlsSetup
{
    /// <summary>The answer decides.</summary>
    ActPass,
    Active,
    Passive,
}

/// <summary>An offer or answer with a single section of data channels (RFC 8866, RFC 8839, RFC 8841).</summary>
/// <param name="Credentials">The credentials of ICE.</param>
/// <param name="Fingerprint">The SHA-256 of the DTLS certificate, as <c>AB:CD:…</c>.</param>
/// <param name="Setup">The DTLS role.</param>
/// <param name="Mid">The name of the section, which an answer repeats.</param>
/// <param name="Candidates">The candidates that are known so far.</param>
internal sealed record SessionDescription(
    IceCredentials Credentials,
    string Fingerprint,
    DtlsSetup Setup,
    string Mid,
    IReadOnlyList<IceCandidate> Candidates
)
{
    private const int TextLengthMax = 16_384;

    /// <summary>Further lines are ignored.</summary>
    private const int LinesMax = 512;
    private const int MidLengthMax = 64;
    private const string FingerprintPrefix = "a=fingerprint:sha-256 ";

    /// <summary>The longest message that this end receives, in bytes.</summary>
    public int MessageBytesMax { get; init; } = SctpReceiver.MessageBytesMax;

    public bool IsIceLite { get; init; }

    public bool HasAllCandidates { get; init; }

    /// <summary>
    /// Parses what the connection needs, and ignores other lines. Returns null and the reason otherwise.
    /// </summary>
    public static SessionDescription? TryParse(string text, out string error)
    {
        var lines =
            text.Length > TextLengthMax ? [] : text.Split(['\r', '\n'], LinesMax, StringSplitOptions.TrimEntries);
        var (ufrag, password, mid) = (Value("a=ice-ufrag:"), Value("a=ice-pwd:"), Value("a=mid:") ?? "0");
        var fingerprint = Value(FingerprintPrefix);
        error =
            lines is not ["v=0", ..] ? $"it must begin with v=0, and have at most {TextLengthMax} characters"
            : lines.Count(line => line.StartsWith("m=", StringComparison.Ordinal)) != 1
            || Value("m=application ")?.Contains("SCTP", StringComparison.Ordinal) != true
                ? "its only section must be m=application, with SCTP"
            : ufrag?.Length is not (>= 4 and <= 256) ? "a=ice-ufrag must have 4 to 256 characters"
            : password?.Length is not (>= 22 and <= 256) ? "a=ice-pwd must have 22 to 256 characters"
            : fingerprint?.Length != (32 * 3) - 1 ? "it has no a=fingerprint with sha-256"
            : Value("a=sctp-port:") is not (null or "5000") ? "a=sctp-port must be 5000"
            : mid.Length > MidLengthMax ? "a=mid is too long"
            : "";
        if (error.Length > 0)
            return null;

        var setup = Enum.GetValues<DtlsSetup>().FirstOrDefault(setup => Name(setup) == Value("a=setup:"));
        var candidates = lines.Select(IceCandidate.TryParse).OfType<IceCandidate>().Take(CheckList.RemotesMax);
        // The default is 64 KiB. Zero, or a number with any more digits, means no limit (RFC 8841 section 6).
        var isLimited = int.TryParse(
            Value("a=max-message-size:") ?? "65536",
            CultureInfo.InvariantCulture,
            out var size
        );
        return new SessionDescription(new IceCredentials(ufrag!, password!), fingerprint!, setup, mid, [.. candidates])
        {
            MessageBytesMax = isLimited && size > 0 ? size : int.MaxValue,
            IsIceLite = lines.Contains("a=ice-lite"),
        };

        // A line of the section overrides the same line of the session, which precedes it.
        string? Value(string prefix) =>
            Array
                .FindLast(lines, line => line.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
                ?[prefix.Length..];
    }

    /// <summary>Returns the text, with all the lines of RFC 8829 section 5.2.</summary>
    public override string ToString()
    {
        string?[] lines =
        [
            "v=0",
            "o=- 1 1 IN IP4 127.0.0.1",
            "s=-",
            "t=0 0",
            $"a=group:BUNDLE {Mid}",
            IsIceLite ? "a=ice-lite" : null,
            "m=application 9 UDP/DTLS/SCTP webrtc-datachannel",
            "c=IN IP4 0.0.0.0",
            .. Candidates.Select(candidate => $"a={candidate}"),
            HasAllCandidates ? "a=end-of-candidates" : null,
            $"a=ice-ufrag:{Credentials.Ufrag}",
            $"a=ice-pwd:{Credentials.Password}",
            "a=ice-options:trickle",
            FingerprintPrefix + Fingerprint,
            $"a=setup:{Name(Setup)}",
            $"a=mid:{Mid}",
            $"a=sctp-port:{PacketWriter.Port}",
            $"a=max-message-size:{MessageBytesMax}",
        ];
        return string.Join("\r\n", lines.OfType<string>()) + "\r\n";
    }

    private static string Name(DtlsSetup setup) => setup.ToString().ToLowerInvariant();
}
