namespace Egregore.Server.Pages;

/// <summary>The precompressed content encodings, and whether a client accepts them.</summary>
internal static class Encodings
{
    public const string Brotli = "br",
        Gzip = "gzip";

    public static bool Accepts(HttpRequest request, string encoding)
    {
        foreach (var value in request.GetTypedHeaders().AcceptEncoding)
        {
            if (value.Value.Equals(encoding, StringComparison.OrdinalIgnoreCase) && value.Quality is not 0)
                return true;
        }

        return false;
    }
}
