namespace Egregore.Tiled;

/// <summary>Reads a map that a player has uploaded. It touches no file, and is safe on any thread.</summary>
public static class TiledImport
{
    /// <summary>Enough for 256 by 256 tiles in ten layers. It bounds a call to about 100 MB and a second.</summary>
    private const int BudgetMax = 3_000_000;

    /// <summary>Converts a map to the JSON that pages draw. Images are referred to by their file names.</summary>
    /// <param name="map">The name of the map's file.</param>
    /// <param name="files">
    /// Untrusted files by their names, without folders: the map, and any of its tilesets and templates. The result
    /// lists those that are missing.
    /// </param>
    /// <exception cref="TiledException">The map is missing, invalid, too large or not orthogonal.</exception>
    public static byte[] ToJson(string map, IReadOnlyDictionary<string, byte[]> files)
    {
        var source = new MapFiles(path => files.GetValueOrDefault(Path.GetFileName(path)), new Budget(BudgetMax))
        {
            Missing = [],
        };
        if (!files.ContainsKey(map) || map != Path.GetFileName(map) || map.Trim('.') is "" || map.Any(char.IsControl))
            throw new TiledException("map", 1, "Choose a map: a .tmx, .tmj or .json file.");
        var read = MapReader.Read(Path.GetFullPath("/" + map), source);
        return Drawing.Write(
            read,
            Collision.RowsOf(read, source.Budget),
            image => (image.Source ?? "").Split('/', '\\')[^1],
            source.Missing
        );
    }
}
