using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary>What docs/guides/operations.md shows, word for word but for ports and folders.</summary>
internal static class Guide
{
    /// <summary>The first block of a language that holds a text.</summary>
    public static string Block(string language, string with = "", string guide = "operations") =>
        Regex
            .Matches(
                File.ReadAllText(Path.Combine(Root(), $"docs/guides/{guide}.md")),
                $"```{language}\n(.*?)```",
                RegexOptions.Singleline
            )
            .Select(match => match.Groups[1].Value)
            .First(block => block.Contains(with, StringComparison.Ordinal));

    /// <summary>The guide's nginx in front of a server.</summary>
    /// <param name="server">The server.</param>
    /// <param name="without">A line that somebody forgot.</param>
    /// <param name="prefix">The path under which it serves the game.</param>
    public static Task<ServiceProcess> StartNginxAsync(Uri server, string without = "", string prefix = "/") =>
        ServiceProcess.StartAsync("/usr/sbin/nginx", (folder, port) =>
        {
            var own = string.Concat(
                from kind in (string[])["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
                select $"  {kind}_temp_path {folder}/{kind};\n"
            );
            File.WriteAllText(
                $"{folder}/nginx.conf",
                Block("nginx")
                    .Replace("user www-data;\n", "", StringComparison.Ordinal)
                    .Replace(without + "\n", "\n", StringComparison.Ordinal)
                    .Replace("http {\n", "http {\n" + own, StringComparison.Ordinal)
                    .Replace("location / {", $"location {prefix} {{", StringComparison.Ordinal)
                    .Replace(":5170;", prefix == "/" ? ":5170;" : ":5170/;", StringComparison.Ordinal)
                    .Replace("listen 80;", $"listen 127.0.0.1:{port};", StringComparison.Ordinal)
                    .Replace("127.0.0.1:5170", server.Authority, StringComparison.Ordinal)
            );
            return $"-p {folder} -e stderr -c {folder}/nginx.conf -g \"daemon off; pid {folder}/pid;\"";
        });

    /// <summary>The guide's Caddy in front of a server, with a certificate of its own for <c>localhost</c>.</summary>
    public static Task<ServiceProcess> StartCaddyAsync(Uri server) =>
        ServiceProcess.StartAsync("/usr/bin/caddy", (folder, port) =>
        {
            File.WriteAllText(
                $"{folder}/Caddyfile",
                $$"""
                {
                  admin off
                  auto_https disable_redirects
                  default_bind 127.0.0.1
                  skip_install_trust
                  storage file_system {{folder}}
                }

                """
                    + Block("caddy")
                        .Replace("play.example {", $"localhost:{port} {{\n  tls internal", StringComparison.Ordinal)
                        .Replace("127.0.0.1:5170", server.Authority, StringComparison.Ordinal)
            );
            return $"run --config {folder}/Caddyfile --adapter caddyfile";
        });

    /// <summary>The guide's TURN server, which may relay on this machine alone.</summary>
    public static Task<ServiceProcess> StartTurnAsync(string secret) =>
        ServiceProcess.StartAsync("/usr/bin/turnserver", (folder, port) =>
        {
            File.WriteAllText(
                $"{folder}/turnserver.conf",
                Block("conf")
                    .Replace("listening-port=3478", $"listening-port={port}", StringComparison.Ordinal)
                    .Replace("SECRET", secret, StringComparison.Ordinal)
                    .Replace("denied-peer-ip=127.0.0.0-127.255.255.255\n", "", StringComparison.Ordinal)
                    + "listening-ip=127.0.0.1\nrelay-ip=127.0.0.1\nallow-loopback-peers\n"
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
