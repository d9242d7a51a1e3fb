using System.ComponentModel;

namespace Egregore;

/// <summary>
/// The server cannot run in its environment: for example, a port is in use, a folder is not writable, or the journal
/// cannot be recovered. <see cref="Exception.Message"/> is one line for the operator. The command line prints it and
/// exits with <see cref="ExitCode"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class EgregoreEnvironmentException(string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>Exit code of a process that could not run in its environment (EX_UNAVAILABLE of sysexits.h).</summary>
    public const int ExitCode = 69;
}
