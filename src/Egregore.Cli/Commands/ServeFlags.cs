using Egregore.Server;
using Egregore.Server.Access;

namespace Egregore.Cli.Commands;

/// <summary>The flags of <c>egregore serve</c>. Each is a short form of <c>--set</c>.</summary>
internal static class ServeFlags
{
    /// <summary>Asks for a free port. <see cref="ServeCommand"/> prefers the HTTP port plus one.</summary>
    public static readonly ServeFlag Lan = new(
        "--lan",
        "LanPort",
        "Also serve the local network, over HTTPS on the next port, and print a QR code",
        "0"
    );

    public static readonly ServeFlag[] All =
    [
        new("--url", "Url", "The address to listen on; port 0 picks a free port"),
        new("--certificate", "CertificateFile", "Serve HTTPS with this PEM or PFX file"),
        Lan,
        new("--data", "DataFolder", "The folder for journals and keys"),
        new(
            "--take-over",
            "TakeOver",
            "Replace the server that uses the data folder, and let its matches finish",
            "true"
        ),
        new("--world", "World", "The world's name"),
        new("--no-direct-links", "DirectLinks", "Send all movement through the server", "false"),
        new("--seed", "Seed", "The seed for a new world's procedural terrain"),
        new("--udp-port", "UdpPort", "The UDP port for datagrams and STUN"),
        new("--udp-host", "UdpHost", "The public address or name of the UDP port; needed behind a reverse proxy"),
        new("--no-udp", "Udp", "Open no UDP port: inputs use the WebSocket, and STUN is not answered", "false"),
        List("--ice", "IceServers", "A STUN or TURN server, stun:HOST[:PORT] or turn:HOST[:PORT]") with
        {
            Aliases = ["--turn"],
        },
        new("--turn-secret", "TurnSecret", "A file with the secret that is shared with the TURN servers")
        {
            Convert = file => [SecretFile.Read(file)],
        },
        new("--turn-user", "TurnUsername TurnPassword", "Static TURN credentials for all players, NAME:PASSWORD")
        {
            Convert = login => [.. login.Split(':', 2), ""],
        },
        List("--origin", "AllowedOrigins", "Another origin whose pages may join, such as https://play.example"),
        List("--frame-ancestor", "FrameAncestors", "A site that may show the game in a frame"),
        List("--csp", "ContentSecurityPolicy", "More sources for the game's pages: \"img-src https://cdn.example\""),
        new("--cdn", "Cdn", "A CDN for the large, immutable files, such as https://cdn.example"),
        List("--proxy", "Proxies", "The address or network of a trusted reverse proxy"),
        List("--host-name", "HostNames", "Accept only logins for this host name, such as play.example"),
        List("--regions", "Regions:List", "In the home region: a region as NAME=URL, this one first"),
        new("--home", "Regions:Home", "In another region: the URL of the home region"),
        new("--region", "Regions:Name", "In another region: its name in the home region's list"),
        new("--sessions", "SessionsMax", "The maximum number of concurrent sessions"),
        new("--per-address", "ConnectionsPerAddressMax", "The maximum sessions per IP address"),
        new("--rooms-per-address", "RoomsPerAddressMax", "The maximum new rooms per IP address and day"),
        new("--journal-mib", "JournalBytesMax", "The size limit of each world's and room's journal, in MiB")
        {
            Convert = text => [int.TryParse(text, out var mib) ? $"{(long)mib << 20}" : text],
        },
        new("--zone-players", "ZoneLoad:BusyPlayers", "The number of players at which a zone sheds load"),
        new("--zone-seconds", "ZoneLoad:BusySeconds ZoneLoad:CalmSeconds", "The time between steps of load shedding"),
        new(
            "--full-rate",
            "Interest:Focus Interest:BytesPerSecond",
            "Send every player in sight at every tick, with a budget of 64 KiB a second for each client",
            "65536"
        )
        {
            Convert = bytes => [$"{new InterestOptions().RelevantMax}", bytes],
        },
        new("--api-keys", "ApiKeysFile", "A file with API keys, one NAME:ROLE=SECRET on each line"),
        new("--quiet", "Log", "Print nothing but the address", "false"),
    ];

    private static ServeFlag List(string name, string setting, string description) =>
        new(name, setting, description + "; repeat for more") { IsList = true };
}
