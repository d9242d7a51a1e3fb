using System.Diagnostics.CodeAnalysis;
using Egregore.Effects;

namespace Egregore;

/// <summary>What an <see cref="EffectAttribute">effect</see> may use. It is valid for one attempt.</summary>
public sealed class EffectContext
{
    private readonly EffectEnvironment _environment;
    private readonly int _responseBytesMax;
    private HttpClient? _http;

    internal EffectContext(EffectEnvironment environment, int responseBytesMax) =>
        (_environment, _responseBytesMax) = (environment, responseBytesMax);

    /// <summary>
    /// A client for other services. It sends an <c>Idempotency-Key</c> header with each POST and PATCH, and stops when
    /// the attempt is cancelled.
    /// </summary>
    /// <remarks>
    /// A status of 400 or more throws an <see cref="HttpRequestException"/>. Unless the effect catches it, 408, 409,
    /// 425, 429 and 5xx lead to another attempt, and any other status fails the effect at once. A request to a private
    /// or local address also fails the effect, unless its host and port are those of a URL in <see cref="Config"/>.
    /// In a room that a player hosts, any use of it fails the effect.
    /// </remarks>
    public HttpClient Http => LazyInitializer.EnsureInitialized(ref _http, CreateHttp);

    /// <summary>The game's settings and secrets, from the configuration section <c>Egregore:Config</c>.</summary>
    public GameConfig Config => _environment.Config;

    /// <summary>The services of the application that hosts the game.</summary>
    public IServiceProvider Services => _environment.Services;

    /// <summary>
    /// 32 hexadecimal digits that identify this effect. They are the same in every attempt, also after a restart, so a
    /// receiver can recognize a repeated request.
    /// </summary>
    public string IdempotencyKey { get; internal init; } = "";

    /// <summary>The number of this attempt, from 1. An attempt that a restart interrupted does not count.</summary>
    public int Attempt { get; internal init; }

    /// <summary>The name of the world, room or zone. The name of a private room is its secret code.</summary>
    public string Room { get; internal init; } = "";

    /// <summary>The sender of the reducer that started the effect.</summary>
    public PeerId Sender { get; internal init; }

    /// <summary>Writes to the server's log, with the room and the player in each line.</summary>
    public GameLog Log { get; internal init; } = GameLog.None;

    /// <summary>Is cancelled when the attempt has timed out or its world stops. Its result is then ignored.</summary>
    public CancellationToken Cancellation { get; internal init; }

    /// <summary>The delay that the last response asked for with <c>Retry-After</c>; 0 if there was none.</summary>
    internal long RetryAfterMs { get; set; }

    /// <summary>Fails the effect without further attempts. Write <c>throw ctx.Fail(…)</c>.</summary>
    /// <param name="reason">The error for <c>OnFailure</c> and the log. It is cut to 500 characters.</param>
    [SuppressMessage("Performance", "CA1822", Justification = "An instance method reads better at the call site.")]
    public Exception Fail(string reason) => new EffectFailedException(reason);

    private HttpClient CreateHttp() =>
        new(new EffectHttpHandler(this, _environment.CreateHandler()), disposeHandler: false)
        {
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = _responseBytesMax,
        };
}

/// <summary>
/// A game's settings and secrets: the configuration section <c>Egregore:Config</c>. Only effects can read them, because
/// a reducer must give the same result in a replay.
/// </summary>
public sealed class GameConfig
{
    /// <summary>The section's name within the server's configuration.</summary>
    internal const string SectionName = "Config";

    private readonly Func<string, string?> _find;

    internal GameConfig(Func<string, string?> find) => _find = find;

    /// <summary>The settings on a player's device, which has none.</summary>
    internal static GameConfig None { get; } = new(_ => null);

    /// <summary>Returns a value. If it is missing or empty, the effect fails without further attempts.</summary>
    /// <param name="key">Such as <c>Webhook</c>, or <c>Shop:Key</c> in a nested section. Case does not matter.</param>
    public string this[string key] =>
        Find(key)
        ?? throw new EffectFailedException(
            this == None
                ? $"the setting {key} needs a server, and a player hosts this room"
                : $"the setting {key} is missing: set Egregore:{SectionName}:{key} in appsettings.json, or the "
                    + $"environment variable Egregore__{SectionName}__"
                    + key.Replace(":", "__", StringComparison.Ordinal)
        );

    /// <summary>Returns a value, or null if it is missing or empty.</summary>
    public string? Find(string key) => _find(key) is { Length: > 0 } value ? value : null;
}

/// <summary>A failure that another attempt would not fix.</summary>
internal sealed class EffectFailedException(string reason) : Exception(reason);
