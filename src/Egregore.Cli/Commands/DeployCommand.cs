using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Egregore.Cli.Deploy;
using Egregore.Server;

namespace Egregore.Cli.Commands;

/// <summary>
/// <c>egregore deploy</c>: puts the game in the current folder on a Debian machine (docs/guides/online.md). It connects
/// once for the plan, and once to upload and run it. <c>host.sh</c> does the work on the machine.
/// </summary>
internal sealed partial class DeployCommand : Command
{
    private const string Facts = "facts: ";

    /// <summary>The name of its user, <c>egregore-NAME</c>, must have fewer than 32 characters.</summary>
    private const int NameLengthMax = 22;

    /// <summary>Covers Caddy's first request for a certificate.</summary>
    private const int OnlineSecondsMax = 60;

    private readonly Argument<string> _host = new("host")
    {
        Description = "A Debian machine, as for ssh: root@203.0.113.7, a user with sudo, or a name in ~/.ssh/config",
    };
    private readonly Option<string?> _domain = new("--domain")
    {
        Description = "The game's domain, which must point at the machine [default: that of the previous deploy]",
    };
    private readonly Option<string?> _name = new("--name")
    {
        Description = "The game's name on the machine; each name has its own data [default: the project's name]",
    };
    private readonly Option<bool> _yes = new("--yes", "-y") { Description = "Do not ask for confirmation" };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Print the plan, and change nothing" };

    public DeployCommand()
        : base("deploy", "Put the game in this folder online, or replace its version without ending a match")
    {
        // These words reach ssh, a shell, systemd and Caddy, so they must mean nothing to any of them.
        _host.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var host }] && !HostPattern().IsMatch(host))
                result.AddError($"'{host}' is not a machine such as root@203.0.113.7 or ssh://ada@host:2222.");
        });
        _domain.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var domain }] && ToAscii(domain) is null)
                result.AddError($"--domain is '{domain}'; it must be a name such as play.example, without https://.");
        });
        _name.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var name }] && (name == "" || name != NameFor(name)))
            {
                result.AddError(
                    $"--name is '{name}'; use up to {NameLengthMax} lower-case letters and digits, a letter first."
                );
            }
        });
        Add(_host);
        Add(_domain);
        Add(_name);
        Add(_yes);
        Add(_dryRun);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        if (Directory.GetFiles(Environment.CurrentDirectory, "*.csproj") is not [var project])
            throw new EgregoreEnvironmentException("run this in the game's folder, which has exactly one .csproj file");
        var name = result.GetValue(_name) ?? NameFor(Path.GetFileNameWithoutExtension(project));
        if (name == "")
            throw new EgregoreEnvironmentException("the project's name has no Latin letter; add one with --name");
        var destination = result.GetValue(_host)!;
        var host = new SshHost(destination);
        var wanted = result.GetValue(_domain) is { } given ? ToAscii(given) : "";

        var plan = await PlanAsync(host, destination, $"plan {name} {wanted}", cancel);
        if (plan[0][Facts.Length..].Split(' ') is not [var processor, var domain, var port, .. var runtimes])
            throw new EgregoreEnvironmentException($"{destination} has sent no plan");
        var platform = processor switch
        {
            "amd64" => "linux-x64",
            "arm64" => "linux-arm64",
            _ => throw new EgregoreEnvironmentException($"{destination} is {processor}; it must be amd64 or arm64"),
        };
        if (ToAscii(domain) != domain || !ushort.TryParse(port, out var udp))
            throw new EgregoreEnvironmentException($"{destination} has sent an invalid domain or port");
        Console.WriteLine($"On {destination}, this deploy will:\n{string.Join('\n', plan[1..])}");
        await WarnOfUnknownDomainAsync(domain, cancel);
        if (result.GetValue(_dryRun))
            return ExitCodes.Success;
        if (!result.GetValue(_yes) && !await ConfirmAsync(cancel))
            return ExitCodes.Cancelled;

        Console.WriteLine($"Building for {platform}...");
        var archive = await Release.BuildAsync(project, platform, runtimes, cancel);
        Console.WriteLine($"Uploading {archive.Length / 1e6:0} MB...");
        var interrupted =
            "If the upload was complete, the machine finishes or undoes the deploy by itself, and writes the result to "
            + $"/var/log/egregore-{name}-deploy.log. Otherwise nothing has changed.";
        using (cancel.Register(() => Console.Error.WriteLine(interrupted)))
        {
            var code = await host.RunAsync(archive, $"apply {name} {domain}", Console.WriteLine, cancel);
            if (code == SshHost.Disconnected)
                throw new EgregoreEnvironmentException($"the connection was lost. {interrupted}");
            if (code != 0)
                return ExitCodes.Failed;
        }

        Console.WriteLine($"Waiting for https://{domain}...");
        if (await FindProblemAsync(domain, cancel) is { } problem)
        {
            Console.Error.WriteLine(
                $"warning: https://{domain} does not answer yet: {problem}\nCheck that the domain points at the "
                    + "machine, and that TCP ports 80 and 443 are open. Caddy keeps trying to get a certificate: "
                    + $"ssh -t {destination} sudo journalctl -u caddy"
            );
        }
        else
        {
            Console.WriteLine($"Online: https://{domain}");
        }

        var sudo = destination.StartsWith("root@", StringComparison.Ordinal) ? "" : "sudo ";
        Console.WriteLine($"For the console's link, run: ssh -t {destination} {sudo}egregore-{name} console");
        Console.WriteLine($"If your provider has a firewall, also open UDP ports {udp} to {udp + 3} in it.");
        return ExitCodes.Success;
    }

    /// <summary>Returns the line of facts, and then the steps.</summary>
    private static async Task<List<string>> PlanAsync(
        SshHost host,
        string destination,
        string arguments,
        CancellationToken cancel
    )
    {
        List<string> lines = [];
        var code = await host.RunAsync(Release.Pack(), arguments, lines.Add, cancel);
        if (code == SshHost.NeedsPassword)
        {
            Console.Write($"Password for sudo on {destination}: ");
            host.Password = await Task.Run(ReadPassword, cancel).WaitAsync(cancel);
            Console.WriteLine();
            code = await host.RunAsync(Release.Pack(), arguments, lines.Add, cancel);
        }

        // A login script may print lines of its own.
        var facts = lines.FindLastIndex(line => line.StartsWith(Facts, StringComparison.Ordinal));
        return code == 0 && facts >= 0
            ? lines[facts..]
            : throw new EgregoreEnvironmentException(
                code switch
                {
                    SshHost.Disconnected => $"cannot connect; check that this works: ssh {destination}",
                    SshHost.NeedsPassword => "sudo needs a password; enter it, or deploy as root",
                    _ => $"cannot deploy to {destination}; the reason is above. Nothing was changed",
                }
            );
    }

    private static string ReadPassword()
    {
        if (Console.IsInputRedirected)
            return Console.ReadLine() ?? "";
        var password = new StringBuilder();
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } key)
        {
            if (key.Key == ConsoleKey.Backspace)
                password.Length = Math.Max(0, password.Length - 1);
            else if (!char.IsControl(key.KeyChar))
                password.Append(key.KeyChar);
        }

        return password.ToString();
    }

    private static async Task<bool> ConfirmAsync(CancellationToken cancel)
    {
        Console.Write("Go ahead? [y/N] ");
        var answer = await Task.Run(Console.ReadLine, cancel).WaitAsync(cancel);
        if (answer?.Trim().ToLowerInvariant() is "y" or "yes")
            return true;
        Console.WriteLine(answer is null ? "\nNothing was changed. In a script, pass --yes." : "Nothing was changed.");
        return false;
    }

    private static async Task WarnOfUnknownDomainAsync(string domain, CancellationToken cancel)
    {
        try
        {
            await Dns.GetHostAddressesAsync(domain, cancel);
        }
        catch (SocketException)
        {
            Console.Error.WriteLine(
                $"warning: {domain} has no address yet. Add a DNS record that points at the machine."
            );
        }
    }

    /// <summary>Returns null when the game answers as it does to players, or else the last error.</summary>
    private static async Task<string?> FindProblemAsync(string domain, CancellationToken cancel)
    {
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(10) };
        for (var endMs = Environment.TickCount64 + (OnlineSecondsMax * 1_000); ; await Task.Delay(1_000, cancel))
        {
            try
            {
                await http.GetStringAsync(new Uri($"https://{domain}/health/ready"), cancel);
                return null;
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
            {
                if (Environment.TickCount64 > endMs)
                    return e.GetBaseException().Message;
            }
        }
    }

    private static string NameFor(string project) =>
        string.Concat(
            project.ToLowerInvariant().Where(char.IsAsciiLetterOrDigit).SkipWhile(char.IsAsciiDigit).Take(NameLengthMax)
        );

    /// <summary>Returns a domain in lower case and Punycode; null if it is no domain.</summary>
    private static string? ToAscii(string domain)
    {
        try
        {
            var ascii = new IdnMapping().GetAscii(domain.ToLowerInvariant());
            return DomainPattern().IsMatch(ascii) ? ascii : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"\A(ssh://)?([A-Za-z0-9_][A-Za-z0-9_.@-]*@)?[A-Za-z0-9_\[:][A-Za-z0-9_.:\[\]-]*\z")]
    private static partial Regex HostPattern();

    [GeneratedRegex(@"\A([a-z0-9][a-z0-9-]*\.)+[a-z][a-z0-9-]*\z")]
    private static partial Regex DomainPattern();
}
