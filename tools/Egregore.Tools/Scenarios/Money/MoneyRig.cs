using System.Net;
using Egregore.Payments.Server;
using Egregore.Payments.Server.Trade;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.Testing;
using Microsoft.AspNetCore.Http;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using EventUtility = Stripe.EventUtility;

namespace Egregore.Tools.Scenarios.Money;

#pragma warning disable EGGAME203 // Only the fake accepts these keys.

internal enum ProviderFault
{
    None,
    Unreachable,
    RateLimited,

    /// <summary>Status 500, after the request has had its effect.</summary>
    FailsInside,

    /// <summary>The request has had its effect, but no response arrives.</summary>
    TimesOut,
}

/// <summary>A clock that moves only when it is told to.</summary>
internal sealed class ManualClock : TimeProvider
{
    public long NowMs { get; set; } = 1_800_000_000_000;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(NowMs);
}

/// <summary>
/// The production payment system with Stripe.net, SQLite in memory, and a real world. A step is the moment before or
/// after a commit, a request to the provider, or a call of the game. A dead server has no effect on any of the three.
/// </summary>
internal sealed class MoneyRig : IGameLink, IDisposable
{
    public const string WebhookSecret = "whsec_of_the_fake_provider";

    public static readonly PaymentOptions Defaults = new()
    {
        Provider = PaymentProvider.Stripe,
        PayoutMin = 1,
        HelperGrants = true, // Gives rings free credit to launder.
        Stripe = new()
        {
            SecretKey = "sk_test_of_the_fake",
            WebhookSecret = WebhookSecret,
            ReturnUrl = "https://game.invalid/account",
        },
    };

    private readonly string _source = $"Data Source=file:/{Guid.NewGuid()}?vfs=memdb;Pooling=false";
    private readonly SqliteConnection _disk;
    private readonly List<PaymentSystem> _nodes = [];

    public MoneyRig()
    {
        Stripe = new(Clock);
        _disk = Connect();
    }

    public PaymentOptions Options { get; set; } = Defaults;

    /// <summary>Opens a database to use instead of the in-memory one.</summary>
    public Func<TimeProvider, SqlDatabase>? OpenDatabase { get; init; }

    public ManualClock Clock { get; } = new();

    public FakeStripe Stripe { get; }

    public MemoryCatalog Assets { get; } = new();

    public TestWorld<Stall> World { get; set; } = new();

    public EcdsaP256 Key { get; } = EcdsaP256.Create();

    public Func<ProviderFault> NextFault { get; set; } = () => ProviderFault.None;

    /// <summary>Runs while a response from the provider or the game is in flight.</summary>
    public Func<Task> Meanwhile { get; set; } = () => Task.CompletedTask;

    /// <summary>Returns the header <c>Stripe-Signature</c> for a body and a time in seconds.</summary>
    public Func<string, long, string> Sign { get; init; } =
        (body, seconds) => $"t={seconds},v1={EventUtility.ComputeSignature(WebhookSecret, $"{seconds}", body)}";

    public int Steps { get; private set; }

    /// <summary>The step at which all nodes die; 0: none.</summary>
    public int KillAt { get; init; }

    public bool IsDead { get; private set; }

    public async Task<PaymentSystem> StartNodeAsync()
    {
        var database = OpenDatabase?.Invoke(Clock) ?? new(Connect, postgresLock: null, Clock, new InlineScheduler());
        var node = new PaymentSystem(
            Options,
            Stall.Products,
            new(database, new(new Line(this)), this, Assets, Key.PublicKey, new(Clock, NullLogger.Instance))
        );
        _nodes.Add(node);
        await node.OpenAsync();
        return node;
    }

    /// <summary>Discards the dead nodes, and recovers the world from its journal.</summary>
    public void Revive()
    {
        _nodes.ForEach(node => node.Dispose());
        _nodes.Clear();
        World.StopServer(kill: true);
        World.StartServer();
        IsDead = false;
    }

    public Task SendWebhookAsync(PaymentSystem node, string body) =>
        node.Deposits.ReceiveWebhookAsync(
            body,
            new HeaderDictionary { ["Stripe-Signature"] = Sign(body, Clock.NowMs / 1_000) }
        );

    public async Task CallAsync(ReducerCall call)
    {
        Survive();
        try
        {
            lock (World)
                World.Call(call);
        }
        finally
        {
            await Meanwhile();
            Survive();
        }
    }

    public IReadOnlyList<TRow> Rows<TRow>()
        where TRow : class, IFlatTable<TRow> => World.Rows<TRow>();

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        _disk.Dispose();
        Key.Dispose();
    }

    private bool Step() => !(IsDead |= ++Steps == KillAt);

    private void Survive()
    {
        if (!Step())
            throw new TimeoutException("The server is dead.");
    }

    private SqliteConnection Connect()
    {
        var connection = new SqliteConnection(_source);
        connection.Open();
        SQLitePCL.raw.sqlite3_commit_hook(connection.Handle, OnCommit, null);
        return connection;

        // Anything but 0 turns the commit into a rollback.
        int OnCommit(object _)
        {
            var commits = Step();
            Step();
            return commits ? 0 : 1;
        }
    }

    private sealed class Line(MoneyRig rig) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            rig.Survive();
            var (url, fault) = (request.RequestUri!, rig.NextFault());
            var form = request.Content is { } body
                ? await body.ReadAsStringAsync(cancellationToken)
                : url.Query.TrimStart('?');
            var key = request.Headers.TryGetValues("Idempotency-Key", out var keys) ? keys.Single() : null;
            var (status, json) = fault switch
            {
                ProviderFault.Unreachable => throw new HttpRequestException("The connection was refused."),
                ProviderFault.RateLimited => FakeStripe.Error(429, "invalid_request_error", "rate_limit"),
                _ => rig.Stripe.Handle(
                    new(request.Method.Method, url.AbsolutePath, form, key),
                    fault == ProviderFault.FailsInside
                ),
            };
            await rig.Meanwhile();
            rig.Survive();
            return fault == ProviderFault.TimesOut
                ? throw new TaskCanceledException("The request has timed out.")
                : new((HttpStatusCode)status) { Content = new StringContent(json) };
        }
    }

    private sealed class InlineScheduler : TaskScheduler
    {
        protected override void QueueTask(Task task) => TryExecuteTask(task);

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => TryExecuteTask(task);

        protected override IEnumerable<Task> GetScheduledTasks() => [];
    }
}
