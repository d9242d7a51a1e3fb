using Egregore.Effects;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Effects;

/// <summary>
/// Runs the attempts of one world's effects. It follows the durable state of the <see cref="Outbox"/>, so an effect
/// never starts before its transaction is stored, and it reports each outcome until that report is stored.
/// </summary>
/// <remarks>For the world's loop only, unless a member says otherwise. It polls its attempts at each tick.</remarks>
internal sealed partial class EffectRunner
{
    // The number of attempts for an effect that specifies none.
    private const int AttemptsDefault = 12;
    private const int TimeoutSecondsDefault = 30;

    // The delay between attempts doubles, and is shortened by up to a quarter at random.
    private const int RetryMs = 1_000;
    private const int RetryMsMax = 600_000;

    // The maximum number of concurrent ctx.Compute tasks.
    private const int TasksRunningMax = 256;

    private const int ErrorLengthMax = 500;

    private readonly WorldSettings _settings;
    private readonly SessionTable _sessions;
    private readonly Transactor _transactor;
    private readonly EffectOptions _options;
    private readonly AuthorityServices _services;
    private readonly GameLogWriter _gameLog;
    private readonly ILogger _log;
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly Queue<Entry> _due = [];
    private readonly Queue<Entry> _dueTasks = [];
    private readonly List<Attempt> _attempts = [];
    private Entry? _lastRemoved;

    public EffectRunner(
        WorldSettings settings,
        Transactor transactor,
        SessionTable sessions,
        AuthorityServices services,
        GameLogWriter gameLog,
        ILogger log
    )
    {
        _settings = settings;
        _options = settings.Options.Effects;
        _transactor = transactor;
        _sessions = sessions;
        _services = services;
        _gameLog = gameLog;
        _log = log;
        foreach (var call in Outbox.Calls(_transactor.Db).Rows)
            OnCallChanged(null, call);
        _transactor.Replicator.CallChanged = OnCallChanged;
    }

    /// <summary>Whether an effect runs, or waits for its next attempt.</summary>
    public bool HasPending => _entries.Count > FailedCount;

    /// <summary>How many effects have failed, and wait for an operator to retry or discard them.</summary>
    public int FailedCount { get; private set; }

    /// <summary>Whether <see cref="Tick"/> has work.</summary>
    public bool IsBusy => _attempts.Count > 0 || _due.Count > 0 || _dueTasks.Count > 0;

    public void Tick(long nowMs)
    {
        Settle(nowMs);
        var tasks = 0;
        foreach (var attempt in _attempts)
            tasks += attempt.IsTask ? 1 : 0;
        StartDue(_due, _options.RunningMax - (_attempts.Count - tasks), nowMs);
        StartDue(_dueTasks, TasksRunningMax - tasks, nowMs);
    }

    /// <summary>Reports the attempts that have ended, and forgets those whose report is durable.</summary>
    public void Settle(long nowMs)
    {
        _attempts.RemoveAll(static attempt => attempt.CancelIfObsolete());
        foreach (var attempt in _attempts)
        {
            attempt.Update ??= OutcomeOf(attempt, nowMs);
            if (attempt.Update is not { } update)
                continue;
            var entry = attempt.Entry;
            if (
                Report(entry, entry.Id!.Value, update, nowMs)
                is not { Code: RefusalCode.Rejected or RefusalCode.Internal } refused
            )
            {
                continue;
            }
            // As for a scheduled call, nothing is kept: the game can compute the result again.
            if (attempt.IsTask)
            {
                if (_gameLog.TryTakeLine())
                    LogTaskDropped(_log, entry.Effect.Effect, refused.Text);
                attempt.Update = new EffectUpdate { Step = (byte)EffectStep.Drop };
                continue;
            }
            // The effect's work must not be repeated or undone because the game cannot process its outcome.
            if ((EffectStep)update.Step is EffectStep.Succeed or EffectStep.Fail)
            {
                var (method, cause) =
                    update.Error.Length == 0 ? ("OnSuccess", "") : ("OnFailure", $", after: {update.Error}");
                attempt.Update = Fail(
                    attempt,
                    $"its {method} method failed ({refused.Text}){cause}",
                    null,
                    EffectStep.Keep
                );
            }
        }
    }

    /// <summary>Cancels all attempts. The next host of the world starts them again.</summary>
    public void Stop() => _attempts.ForEach(static attempt => attempt.Cancel());

    private void StartDue(Queue<Entry> due, int room, long nowMs)
    {
        while (room > 0 && due.TryDequeue(out var entry))
        {
            entry.IsQueued = false;
            if (entry is not { Id: not null, State: EffectState.Running } || _attempts.Exists(entry.IsCurrent))
                continue;
            _attempts.Add(Start(entry, nowMs));
            room--;
        }
    }

    private void OnCallChanged(ScheduledCall? before, ScheduledCall? after)
    {
        if ((after ?? before)!.Reducer != EffectCalls.Reducer)
            return;
        if (before is not null && EffectCalls.Read(before) is { } old && _entries.Remove(old.Key, out var removed))
        {
            FailedCount -= removed.State == EffectState.Failed ? 1 : 0;
            removed.Id = null;
            // Most changes are a deletion and an insertion of the same effect.
            _lastRemoved = removed;
        }

        if (after is not null && EffectCalls.Read(after) is { } effect)
        {
            var entry = _entries[effect.Key] =
                _lastRemoved?.Effect.Key == effect.Key ? _lastRemoved : new Entry(effect);
            (entry.Effect, entry.Id) = (effect, new ScheduledId(after.At, after.Id));
            FailedCount += entry.State == EffectState.Failed ? 1 : 0;
            if (entry.State == EffectState.Running && !entry.IsQueued)
            {
                entry.IsQueued = true;
                var isTask = EffectDefinition.Find(_settings.Definition, effect.Effect)?.OnTask is not null;
                (isTask ? _dueTasks : _due).Enqueue(entry);
            }
        }

        _transactor.Context.UncountedCalls = FailedCount;
    }

    private Attempt Start(Entry entry, long nowMs)
    {
        var (effect, sender) = (entry.Effect, entry.Sender);
        var name = _sessions.Find(sender)?.Name;
        var definition = EffectDefinition.Find(_settings.Definition, effect.Effect);
        var cancel = new CancellationTokenSource();
        var context = new EffectContext(_services.Game.Effects, _options.ResponseBytesMax)
        {
            IdempotencyKey = effect.Key,
            Attempt = effect.Attempts + 1,
            Room = _settings.Name,
            Sender = sender,
            Log = new GameLog((level, text) => _gameLog.Write(level, effect.Effect, sender, name, text)),
            Cancellation = cancel.Token,
        };
        var task = definition?.OnTask is not null
            ? definition.Run(context, EffectData.Read(_transactor.Db, effect.Key))
            : _services.Game.Effects.Start(async () =>
                await (definition ?? throw context.Fail("the game no longer has this effect")).Run(
                    context,
                    effect.Arguments
                )
            );
        var seconds = definition is { TimeoutSeconds: > 0 } ? definition.TimeoutSeconds : TimeoutSecondsDefault;
        return new Attempt(entry, definition, context, task, cancel, nowMs, seconds);
    }

    /// <summary>An attempt's outcome; null while it runs.</summary>
    private EffectUpdate? OutcomeOf(Attempt attempt, long nowMs)
    {
        if (!attempt.Task.IsCompleted && nowMs < attempt.StartedMs + (attempt.TimeoutSeconds * 1_000L))
            return null;
        if (attempt.Task.IsCompletedSuccessfully)
        {
            var result = attempt.Task.Result;
            if (!attempt.IsTask && result?.Length > Outbox.BytesMax)
                return Fail(attempt, $"its result takes {result.Length} bytes; the limit is {Outbox.BytesMax}", null);
            Count("succeeded");
            return new EffectUpdate { Step = (byte)EffectStep.Succeed, Result = result };
        }

        var exception = attempt.Task.Exception?.InnerException;
        var error = exception?.Message
            ?? (attempt.Task.IsCanceled ? "it was cancelled" : $"it took longer than {attempt.TimeoutSeconds} s");
        attempt.Cancel();
        var (effect, number) = (attempt.Entry.Effect, attempt.Context.Attempt);
        var attempts = attempt.Definition is { Attempts: > 0 and var own } ? own : AttemptsDefault;
        if (number >= attempts || (exception is not null && EffectHttpHandler.IsFinal(exception)))
            return Fail(attempt, error, exception is EffectFailedException ? null : exception);
        var delayMs = (int)Math.Min(RetryMsMax, (long)RetryMs << Math.Min(number - 1, 30));
        delayMs -= _services.Random.Next(delayMs / 4);
        delayMs = (int)Math.Clamp(attempt.Context.RetryAfterMs, delayMs, RetryMsMax);
        error = GameLogWriter.Clean(error, ErrorLengthMax);
        Count("retried");
        if (_gameLog.TryTakeLine())
            LogRetry(_log, effect.Effect, effect.Key, number, attempts, delayMs, error);
        return new EffectUpdate
        {
            Step = (byte)EffectStep.Retry,
            Delay = delayMs,
            Error = error,
        };
    }

    private EffectUpdate Fail(Attempt attempt, string error, Exception? exception, EffectStep? step = null)
    {
        var effect = attempt.Entry.Effect;
        step ??= attempt.Definition?.OnFailure is null && !attempt.IsTask ? EffectStep.Keep : EffectStep.Fail;
        error = GameLogWriter.Clean(error, ErrorLengthMax);
        var room = _settings.Kind == WorldKind.Main ? "" : $" --room {_settings.Name}";
        var next =
            step == EffectStep.Fail
                ? "The game's OnFailure method runs"
                : $"It is kept. To try again: egregore call retry_effects{room}";
        Count("failed");
        LogFailed(_log, effect.Effect, effect.Key, attempt.Context.Attempt, error, next, exception);
        return new EffectUpdate
        {
            Step = (byte)step,
            Delay = ScheduledCalls.HeldMs,
            Error = error,
        };
    }

    /// <summary>Null if a transaction that is not durable yet has changed the effect. It may still be undone.</summary>
    private CallOutcome? Report(Entry entry, ScheduledId id, EffectUpdate update, long nowMs) =>
        Outbox.Calls(_transactor.Db).Contains(id)
            ? _transactor.Run(Outbox.EndReducer, update with { Id = id.Number, At = id.AtMs }, entry.Sender, nowMs)
            : null;

    private static void Count(string outcome) =>
        ServerMeter.EffectAttempts.Add(1, new KeyValuePair<string, object?>("outcome", outcome));

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "effect {Effect} ({Key}): attempt {Attempt} of {Attempts} failed, and the next follows in "
            + "{DelayMs} ms: {Error}"
    )]
    private static partial void LogRetry(
        ILogger log,
        string effect,
        string key,
        int attempt,
        int attempts,
        int delayMs,
        string error
    );

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "effect {Effect} ({Key}) failed on its last attempt, number {Attempt}: {Error}. {Next}"
    )]
    private static partial void LogFailed(
        ILogger log,
        string effect,
        string key,
        int attempt,
        string error,
        string next,
        Exception? exception
    );

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Reducer} did not accept the result of its task: {Error}")]
    private static partial void LogTaskDropped(ILogger log, string reducer, string error);

    /// <summary>An effect as the journal has it.</summary>
    private sealed class Entry(PendingEffect effect)
    {
        public PendingEffect Effect { get; set; } = effect;

        /// <summary>Its scheduled call; null once it has ended, or has moved to another zone.</summary>
        public ScheduledId? Id { get; set; }

        public bool IsQueued { get; set; }

        public EffectState State => (EffectState)Effect.State;

        public PeerId Sender => new(Effect.SenderHigh, Effect.SenderLow);

        /// <summary>Whether an attempt is the one that the effect waits for.</summary>
        public bool IsCurrent(Attempt attempt) =>
            attempt.Entry == this
            && Id is not null
            && State == EffectState.Running
            && attempt.Context.Attempt == Effect.Attempts + 1;
    }

    private sealed record Attempt(
        Entry Entry,
        EffectDefinition? Definition,
        EffectContext Context,
        Task<byte[]?> Task,
        CancellationTokenSource Cancellation,
        long StartedMs,
        int TimeoutSeconds
    )
    {
        public bool IsTask => Definition?.OnTask is not null;

        /// <summary>Its outcome, once it has ended.</summary>
        public EffectUpdate? Update { get; set; }

        /// <summary>The game's callbacks run on the thread pool, never on the world's thread.</summary>
        public void Cancel() => _ = Cancellation.CancelAsync();

        public bool CancelIfObsolete()
        {
            if (Entry.IsCurrent(this))
                return false;
            Cancel();
            return true;
        }
    }
}
