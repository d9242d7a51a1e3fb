using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Egregore.Cli.Deploy;

/// <summary>Runs <c>host.sh</c> on a machine, through the system's <c>ssh</c>.</summary>
/// <param name="destination">What <c>ssh</c> takes, such as <c>user@host</c> or a name in its configuration.</param>
internal sealed class SshHost(string destination)
{
    /// <summary>The exit code of <c>ssh</c> if the connection has failed.</summary>
    public const int Disconnected = 255;

    /// <summary>The exit code of <c>host.sh</c> if <c>sudo</c> needs a password.</summary>
    private const int NeedsPassword = 77;

    private const string Facts = "facts: ";
    private const int UploadSecondsMax = 3_600;

    /// <summary>Gives up a connection that stays silent for a minute.</summary>
    private static readonly string[] Options =
    [
        "-T",
        "-oConnectTimeout=30",
        "-oServerAliveInterval=15",
        "-oServerAliveCountMax=4",
        "-oRemoteCommand=none",
    ];

    /// <summary>
    /// Standard input has a line with the password, and then the archives. Only a complete upload is run. The text has
    /// no single quote, backslash or line break, so that every login shell passes it on unchanged.
    /// </summary>
    private static readonly string Unpack = string.Join(
        "; ",
        "IFS= read -r password",
        "find /var/tmp -maxdepth 1 -name \"egregore-upload.*\" -mtime +0 -exec rm -rf {} + 2>/dev/null",
        "folder=$(mktemp -d /var/tmp/egregore-upload.XXXXXX) || exit",
        "trap \"rm -rf $folder\" EXIT",
        "trap exit HUP PIPE",
        $"timeout {UploadSecondsMax} tar --warning=no-timestamp -ixzf - -C $folder "
            + "|| { echo error: the upload has failed, and nothing was changed >&2; exit 1; }",
        "printf %s \"$password\" | bash $folder/host.sh \"$@\""
    );

    /// <summary>The password for <c>sudo</c>; empty if it needs none.</summary>
    private string _password = "";

    public string Destination => destination;

    /// <summary>Runs a mode of <c>host.sh</c> that changes nothing. It asks for a password if sudo needs one.</summary>
    /// <returns>The words of its line of facts, and the steps.</returns>
    /// <exception cref="EgregoreEnvironmentException">The machine cannot be reached, or refuses.</exception>
    public async Task<(string[] Facts, List<string> Steps)> PlanAsync(
        string arguments,
        CancellationToken cancel,
        Dictionary<string, string>? files = null
    )
    {
        List<string> lines = [];
        var code = await RunAsync(Release.Pack(files), arguments, lines.Add, cancel);
        if (code == NeedsPassword)
        {
            Console.Write($"Password for sudo on {destination}: ");
            _password = await Task.Run(ReadPassword, cancel).WaitAsync(cancel);
            Console.WriteLine();
            code = await RunAsync(Release.Pack(files), arguments, lines.Add, cancel);
        }

        // A login script may print lines of its own.
        var facts = lines.FindLastIndex(line => line.StartsWith(Facts, StringComparison.Ordinal));
        return code == 0 && facts >= 0
            ? (lines[facts][Facts.Length..].Split(' '), lines[(facts + 1)..])
            : throw new EgregoreEnvironmentException(
                code switch
                {
                    Disconnected => $"cannot connect; check that this works: ssh {destination}",
                    NeedsPassword => "sudo needs a password; enter it, or deploy as root",
                    _ => $"cannot deploy to {destination}; the reason is above. Nothing was changed",
                }
            );
    }

    /// <summary>Uploads an archive, runs its <c>host.sh</c>, and returns the exit code.</summary>
    /// <param name="archive">From <see cref="Release.Pack"/>.</param>
    /// <param name="arguments">Words that a shell does not interpret.</param>
    /// <param name="onLine">Gets each line of the standard output.</param>
    /// <param name="cancel">Closes the connection.</param>
    /// <param name="copy">The file of a backup's copy, to upload too.</param>
    /// <exception cref="EgregoreEnvironmentException"><c>ssh</c> is missing.</exception>
    public async Task<int> RunAsync(
        byte[] archive,
        string arguments,
        Action<string> onLine,
        CancellationToken cancel,
        string? copy = null
    )
    {
        using var ssh = Start($"sh -c '{Unpack}' sh {arguments}");
        using var stop = cancel.Register(ssh.Kill);
        var sending = SendAsync(ssh.StandardInput.BaseStream, archive, copy);
        while (await ssh.StandardOutput.ReadLineAsync(cancel) is { } line)
            onLine(line);
        await ssh.WaitForExitAsync(cancel);
        await sending;
        cancel.ThrowIfCancellationRequested();
        return ssh.ExitCode;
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

    private Process Start(string command)
    {
        try
        {
            return Process.Start(
                new ProcessStartInfo("ssh", [.. Options, "--", destination, command])
                {
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                    StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
                    StandardOutputEncoding = Encoding.UTF8,
                }
            )!;
        }
        catch (Win32Exception e)
        {
            throw new EgregoreEnvironmentException($"cannot start ssh; install OpenSSH's client: {e.Message}", e);
        }
    }

    private async Task SendAsync(Stream input, byte[] archive, string? copy)
    {
        try
        {
            await using (input)
            {
                await input.WriteAsync(Encoding.UTF8.GetBytes(_password + "\n"));
                await input.WriteAsync(archive);
                if (copy is not null)
                    await Release.PackCopyAsync(copy, input);
            }
        }
        catch (IOException)
        {
            // ssh has exited, and has said why.
        }
    }
}
