namespace Egregore.Tiled;

/// <summary>A map cannot be read. The message says why, and what to do.</summary>
/// <param name="file">The map, tileset or template that has the error.</param>
/// <param name="line">The line in that file, from 1.</param>
/// <param name="message">Whole sentences.</param>
public sealed class TiledException(string file, int line, string message) : Exception(message)
{
    /// <summary>The path of the map, tileset or template that has the error.</summary>
    public string File => file;

    /// <summary>The line in that file, from 1.</summary>
    public int Line => line;
}
