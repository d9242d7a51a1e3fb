using System.Diagnostics;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using Egregore.Server;
using Egregore.Server.Access;
using Egregore.Server.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Egregore.Cli.Dev;

/// <summary>An error for the maker. With <paramref name="OffersReset"/>, empty data would solve it.</summary>
internal sealed record Problem(string Title, string Text, bool OffersReset = false);

/// <summary>A page asks for empty data, or else for a number of bots in a room.</summary>
internal sealed record PageRequest(bool Reset = false, int Bots = 0, string? Room = null);

/// <summary>
/// The pages' side of <c>egregore dev</c>. It adds a script to the game's pages, and sends that script the state of the
/// build over a WebSocket. It outlasts each server. Thread-safe.
/// </summary>
/// <remarks>
/// A page's requests need an API key of the role <see cref="ApiRoles.Host"/>. Errors quote source code, so a page on
/// another machine needs that key to read them too.
/// </remarks>
/// <param name="folder">The project's folder.</param>
internal sealed class DevPages(string folder) : IStartupFilter, ILoggerProvider, ILogger
{
    public const string PlayersPath = Prefix + "/players.html";

    private const string Prefix = "/_egregore/dev";
    private const string Withheld = "The details are in the terminal of egregore dev.";
    private const int RequestBytesMax = 1_024;
    private const int RequestsMax = 8;

    private readonly Channel<PageRequest> _requests = Channel.CreateBounded<PageRequest>(RequestsMax);
    private readonly Lock _gate = new();
    private State _state = new(Guid.NewGuid(), 0, null, null, "", 0);
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ChannelReader<PageRequest> Requests => _requests.Reader;

    public int Bots
    {
        get => _state.Bots;
        set => Change(state => state with { Bots = value });
    }

    public void AddTo(IServiceCollection services) =>
        services
            .AddSingleton<IStartupFilter>(this)
            .AddLogging(logs =>
                // Each edit starts another server, which would announce its ports again.
                logs.AddProvider(this)
                    .AddFilter("Microsoft.Hosting.Lifetime", LogLevel.Warning)
                    .AddFilter("Egregore.Server.Sockets.UdpServer", LogLevel.Warning)
            );

    /// <summary>Shows a problem until the next build is applied.</summary>
    public void Show(Problem problem)
    {
        Console.Error.WriteLine($"error: {problem.Title}\n{problem.Text}");
        Change(state => state with { Problem = problem, Notice = "" });
    }

    public void Tell(string notice) => Change(state => state with { Notice = notice });

    public void Reload() => Change(state => state with { Version = Guid.NewGuid(), Notice = "", Exception = null });

    /// <param name="steps">What the new build has done to the stored rows.</param>
    /// <param name="isRulesOnly">
    /// Whether only the game's own code has changed, which pages can replace in place.
    /// </param>
    public void OnApplied(string steps, bool isRulesOnly) =>
        Change(state => new State(
            isRulesOnly ? state.Version : Guid.NewGuid(),
            state.Rules + 1,
            null,
            null,
            steps.Length > 0 ? $"Stored rows:\n{steps}" : "",
            state.Bots
        ));

    /// <summary>An exception's message, and the lines of the game's code that it has passed through.</summary>
    public string Describe(Exception exception)
    {
        var cause = exception.GetBaseException();
        var lines = new StackTrace(cause, fNeedFileInfo: true)
            .GetFrames()
            .Where(frame => frame.GetFileName()?.StartsWith(folder, StringComparison.Ordinal) == true)
            .Where(frame => File.Exists(frame.GetFileName()))
            .Take(5)
            .Select(frame => SourceLine.Quote(folder, frame.GetFileName()!, $"{frame.GetFileLineNumber()}"));
        var message =
            cause is EgregoreEnvironmentException || exception is EgregoreEnvironmentException
                ? exception.Message.Split("\n   at ")[0]
                : $"{cause.GetType().Name}: {cause.Message}";
        return string.Join('\n', lines.Prepend(message));
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            app.Map(Prefix, own => own.UseWebSockets().Run(ServeAsync));
            app.Use(AddScriptAsync);
            next(app);
        };

    public void Dispose() => _requests.Writer.TryComplete();

    ILogger ILoggerProvider.CreateLogger(string categoryName) =>
        categoryName.StartsWith("Egregore", StringComparison.Ordinal)
            ? this
            : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        // A rule that fails in each tick keeps its first exception on the screen.
        if (logLevel >= LogLevel.Error && exception is not null && _state.Exception is null)
            Change(old => old with { Exception = new Problem(formatter(state, null), Describe(exception)) });
        else if (eventId.Name == "LogNotCarried")
            Change(old => old with { Notice = formatter(state, null) });
    }

    private static async Task AddScriptAsync(HttpContext context, RequestDelegate next)
    {
        var (request, response) = (context.Request, context.Response);
        var isPage = request.Path == "/" || request.Path.Value!.EndsWith(".html", StringComparison.Ordinal);
        if (!isPage || !HttpMethods.IsGet(request.Method))
        {
            await next(context);
            return;
        }

        request.Headers.AcceptEncoding = request.Headers.IfNoneMatch = default;
        var (body, buffer) = (response.Body, new MemoryStream());
        response.Body = buffer;
        await next(context);
        response.Body = body;
        // It has to run before the page's own scripts, and must not precede the doctype.
        var html = Encoding.UTF8.GetString(buffer.ToArray());
        var at = html.IndexOf("<script", StringComparison.OrdinalIgnoreCase) is >= 0 and var first
            ? first
            : html.Length;
        if (response.StatusCode == StatusCodes.Status200OK)
            html = html.Insert(at, $"<script src=\"{Prefix}/client.js\"></script>");
        response.ContentLength = null;
        response.Headers.ETag = default;
        await response.WriteAsync(html);
    }

    private static Access AccessOf(HttpContext context)
    {
        var services = context.RequestServices;
        var key = services.GetRequiredService<ApiKeyring>().Find(context.Request.Query["key"]);
        if (key?.Roles.HasFlag(ApiRoles.Host) == true)
            return Access.Requests;
        var isThisMachine =
            context.Connection.RemoteIpAddress is { } remote
            && IPAddress.IsLoopback(remote)
            && LocalPlay.IsLocal(services.GetRequiredService<ServerOptions>(), context);
        return isThisMachine ? Access.Errors : Access.Builds;
    }

    private void Change(Func<State, State> change)
    {
        lock (_gate)
        {
            _state = change(_state);
            _changed.SetResult();
            _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private async Task ServeAsync(HttpContext context)
    {
        // Other sites in the maker's browser must not read its source code. A program can send any origin, or none.
        var (request, response) = (context.Request, context.Response);
        var isOwn = request.Headers.Origin is [] || OriginPolicy.IsSameOrigin(request.Headers.Origin!, request.Host);
        if (!isOwn || context.RequestServices.GetRequiredService<OriginPolicy>().HostRefusal(context) is not null)
        {
            response.StatusCode = StatusCodes.Status403Forbidden;
            return;
        }

        if (context.WebSockets.IsWebSocketRequest)
        {
            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            var lifetime = context.RequestServices.GetRequiredService<IHostApplicationLifetime>();
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
            var access = AccessOf(context);
            Task[] both =
            [
                SendStatesAsync(socket, access, stop.Token),
                ReceiveRequestsAsync(socket, access, stop.Token),
            ];
            await Task.WhenAny(both);
            await stop.CancelAsync();
            await Task.WhenAll(both).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }

        await using var file = typeof(DevPages).Assembly.GetManifestResourceStream($"dev{request.Path}");
        response.StatusCode = file is null ? StatusCodes.Status404NotFound : StatusCodes.Status200OK;
        if (file is null)
            return;
        response.ContentType = $"text/{(request.Path == "/players.html" ? "html" : "javascript")}; charset=utf-8";
        (response.Headers.CacheControl, response.Headers.XFrameOptions) = ("no-store", "DENY");
        using var reader = new StreamReader(file);
        await response.WriteAsync(
            (await reader.ReadToEndAsync()).Replace(
                "$VERSION",
                $"{_state.Version} {_state.Rules}",
                StringComparison.Ordinal
            )
        );
    }

    private async Task SendStatesAsync(WebSocket socket, Access access, CancellationToken cancel)
    {
        while (true)
        {
            var changed = _changed.Task;
            var json = JsonSerializer.SerializeToUtf8Bytes(_state.For(access), JsonSerializerOptions.Web);
            await socket.SendAsync(json, WebSocketMessageType.Text, endOfMessage: true, cancel);
            await changed.WaitAsync(cancel);
        }
    }

    /// <summary>Ends when the page closes its socket, or sends anything but a request that it may make.</summary>
    private async Task ReceiveRequestsAsync(WebSocket socket, Access access, CancellationToken cancel)
    {
        var buffer = new byte[RequestBytesMax];
        while (true)
        {
            var received = await socket.ReceiveAsync(buffer.AsMemory(), cancel);
            var json = buffer.AsSpan(0, received.Count);
            var request = JsonSerializer.Deserialize<PageRequest>(json, JsonSerializerOptions.Web);
            if (request is null || access != Access.Requests)
                return;
            _requests.Writer.TryWrite(request);
        }
    }

    /// <summary>What a page may do. Each level includes the earlier ones.</summary>
    private enum Access
    {
        /// <summary>It follows the builds.</summary>
        Builds,

        /// <summary>It reads errors with their source lines.</summary>
        Errors,

        /// <summary>It resets the data, and asks for bots.</summary>
        Requests,
    }

    /// <param name="Version">Pages that have loaded with another one reload.</param>
    /// <param name="Rules">Counts the builds that have run.</param>
    /// <param name="Problem">Why the newest sources are not running.</param>
    /// <param name="Exception">The first exception in the running rules.</param>
    /// <param name="Notice">What is going on, or what has happened to the rows.</param>
    /// <param name="Bots">The number of bots.</param>
    private sealed record State(Guid Version, int Rules, Problem? Problem, Problem? Exception, string Notice, int Bots)
    {
        /// <summary>Whether the page that receives it may send requests.</summary>
        public bool HasKey { get; private init; }

        public State For(Access access) =>
            access == Access.Builds
                ? this with
                {
                    Problem = Withhold(Problem),
                    Exception = Withhold(Exception),
                }
                : this with
                {
                    HasKey = access == Access.Requests,
                };

        private static Problem? Withhold(Problem? problem) => problem is null ? null : problem with { Text = Withheld };
    }
}
