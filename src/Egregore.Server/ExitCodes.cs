namespace Egregore.Server;

/// <summary>The exit codes of commands. Scripts may rely on them.</summary>
public static class ExitCodes
{
    /// <summary>The command succeeded.</summary>
    public const int Success = 0;

    /// <summary>The command ran, but a check failed, a simulation seed failed, or a replay differed.</summary>
    public const int Failed = 1;

    /// <summary>The arguments were wrong; nothing was started.</summary>
    public const int Usage = 2;

    /// <summary>
    /// An environment error, such as a port in use, a full disk or a missing file (EX_UNAVAILABLE of sysexits.h).
    /// </summary>
    public const int Environment = 69;

    /// <summary>
    /// A server has stopped by itself, and should be restarted (EX_SOFTWARE of sysexits.h). It sets
    /// <see cref="System.Environment.ExitCode"/>, so a program whose <c>Main</c> returns a number must return that one.
    /// </summary>
    public const int Fault = 70;

    /// <summary>Stopped by Ctrl+C.</summary>
    public const int Cancelled = 130;
}
