namespace Egregore.Server.Access;

/// <summary>Reads a secret from a file, which keeps it out of the process list.</summary>
internal static class SecretFile
{
    /// <exception cref="EgregoreEnvironmentException">The file cannot be read, or is empty.</exception>
    public static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path).Trim() is { Length: > 0 } secret
                ? secret
                : throw new EgregoreEnvironmentException($"{path} is empty; it must hold the secret");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException(e.Message, e);
        }
    }
}
