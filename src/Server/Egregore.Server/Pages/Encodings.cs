namespace Egregore.Server.Pages;

/// <summary>Content encodings that the server has ready, and whether a client takes them.</summary>
internal static class Encodings
{
    public const string Brotli = "br",
        Gzip = "gzip";

    public static bool Takes(HttpRequest request, string encoding)
    {
        foreach (var value in request.GetTypedHeaders().AcceptEncoding)
        {
            if (value.Value.Equals(encoding, StringComparison.OrdinalIgnoreCase) && value.Quality is not 0)
                return true;
        }

        return false;
    }
}
