using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Egregore.Cli.Deploy;

/// <summary>Runs <c>host.sh</c> on a machine, through the system's <c>ssh</c>.</summary>
/// <param name="destination">What <c>ssh</c> takes, such as <c>user@host</c> or a name in its configuration.</param>
internal sealed class SshHost(string destination)
{
    /// <summary>The exit code of <c>host.sh</c> if <c>sudo</c> needs a password.</summary>
    public const int NeedsPassword = 77;

    /// <summary>The exit code of <c>ssh</c> if the connection has failed.</summary>
    public const int Disconnected = 255;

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
    /// Standard input has a line with the password, and then the archive. Only a complete archive is run. The text has
    /// no single quote, backslash or line break, so that every login shell passes it on unchanged.
    /// </summary>
    private static readonly string Unpack = string.Join(
        "; ",
        "IFS= read -r password",
        "find /var/tmp -maxdepth 1 -name \"egregore-upload.*\" -mtime +0 -exec rm -rf {} + 2>/dev/null",
        "folder=$(mktemp -d /var/tmp/egregore-upload.XXXXXX) || exit",
        "trap \"rm -rf $folder\" EXIT",
        "trap exit HUP PIPE",
        $"timeout {UploadSecondsMax} tar --warning=no-timestamp -xzf - -C $folder "
            + "|| { echo error: the upload has failed, and nothing was changed >&2; exit 1; }",
        "printf %s \"$password\" | bash $folder/host.sh \"$@\""
    );

    /// <summary>The password for <c>sudo</c>; empty if it needs none.</summary>
    public string Password { get; set; } = "";

    /// <summary>Uploads an archive, runs its <c>host.sh</c>, and returns the exit code.</summary>
    /// <param name="archive">From <see cref="Release.Pack"/>.</param>
    /// <param name="arguments">Words that a shell does not interpret.</param>
    /// <param name="onLine">Gets each line of the standard output.</param>
    /// <param name="cancel">Closes the connection.</param>
    /// <exception cref="EgregoreEnvironmentException"><c>ssh</c> is missing.</exception>
    public async Task<int> RunAsync(byte[] archive, string arguments, Action<string> onLine, CancellationToken cancel)
    {
        using var ssh = Start($"sh -c '{Unpack}' sh {arguments}");
        using var stop = cancel.Register(ssh.Kill);
        var sending = SendAsync(ssh.StandardInput.BaseStream, archive);
        while (await ssh.StandardOutput.ReadLineAsync(cancel) is { } line)
            onLine(line);
        await ssh.WaitForExitAsync(cancel);
        await sending;
        cancel.ThrowIfCancellationRequested();
        return ssh.ExitCode;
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

    private async Task SendAsync(Stream input, byte[] archive)
    {
        try
        {
            await using (input)
            {
                await input.WriteAsync(Encoding.UTF8.GetBytes(Password + "\n"));
                await input.WriteAsync(archive);
            }
        }
        catch (IOException)
        {
            // ssh has exited, and has said why.
        }
    }
}
