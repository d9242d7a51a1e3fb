using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The configurations in docs/guides/operations.md, verbatim except for ports and folders.</summary>
internal static class Guide
{
    /// <summary>The first code block in the given language that contains the given text.</summary>
    public static string Block(string language, string with = "", string guide = "operations") =>
        Regex
            .Matches(
                File.ReadAllText(Path.Combine(Root(), $"docs/guides/{guide}.md")),
                $"```{language}\n(.*?)```",
                RegexOptions.Singleline
            )
            .Select(match => match.Groups[1].Value)
            .First(block => block.Contains(with, StringComparison.Ordinal));

    /// <summary>A file in the <c>deploy</c> folder.</summary>
    public static string Deployed(string file) => File.ReadAllText(Path.Combine(Root(), "deploy", file));

    /// <summary>nginx with deploy/nginx.conf in front of a server.</summary>
    /// <param name="server">The server.</param>
    /// <param name="without">A line to omit, to simulate a configuration mistake.</param>
    /// <param name="prefix">The path under which it serves the game.</param>
    /// <param name="client">The variable with the client's address.</param>
    public static Task<ServiceProcess> StartNginxAsync(
        Uri server,
        string without = "",
        string prefix = "/",
        string client = "$remote_addr"
    ) =>
        StartNginxAsync([server.Authority], text =>
            UnderPrefix(text, prefix)
                .Replace(without + "\n", "\n", StringComparison.Ordinal)
                .Replace("$remote_addr", client, StringComparison.Ordinal)
        );

    /// <summary>As the guide says: each location gets the prefix, and passes on its path without it.</summary>
    private static string UnderPrefix(string text, string prefix) =>
        prefix == "/" ? text : Regex.Replace(text, @"(?s)location /(\S*)( \{.*?//game);", $"location {prefix}$1$2/$1;");

    /// <summary>Starts nginx in front of several nodes, each given as <c>HOST:PORT</c>.</summary>
    public static Task<ServiceProcess> StartNginxAsync(string[] nodes, Func<string, string>? change = null) =>
        ServiceProcess.StartAsync("/usr/sbin/nginx", (folder, port) =>
        {
            var own = string.Concat(
                from kind in (string[])["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
                select $"  {kind}_temp_path {folder}/{kind};\n"
            );
            var text = Deployed("nginx.conf")
                .Replace("user www-data;\n", "", StringComparison.Ordinal)
                .Replace("http {\n", "http {\n" + own, StringComparison.Ordinal)
                .Replace("127.0.0.1:5170", string.Join("; server ", nodes), StringComparison.Ordinal)
                .Replace("listen 80;", $"listen 127.0.0.1:{port};", StringComparison.Ordinal);
            File.WriteAllText($"{folder}/nginx.conf", change?.Invoke(text) ?? text);
            return $"-p {folder} -e stderr -c {folder}/nginx.conf -g \"daemon off; pid {folder}/pid;\"";
        });

    /// <summary>The guide's Caddy in front of a server, with a certificate of its own for <c>localhost</c>.</summary>
    public static Task<ServiceProcess> StartCaddyAsync(Uri server) =>
        StartCaddyAsync(
            Block("caddy")
                .Replace("play.example", "localhost", StringComparison.Ordinal)
                .Replace("127.0.0.1:5170", server.Authority, StringComparison.Ordinal)
        );

    /// <summary>Starts Caddy, and waits until it has signed a certificate for each site of a Caddyfile.</summary>
    public static async Task<ServiceProcess> StartCaddyAsync(string caddyfile)
    {
        var caddy = await ServiceProcess.StartAsync("/usr/bin/caddy", (folder, port) =>
        {
            File.WriteAllText(
                $"{folder}/Caddyfile",
                $$"""
                {
                  admin off
                  auto_https disable_redirects
                  default_bind 127.0.0.1
                  https_port {{port}}
                  local_certs
                  skip_install_trust
                  storage file_system {{folder}}
                }

                {{caddyfile}}
                """
            );
            return $"run --config {folder}/Caddyfile --adapter caddyfile";
        });
        foreach (Match site in Regex.Matches(caddyfile, @"^(\S+) \{$", RegexOptions.Multiline))
        {
            await caddy.WaitForOutputAsync(
                $"\"certificate obtained successfully\",\"identifier\":\"{site.Groups[1]}\""
            );
        }
        return caddy;
    }

    /// <summary>The guide's TURN server, which may only relay within this machine.</summary>
    public static Task<ServiceProcess> StartTurnAsync(string secret) =>
        ServiceProcess.StartAsync("/usr/bin/turnserver", (folder, port) =>
        {
            File.WriteAllText(
                $"{folder}/turnserver.conf",
                Block("conf")
                    .Replace("listening-port=3478", $"listening-port={port}", StringComparison.Ordinal)
                    .Replace("SECRET", secret, StringComparison.Ordinal)
                    .Replace("denied-peer-ip=127.0.0.0-127.255.255.255\n", "", StringComparison.Ordinal)
                    + "listening-ip=127.0.0.1\nrelay-ip=127.0.0.1\nrelay-ip=::1\nallow-loopback-peers\n"
            );
            return $"-c {folder}/turnserver.conf --log-file stdout --pidfile {folder}/pid --userdb {folder}/db";
        });

    /// <summary>The folder of this checkout.</summary>
    public static string Root()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "egregore.slnx")))
            folder = folder.Parent!;
        return folder.FullName;
    }
}
