using System.Globalization;
using Egregore.WebRtc.Dtls;
using Egregore.WebRtc.Ice;

namespace Egregore.WebRtc.Sdp;

/// <summary>Reads a session description. Strict about what the connection needs, deaf to all else.</summary>
internal static class SdpParser
{
    /// <summary>Longest text: Chromium's with audio, video and data has about 8,000 characters.</summary>
    public const int TextLengthMax = 65_536;

    private const int LinesMax = 4_096;
    private const int MediaMax = 32;
    private const int FingerprintsMax = 8;
    private const int CandidatesMax = 64;
    private const string Group = "group:BUNDLE";

    /// <returns>Null and the reason when it cannot be used. Never throws.</returns>
    public static SdpDescription? TryParse(string text, out string error)
    {
        error = "";
        if (text.Length > TextLengthMax)
            return Refuse(out error, $"longer than {TextLengthMax} characters");
        var description = new SdpDescription();
        var session = new Section();
        var sections = new List<Section>();
        var groups = new List<string[]>();
        var lines = 0;
        foreach (var raw in text.AsSpan().EnumerateLines())
        {
            var line = raw.TrimEnd();
            if (line.IsEmpty)
                continue;
            if (++lines > LinesMax)
                return Refuse(out error, $"more than {LinesMax} lines");
            if (line.Length < 2 || line[1] != '=')
                return Refuse(out error, $"line {lines} is not of the form x=…");
            if (lines == 1 && !line.SequenceEqual("v=0"))
                return Refuse(out error, "does not begin with v=0");
            var value = line[2..];
            if (line[0] == 'm')
            {
                if (description.Media.Count >= MediaMax)
                    return Refuse(out error, $"more than {MediaMax} m= lines");
                if (ParseMedia(value) is not { } media)
                    return Refuse(out error, $"line {lines}: m= is not kind, port, protocol, formats");
                description.Media.Add(media);
                sections.Add(new Section { Media = media });
            }
            else if (line[0] == 'a' && sections.Count == 0 && value.StartsWith(Group, StringComparison.Ordinal))
            {
                if (groups.Count < MediaMax)
                    groups.Add(value[Group.Length..].ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries));
            }
            else if (line[0] == 'a')
            {
                var section = sections.Count == 0 ? session : sections[^1];
                if (Attribute(section, value) is { } reason)
                    section.Error ??= $"line {lines}: {reason}";
            }
        }

        if (lines == 0)
            return Refuse(out error, "empty");
        return Finish(description, session, sections, groups, out error);
    }

    /// <summary>The attributes of a section, or of the whole session.</summary>
    private sealed class Section
    {
        public SdpMedia? Media;
        public string? Ufrag,
            Password;
        public DtlsSetup? Setup;
        public readonly List<DtlsFingerprint> Fingerprints = [];
        public int FingerprintLines;
        public readonly List<IceCandidate> Candidates = [];
        public bool EndOfCandidates,
            IceLite;
        public int? SctpPort;
        public long? MaxMessageSize;

        /// <summary>What is wrong with it; counts only where the section is used.</summary>
        public string? Error;
    }

    private static SdpDescription? Finish(
        SdpDescription description,
        Section session,
        List<Section> sections,
        List<string[]> groups,
        out string error
    )
    {
        Section? data = null,
            transport = null;
        foreach (var section in sections)
        {
            if (!section.Media!.IsDataChannel)
                continue;
            transport = TransportOf(section, sections, groups);
            if (transport is null)
                continue;
            data = section;
            break;
        }

        if (data is null || transport is null)
            return Refuse(out error, "no m=application section with SCTP over DTLS that is not refused");
        if ((session.Error ?? transport.Error ?? data.Error) is { } wrong)
            return Refuse(out error, wrong);
        description.Data = data.Media!;
        description.Transport = transport.Media!;
        // Within a group only its first section needs to name the transport (RFC 9143 section 7.1.3).
        description.Ufrag = transport.Ufrag ?? session.Ufrag ?? "";
        description.Password = transport.Password ?? session.Password ?? "";
        if (description.Ufrag.Length is < IceCredentials.TextLengthMin or > IceCredentials.TextLengthMax)
            return Refuse(out error, "a=ice-ufrag is missing or has not 4 to 256 characters");
        if (description.Password.Length is < IceCredentials.PasswordLengthMin or > IceCredentials.TextLengthMax)
            return Refuse(out error, "a=ice-pwd is missing or has not 22 to 256 characters");
        description.Fingerprints.AddRange(
            transport.FingerprintLines > 0 ? transport.Fingerprints : session.Fingerprints
        );
        if (description.Fingerprints.Count == 0)
            return Refuse(out error, "no a=fingerprint with sha-256, sha-384 or sha-512");
        description.HasSetup = (transport.Setup ?? session.Setup) is not null;
        description.Setup = transport.Setup ?? session.Setup ?? DtlsSetup.ActPass;
        description.SctpPort = data.SctpPort ?? session.SctpPort ?? description.SctpPort;
        description.MaxMessageSize = data.MaxMessageSize ?? session.MaxMessageSize ?? description.MaxMessageSize;
        description.Candidates.AddRange(session.Candidates.Concat(transport.Candidates).Take(CandidatesMax));
        description.EndOfCandidates = session.EndOfCandidates || transport.EndOfCandidates;
        description.IceLite = session.IceLite || transport.IceLite;
        error = "";
        return description;
    }

    /// <summary>
    /// The first section of the group that is not refused (RFC 9143 section 7.3.1), or the section itself where it is
    /// in none.
    /// </summary>
    private static Section? TransportOf(Section section, List<Section> sections, List<string[]> groups)
    {
        var media = section.Media!;
        if (media.Port == 0 && !media.IsBundleOnly)
            return null;
        var group = groups.Find(g => media.Mid.Length > 0 && g.Contains(media.Mid)) ?? [];
        foreach (var mid in group)
        {
            if (sections.Find(s => s.Media!.Mid == mid && s.Media.Port != 0) is { } first)
                return first;
        }

        return media.Port == 0 ? null : section;
    }

    private static SdpMedia? ParseMedia(ReadOnlySpan<char> value)
    {
        Span<Range> parts = stackalloc Range[4];
        if (value.Split(parts, ' ') < 4)
            return null;
        var portText = value[parts[1]];
        var slash = portText.IndexOf('/');
        if (
            !int.TryParse(
                slash < 0 ? portText : portText[..slash],
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var port
            )
            || port > 65535
        )
        {
            return null;
        }

        return new SdpMedia
        {
            Kind = value[parts[0]].ToString(),
            Port = port,
            Protocol = value[parts[2]].ToString(),
            Formats = value[parts[3]].ToString(),
        };
    }

    /// <returns>What is wrong with it; null when nothing is, or when it is of no concern.</returns>
    private static string? Attribute(Section section, ReadOnlySpan<char> value)
    {
        var colon = value.IndexOf(':');
        var name = colon < 0 ? value : value[..colon];
        var text = colon < 0 ? [] : value[(colon + 1)..].Trim();
        switch (name)
        {
            case "ice-ufrag":
                section.Ufrag = text.ToString();
                return null;
            case "ice-pwd":
                section.Password = text.ToString();
                return null;
            case "ice-lite":
                section.IceLite = true;
                return null;
            case "fingerprint":
                if (++section.FingerprintLines > FingerprintsMax)
                    return $"more than {FingerprintsMax} a=fingerprint";
                if (DtlsFingerprint.TryParse(text) is { } fingerprint)
                    section.Fingerprints.Add(fingerprint);
                return null;
            case "setup":
                switch (text)
                {
                    case "actpass":
                        section.Setup = DtlsSetup.ActPass;
                        return null;
                    case "active":
                        section.Setup = DtlsSetup.Active;
                        return null;
                    case "passive":
                        section.Setup = DtlsSetup.Passive;
                        return null;
                    default:
                        return "a=setup is not actpass, active or passive";
                }

            case "mid" when section.Media is not null:
                section.Media.Mid = text.ToString();
                return null;
            case "bundle-only" when section.Media is not null:
                section.Media.IsBundleOnly = true;
                return null;
            case "rtpmap" or "fmtp" when section.Media is not null:
                section.Media.Codecs.Add(value.ToString());
                return null;
            case "sctp-port":
                if (
                    !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
                    || port is < 1 or > 65535
                )
                {
                    return "a=sctp-port is not 1 to 65535";
                }

                section.SctpPort = port;
                return null;
            case "max-message-size":
                // RFC 8841 allows any number of digits.
                if (text.Length == 0 || text.ContainsAnyExceptInRange('0', '9'))
                    return "a=max-message-size is not a number";
                section.MaxMessageSize = long.TryParse(text, CultureInfo.InvariantCulture, out var size)
                    ? size
                    : long.MaxValue;
                return null;
            case "candidate":
                if (
                    section.Candidates.Count < CandidatesMax
                    && IceCandidate.TryParse(value, out var candidate) == IceCandidateParseResult.Ok
                )
                {
                    section.Candidates.Add(candidate!);
                }

                return null;
            case "end-of-candidates":
                section.EndOfCandidates = true;
                return null;
            default:
                return null;
        }
    }

    private static SdpDescription? Refuse(out string error, string reason)
    {
        error = reason;
        return null;
    }
}
