using static Egregore.Cli.Export.SourceText;

namespace Egregore.Cli.Export;

/// <summary>The files of the exports for C and Godot, except for the native library.</summary>
internal static class ExportTargets
{
    public static EngineFiles C(GameApi api)
    {
        var (files, header) = (EngineFiles.Of("c"), new CHeader(api));
        files.AddSource(header.FileName, header.Write());
        return files;
    }

    public static EngineFiles Godot(GameApi api)
    {
        var files = EngineFiles.Of("godot/addon");
        files.AddSource("header.gd", GodotHeader.Write(api));
        files.AddSource("game.gd", new GodotSource(api).Write());
        return files;
    }

    /// <summary>Tells Godot of the libraries in an addon, including those that other systems have exported.</summary>
    public static EngineFiles GodotManifest(string addon)
    {
        var platforms = new DirectoryInfo(Path.Combine(addon, "bin"))
            .GetDirectories("*-*")
            .OrderBy(platform => platform.Name, StringComparer.Ordinal)
            .ToArray();
        var files = new EngineFiles();
        files.AddSource(
            "egregore.gdextension",
            $$"""
            ; {{Notice}}
            [configuration]
            entry_symbol = "egregore_godot_init"
            compatibility_minimum = "4.4"

            [libraries]
            {{Entries("*egregore_client.*", path => path)}}

            [dependencies]
            {{Entries("*wasmtime.*", path => $"{{ {path}: \"\" }}")}}
            """
        );
        return files;

        string Entries(string pattern, Func<string, string> value) =>
            string.Join(
                '\n',
                from platform in platforms
                from file in platform.GetFiles(pattern)
                where file.Name[0] != '~'
                select $"{GodotFeatures(platform.Name)} = {value($"\"bin/{platform.Name}/{file.Name}\"")}"
            );
    }

    private static string GodotFeatures(string runtime)
    {
        var parts = runtime.Split('-');
        var system = parts[0] switch
        {
            "win" => "windows",
            "osx" => "macos",
            var same => same,
        };
        return $"{system}.{(parts[^1] == "x64" ? "x86_64" : parts[^1])}";
    }
}
