using System.Security.Cryptography;
using System.Text;

namespace Egregore.Server.Access;

/// <summary>The currently valid API keys, from the options and from the operator's key file. Thread-safe.</summary>
internal sealed class ApiKeyring
{
    private readonly IReadOnlyList<ApiKey> _fixed;
    private readonly ReloadedFile<ApiKey[]>? _file;

    /// <exception cref="EgregoreEnvironmentException">The file has no keys, or invalid ones.</exception>
    public ApiKeyring(ServerOptions options, ILogger<ApiKeyring> log)
    {
        _fixed = options.ApiKeys;
        if (options.ApiKeysFile.Length == 0)
            return;
        _file = new ReloadedFile<ApiKey[]>(options.ApiKeysFile, Read, log);
        _file.Current();
    }

    /// <summary>Finds the key with this secret, or returns null. Its timing reveals nothing about any secret.</summary>
    public ApiKey? Find(string? text)
    {
        if (string.IsNullOrEmpty(text) || text.Length > 256)
            return null;
        Span<byte> hash = stackalloc byte[32];
        Span<byte> known = stackalloc byte[32];
        SHA256.HashData(Encoding.UTF8.GetBytes(text), hash);
        ApiKey? found = null;
        foreach (var key in _fixed.Concat(_file?.Current() ?? []))
        {
            SHA256.HashData(Encoding.UTF8.GetBytes(key.Secret), known);
            if (CryptographicOperations.FixedTimeEquals(hash, known))
                found = key;
        }

        return found;
    }

    private static ApiKey Parse(string text, string source)
    {
        try
        {
            return ApiKey.Parse(text);
        }
        catch (EgregoreEnvironmentException e)
        {
            throw new EgregoreEnvironmentException($"{source}: {e.Message}", e);
        }
    }

    private static ApiKey[] Read(string path)
    {
        ApiKey[] keys =
        [
            .. File.ReadLines(path)
                .Select((line, index) => (Text: line.Trim(), Number: index + 1))
                .Where(line => line.Text.Length > 0 && line.Text[0] != '#')
                .Select(line => Parse(line.Text, $"{path}, line {line.Number}")),
        ];
        return keys.Length <= ApiKey.CountMax
            ? keys
            : throw new EgregoreEnvironmentException(
                $"{path} has {keys.Length} API keys; the limit is {ApiKey.CountMax}"
            );
    }
}
