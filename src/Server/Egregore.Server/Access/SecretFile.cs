namespace Egregore.Server.Access;

/// <summary>A secret in a file of its own, which the list of processes does not show.</summary>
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
