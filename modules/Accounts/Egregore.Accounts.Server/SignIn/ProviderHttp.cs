namespace Egregore.Accounts.Server.SignIn;

/// <summary>The connections to identity providers, bounded in time and size.</summary>
internal sealed partial class ProviderHttp(ILogger<ProviderHttp> log) : IDisposable
{
    private const int TimeoutSeconds = 5;

    public HttpClient Client { get; } =
        new(new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.FromMinutes(5), MaxConnectionsPerServer = 32 })
        {
            Timeout = TimeSpan.FromSeconds(TimeoutSeconds),
            MaxResponseContentBufferSize = 1 << 20,
        };

    public static Uri DiscoveryOf(string authority) =>
        new(authority.TrimEnd('/') + "/.well-known/openid-configuration");

    /// <summary>Whether an exception, or one of its causes, means that a provider did not respond.</summary>
    public static bool IsOutage(Exception? exception) =>
        exception is HttpRequestException or IOException or OperationCanceledException
        || (exception?.InnerException is { } cause && IsOutage(cause));

    /// <exception cref="AccountRefusal">
    /// The provider is unreachable, or its response is invalid. The log has the details.
    /// </exception>
    public async Task CallAsync(string title, Func<Task> call)
    {
        try
        {
            await call().WaitAsync(Client.Timeout);
        }
        catch (Exception e) when (IsOutage(e) || e is InvalidOperationException or TimeoutException)
        {
            LogFailure(title, e);
            throw AccountRefusal.Unavailable(title);
        }
    }

    public void LogFailure(string title, Exception exception) =>
        LogFailed(log, title, Proof.Clean(exception.GetBaseException().Message, 300));

    public void Dispose() => Client.Dispose();

    [LoggerMessage(Level = LogLevel.Warning, Message = "a sign-in failed: {Provider}: {Why}")]
    private static partial void LogFailed(ILogger log, string provider, string why);
}
