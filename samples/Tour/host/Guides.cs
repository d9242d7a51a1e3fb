using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Microsoft.Extensions.FileProviders;

namespace Tour.Host;

/// <summary>Serves the repository's documentation as HTML, with the images and sources that it links to.</summary>
internal static class Guides
{
    /// <summary>The root of the clone, seen from samples/Tour/host/bin/Release/net11.0.</summary>
    public static readonly string Repository = Path.GetFullPath("../../../../../..", AppContext.BaseDirectory);

    // It refuses paths that lead out of the folder.
    private static readonly PhysicalFileProvider Files = new(Repository);

    private static readonly MarkdownPipeline Dialect = new MarkdownPipelineBuilder()
        .UsePipeTables()
        .UseAutoIdentifiers(AutoIdentifierOptions.GitHub)
        .Build();

    public static IResult Serve(string path)
    {
        if (Files.GetFileInfo(path) is not { Exists: true, PhysicalPath: { } file })
            return Results.NotFound();
        return Path.GetExtension(file) switch
        {
            ".md" => Results.Content(Render(File.ReadAllText(file)), "text/html; charset=utf-8"),
            ".png" => Results.File(file, "image/png"),
            ".gif" => Results.File(file, "image/gif"),
            ".svg" => Results.File(file, "image/svg+xml"),
            ".cs" or ".js" or ".ts" => Results.File(file, "text/plain; charset=utf-8"),
            _ => Results.NotFound(),
        };
    }

    private static string Render(string markdown) =>
        $"""
            <!doctype html>
            <html lang="en">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>Egregore guide</title>
            <link rel="stylesheet" href="/style.css">
            <main class="guide">{Markdown.ToHtml(markdown, Dialect)}</main>
            """;
}
