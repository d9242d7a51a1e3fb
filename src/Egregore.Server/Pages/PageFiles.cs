using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Egregore.Server.Security;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Extensions.FileProviders;
using Microsoft.Net.Http.Headers;

namespace Egregore.Server.Pages;

/// <summary>
/// Serves the built pages and, under <c>/_egregore/</c>, .NET for the browser client. A file with a <c>.br</c> or
/// <c>.gz</c> sibling is sent compressed to clients that accept the encoding. A file of .NET needs only its
/// <c>.br</c> form. Names with a content hash may be cached for ever; the others are revalidated each time.
/// </summary>
internal sealed partial class PageFiles : IDisposable
{
    private const string BrowserPrefix = "/_egregore/";
    private const string BlazorPrefix = "/_framework/";
    private const string BrotliSuffix = ".br";

    private static readonly FileExtensionContentTypeProvider ContentTypes = new(
        new Dictionary<string, string>(
            new FileExtensionContentTypeProvider().Mappings,
            StringComparer.OrdinalIgnoreCase
        )
        {
            [".mjs"] = "text/javascript",
            [".js"] = "text/javascript",
            [".wasm"] = "application/wasm",
            [".dll"] = "application/octet-stream",
            [".dat"] = "application/octet-stream",
        }
    );

    private readonly GameFiles _game;
    private readonly PhysicalFileProvider? _gamePages;
    private readonly PhysicalFileProvider? _pages;
    private readonly PhysicalFileProvider? _browser;
    private readonly CompositeFileProvider _modules;
    private readonly ServerOptions _options;
    private readonly Lazy<CdnFiles> _cdn;
    private readonly Lazy<byte[]> _description;

    public PageFiles(
        ServerOptions options,
        GameFiles game,
        ServerModules modules,
        Func<PageFiles, IHostFiles>? createHosts = null
    )
    {
        _modules = new CompositeFileProvider(modules.Select(module => module.Pages));
        _options = options;
        _game = game;
        _gamePages = Provider(options.GamePagesFolder);
        _pages = Provider(options.PagesFolder);
        _browser = Provider(game.RuntimeFolder ?? options.BrowserFolder);
        _cdn = new(() => new(options.Cdn.Length > 0 ? ReadCdnFiles() : []));
        _description = new(Describe);
        Hosts = createHosts?.Invoke(this);
    }

    /// <summary>Null unless the game lets players host its rooms.</summary>
    public IHostFiles? Hosts { get; }

    public IFileProvider? GamePages => _gamePages;

    /// <summary>The files of the modules and of the engine.</summary>
    public IFileProvider?[] EnginePages => [_modules, _pages];

    /// <summary>.NET for the browser, which is served under <c>/_egregore/</c>.</summary>
    public IFileProvider? Runtime => _browser;

    public async Task<bool> TryServeAsync(HttpContext context)
    {
        var path = context.Request.Path.Value ?? "/";
        if (!HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method))
            return false;
        var isForCdn = context.Request.Path.StartsWithSegments(CdnFiles.Folder);
        if (isForCdn)
        {
            // A CDN must not store a miss: during an update, another node may have the file.
            context.Response.Headers.CacheControl = "no-store";
            if (_cdn.Value.Find(path) is not { } original)
                return false;
            context.Response.Headers.AccessControlAllowOrigin = "*";
            path = original;
        }

        if (path is "/" or "/appeal" or "/console" || _modules.GetFileInfo(path + ".html").Exists)
        {
            await ServePageAsync(context, path == "/" ? "/index.html" : path + ".html");
            return true;
        }

        // Browsers request this path if a page specifies no icon.
        if (path == "/favicon.ico" && _gamePages?.GetFileInfo(path).Exists != true)
            path = "/icon.svg";
        if (path == GameFiles.Description)
        {
            SecurityHeaders.ReduceTo(context.Response, SecurityHeaders.Json);
            context.Response.Headers.CacheControl = "no-cache";
            await TypedResults.Bytes(_description.Value, "application/json; charset=utf-8").ExecuteAsync(context);
            return true;
        }

        if (path == "/" + AppManifest.FileName && _gamePages?.GetFileInfo(path).Exists != true)
        {
            var html = _gamePages?.GetFileInfo("index.html") is { Exists: true, PhysicalPath: { } index }
                ? await File.ReadAllTextAsync(index, context.RequestAborted)
                : "";
            var manifest = AppManifest.Of(html, _game.Name);
            SecurityHeaders.ReduceTo(context.Response, AppManifest.ContentType);
            await TypedResults.Text(manifest, AppManifest.ContentType).ExecuteAsync(context);
            return true;
        }

        if (Hosts?.FindScript(path) is { } script)
        {
            context.Response.Headers.CacheControl = "no-cache";
            await TypedResults.Bytes(script, "text/javascript; charset=utf-8").ExecuteAsync(context);
            return true;
        }

        if (FindAssembly(path) is { } assembly)
        {
            const string Type = "application/octet-stream";
            SecurityHeaders.ReduceTo(context.Response, Type);
            context.Response.Headers.CacheControl = "no-cache";
            await TypedResults
                .Bytes(assembly.Bytes, Type, entityTag: new($"\"{assembly.Hash}\""))
                .ExecuteAsync(context);
            return true;
        }

        var (provider, name) = Locate(path);
        if (provider?.GetFileInfo(name) is not { IsDirectory: false } file)
            return false;
        if (!file.Exists && (provider != _browser || !provider.GetFileInfo(name + BrotliSuffix).Exists))
            return false;
        await ServeAsync(context, provider, name, file, isForCdn || IsHashed(provider, name));
        return true;
    }

    /// <summary>
    /// Whether the engine has a file whose name is a hash of its content, so that it fits every version.
    /// </summary>
    public bool HasHashed(string path) => PageHash().IsMatch(path) && _pages?.GetFileInfo(path).Exists == true;

    /// <summary>The WebAssembly of .NET, which includes a published game's assemblies, and the kernels.</summary>
    public IEnumerable<(string Path, byte[] Bytes)> ReadCdnFiles()
    {
        var runtime = (_browser?.GetDirectoryContents("") ?? NotFoundDirectoryContents.Singleton)
            .Select(file => BrowserPrefix + file.Name.Replace(".wasm.br", ".wasm", StringComparison.Ordinal))
            .Where(path => path.EndsWith(".wasm", StringComparison.Ordinal));
        foreach (var path in runtime.Union(_game.Kernels))
        {
            if (ReadStored(path) is { } bytes)
                yield return (path, bytes);
        }
    }

    /// <summary>The content of a stored or generated file, or null.</summary>
    public byte[]? Read(string path) =>
        path == GameFiles.Description
            ? _description.Value
            : Hosts?.FindScript(path) ?? FindAssembly(path)?.Bytes ?? ReadStored(path);

    /// <summary>The uncompressed content of a stored file, or null.</summary>
    public byte[]? ReadStored(string path)
    {
        var (provider, name) = Locate(path);
        using var content =
            provider?.GetFileInfo(name) is { Exists: true } plain ? plain.CreateReadStream()
            : provider?.GetFileInfo(name + BrotliSuffix) is { Exists: true } packed
                ? new BrotliStream(packed.CreateReadStream(), CompressionMode.Decompress)
            : null;
        if (content is null)
            return null;
        using var bytes = new MemoryStream();
        content.CopyTo(bytes);
        return bytes.ToArray();
    }

    public bool HasPanel(string module) =>
        new IFileProvider?[] { _gamePages, _modules }.Any(pages =>
            pages?.GetFileInfo($"/modules/{module}/panel.js").Exists == true
        );

    public void Dispose()
    {
        _gamePages?.Dispose();
        _pages?.Dispose();
        _browser?.Dispose();
    }

    private byte[] Describe()
    {
        if (_options.Cdn.Length == 0 && Hosts is null)
            return _game.DescriptionJson;
        var game = JsonNode.Parse(_game.DescriptionJson)!;
        if (_options.Cdn.Length > 0)
            game["cdn"] = JsonSerializer.SerializeToNode(_cdn.Value.Describe(_options.Cdn), GameFiles.Json);
        if (Hosts is not null)
            game["hosts"] = JsonSerializer.SerializeToNode(Hosts.Description, GameFiles.Json);
        return JsonSerializer.SerializeToUtf8Bytes(game);
    }

    private BrowserAssembly? FindAssembly(string path) => _game.Find(path) ?? Hosts?.FindAssembly(path);

    private (IFileProvider? Provider, string Name) Locate(string path) =>
        path.StartsWith(GameFiles.MapsPrefix, StringComparison.Ordinal) ? (_game.Maps, path)
        : path.StartsWith(BrowserPrefix, StringComparison.Ordinal)
            ? ((IFileProvider?)_browser, path[(BrowserPrefix.Length - 1)..])
        : _gamePages?.GetFileInfo(path) is { Exists: true, IsDirectory: false } ? (_gamePages, path)
        : _modules.GetFileInfo(path) is { Exists: true, IsDirectory: false } ? (_modules, path)
        : (_pages, path);

    private async Task ServePageAsync(HttpContext context, string name)
    {
        foreach (var pages in (IFileProvider?[])[_gamePages, _modules, _pages])
        {
            if (pages?.GetFileInfo(name) is not { Exists: true } file)
                continue;
            await ServeAsync(context, pages, name, file, isHashed: false);
            return;
        }

        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/html; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.WriteAsync(NotBuilt);
    }

    private static async Task ServeAsync(
        HttpContext context,
        IFileProvider provider,
        string name,
        IFileInfo file,
        bool isHashed
    )
    {
        var headers = context.Response.Headers;
        headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        var type = ContentTypes.TryGetContentType(name, out var known) ? known : "application/octet-stream";
        if (type.StartsWith("text/", StringComparison.Ordinal) || type is "application/json")
            type += "; charset=utf-8";
        var encoding = "";
        foreach (var (suffix, token) in Forms)
        {
            if (
                !Encodings.Accepts(context.Request, token)
                || provider.GetFileInfo(name + suffix) is not { Exists: true } compressed
            )
            {
                continue;
            }

            headers.ContentEncoding = token;
            encoding = token;
            file = compressed;
            break;
        }

        var decompresses = !file.Exists;
        if (decompresses)
            file = provider.GetFileInfo(name + BrotliSuffix);
        await SendAsync(context, file, type, encoding, isHashed, decompresses);
    }

    private static Task SendAsync(
        HttpContext context,
        IFileInfo file,
        string type,
        string encoding,
        bool isHashed,
        bool decompresses
    )
    {
        SecurityHeaders.ReduceTo(context.Response, type);
        context.Response.Headers.CacheControl = isHashed ? "public, max-age=31536000, immutable" : "no-cache";
        var tag = new EntityTagHeaderValue(
            $"\"{file.LastModified.ToUnixTimeMilliseconds():x}-{file.Length:x}{encoding}\""
        );
        // The ETag makes this header redundant, and a page loads dozens of files at its start.
        context.Response.OnStarting(
            static response => Task.FromResult(((HttpResponse)response).Headers.Remove("Last-Modified")),
            context.Response
        );
        if (decompresses)
        {
            var plain = new BrotliStream(file.CreateReadStream(), CompressionMode.Decompress);
            return TypedResults.Stream(plain, type, entityTag: tag).ExecuteAsync(context);
        }

        return file.PhysicalPath is { } path
            ? TypedResults.PhysicalFile(path, type, entityTag: tag).ExecuteAsync(context)
            : TypedResults.Stream(file.CreateReadStream(), type, entityTag: tag).ExecuteAsync(context);
    }

    private static PhysicalFileProvider? Provider(string folder) =>
        folder.Length > 0 && Directory.Exists(folder) ? new PhysicalFileProvider(Path.GetFullPath(folder)) : null;

    private static readonly (string Suffix, string Token)[] Forms =
    [
        (BrotliSuffix, Encodings.Brotli),
        (".gz", Encodings.Gzip),
    ];

    private bool IsHashed(IFileProvider provider, string name) =>
        provider == _browser || name.StartsWith(BlazorPrefix, StringComparison.Ordinal)
            ? BrowserHash().IsMatch(name)
            : provider != _gamePages && PageHash().IsMatch(name);

    /// <summary><c>NAME.01234abxyz.EXT</c>: the .NET SDK's names.</summary>
    [GeneratedRegex(@"\.[0-9a-z]{10}\.[a-z]+$")]
    private static partial Regex BrowserHash();

    /// <summary><c>/assets/NAME-0aZ_-8chr.EXT</c>: vite's names.</summary>
    [GeneratedRegex(@"^/assets/.+-[A-Za-z0-9_-]{8}\.[a-z0-9]+$")]
    private static partial Regex PageHash();

    private string NotBuilt =>
        $$"""
            <!doctype html><html lang="en"><meta charset="utf-8"><title>Egregore</title>
            <style>body{font:16px/1.6 system-ui,sans-serif;max-width:40rem;margin:15vh auto;padding:0 1rem;
            color:#dde;background:#14161c}code{background:#262a35;padding:.1em .4em;
            border-radius:4px}a{color:#8cf}</style>
            <h1>The server is running, but its pages are not built</h1>
            <p>World <code>{{System.Net.WebUtility.HtmlEncode(
                _options.World
            )}}</code> answers at <code>/ws</code> and <code>/api</code>, but there is no page in its pages folder.</p>
            <p>From a clone, <code>./run</code> builds them and starts the server. Without the pages there are
            <a href="/api/world">/api/world</a>, <a href="/health">/health</a> and
            <a href="/openapi/v1.json">/openapi/v1.json</a>.</p></html>
            """;
}
