using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Egregore.Cli.Deploy;
using Egregore.Server;
using Egregore.Server.Regions;

namespace Egregore.Cli.Commands;

/// <summary>
/// <c>egregore deploy</c>: puts the game in the current folder on a Debian machine (docs/guides/online.md). It connects
/// for the plan, to upload and run it, and to fetch a backup. <c>host.sh</c> does the work on the machine.
/// </summary>
internal sealed partial class DeployCommand : Command
{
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
    private readonly Option<string?> _region = new("--region")
    {
        Description = "With --home: make the machine a new region of the game, under this name, such as america",
    };
    private readonly Option<string?> _home = new("--home")
    {
        Description = "With --region: the machine of the first deploy, as for ssh. It becomes the home region",
    };
    private readonly Option<string> _homeRegion = new("--home-region")
    {
        Description = "With --home: the name of that machine's region, unless it has one",
        DefaultValueFactory = _ => "home",
    };
    private readonly Option<string?> _backups = new("--backups")
    {
        Description = "Where daily backups go: an rclone location such as b2:bucket/game, or none [default: ask once]",
    };
    private readonly Option<string?> _restore = new("--restore")
    {
        Description = "On a new machine: start from a backup's copy, a file or the newest one in an rclone location",
    };
    private readonly Option<bool> _yes = new("--yes", "-y") { Description = "Do not ask for confirmation" };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Print the plan, and change nothing" };

    public DeployCommand()
        : base("deploy", "Put the game in this folder online, or replace its version without ending a match")
    {
        // These words reach ssh, a shell, systemd and Caddy, so they must mean nothing to any of them.
        _host.Validators.Add(ValidateHost);
        _home.Validators.Add(ValidateHost);
        _region.Validators.Add(ValidateRegion);
        _homeRegion.Validators.Add(ValidateRegion);
        Validators.Add(result =>
        {
            if (result.GetResult(_region) is null != result.GetResult(_home) is null)
                result.AddError("A new region needs both --region and --home. Later deploys need neither.");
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
        _backups.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var place and not BackupChoices.None }] && !Rclone.IsLocation(place))
            {
                result.AddError(
                    $"--backups is '{place}'; it must be an rclone location such as b2:bucket/game, or none."
                );
            }
        });
        Add(_host);
        Add(_domain);
        Add(_name);
        Add(_region);
        Add(_home);
        Add(_homeRegion);
        Add(_backups);
        Add(_restore);
        Add(_yes);
        Add(_dryRun);
        SetAction(RunAsync);
    }

    private static void ValidateHost(SymbolResult result)
    {
        if (result.Tokens is [{ Value: var host }] && !HostPattern().IsMatch(host))
            result.AddError($"'{host}' is not a machine such as root@203.0.113.7 or ssh://ada@host:2222.");
    }

    private static void ValidateRegion(SymbolResult result)
    {
        if (result.Tokens is [{ Value: var name }] && !Region.IsName(name))
            result.AddError($"'{name}' is not a region's name: use up to 16 lower-case letters, digits and hyphens.");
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
        var wanted = result.GetValue(_domain) is { } given ? ToAscii(given) : "-";
        var regionName = result.GetValue(_region);
        var region = result.GetValue(_home) is { } home
            ? new NewRegion(new SshHost(home), name, regionName!, result.GetValue(_homeRegion)!)
            : null;

        var copies = new BackupCopies(name);
        var backups = new BackupChoices(result.GetValue(_backups), result.GetValue(_restore));
        var files = await backups.ToFilesAsync(copies, cancel);

        // The plan needs no secret.
        var choices = files.Where(file => file.Key is "storage" or "source").ToDictionary();
        var (facts, steps) = await host.PlanAsync($"plan {name} {wanted} {regionName}", cancel, choices);
        if (facts is not [var processor, var domain, var port, var storage, .. var runtimes])
            throw new EgregoreEnvironmentException($"{destination} has sent no plan");
        var platform = processor switch
        {
            "amd64" => "linux-x64",
            "arm64" => "linux-arm64",
            _ => throw new EgregoreEnvironmentException($"{destination} is {processor}; it must be amd64 or arm64"),
        };
        if (ToAscii(domain) != domain || !ushort.TryParse(port, out var udp))
            throw new EgregoreEnvironmentException($"{destination} has sent an invalid domain or port");
        var homeSteps = region is null ? [] : await region.PlanAsync(domain, cancel);
        Console.WriteLine($"On {destination}, this deploy will:\n{string.Join('\n', steps)}");
        if (region is not null)
            Console.WriteLine($"On {result.GetValue(_home)}, it will then:\n{string.Join('\n', homeSteps)}");
        await WarnOfUnknownDomainAsync(domain, cancel);
        if (result.GetValue(_dryRun))
            return ExitCodes.Success;
        if (!result.GetValue(_yes) && !await ConfirmAsync(cancel))
            return ExitCodes.Cancelled;
        if (storage == "unknown" && !result.GetValue(_yes))
            files = await (backups = await backups.AskAsync(cancel)).ToFilesAsync(copies, cancel);
        files["region.env"] = region?.Settings ?? "";

        Console.WriteLine($"Building for {platform}...");
        var archive = await Release.BuildAsync(project, platform, runtimes, files, cancel);
        Console.WriteLine($"Uploading {archive.Length / 1e6:0} MB...");
        var interrupted =
            "If the upload was complete, the machine finishes or undoes the deploy by itself, and writes the result to "
            + $"/var/log/egregore-{name}-deploy.log. Otherwise nothing has changed.";
        using (cancel.Register(() => Console.Error.WriteLine(interrupted)))
        {
            var code = await host.RunAsync(
                archive,
                $"apply {name} {domain} {regionName}",
                Console.WriteLine,
                cancel,
                backups.SourceFile
            );
            if (code == SshHost.Disconnected)
                throw new EgregoreEnvironmentException($"the connection was lost. {interrupted}");
            if (code != 0)
                return ExitCodes.Failed;
        }

        if (region is not null && !await region.AnnounceAsync(domain, cancel))
            return ExitCodes.Failed;
        var hasCopy = await copies.FetchAsync(host, domain, cancel);
        Console.WriteLine($"Waiting for https://{domain}...");
        if (await FindProblemAsync(domain, cancel) is { } problem)
        {
            Console.Error.WriteLine(
                $"warning: https://{domain} does not answer yet: {problem}\nCheck that the domain points at the "
                    + "machine, and that TCP ports 80 and 443 are open. Caddy keeps trying to get a certificate: "
                    + $"ssh -t {destination} sudo journalctl -u caddy"
            );
        }
        else if (region is not null && await region.FindProblemAsync(domain, cancel) is { } delay)
        {
            Console.Error.WriteLine($"warning: https://{domain} runs, but gets no players yet: {delay}");
        }
        else
        {
            Console.WriteLine($"Online: https://{domain}");
        }

        var sudo = destination.StartsWith("root@", StringComparison.Ordinal) ? "" : "sudo ";
        Console.WriteLine($"For the console's link, run: ssh -t {destination} {sudo}egregore-{name} console");
        Console.WriteLine($"If your provider has a firewall, also open UDP ports {udp} to {udp + 3} in it.");
        if (storage == "unknown" && backups.Storage is null)
        {
            Console.Error.WriteLine(
                "warning: daily backups stay on the machine. Deploy with --backups to send them away."
            );
        }

        if (!hasCopy)
            Console.Error.WriteLine("error: the game runs, but its backup was not copied; the reason is above.");
        return hasCopy ? ExitCodes.Success : ExitCodes.Failed;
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
