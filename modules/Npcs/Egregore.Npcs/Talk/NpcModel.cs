using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace Egregore.Npcs;

/// <summary>A server's language model, and the budget that all its worlds share. Thread-safe.</summary>
[ServerOnly]
internal sealed class NpcModel(IChatClient? client, NpcModelOptions options)
{
    private const int HourMs = 3_600_000;

    // The maximum number of requests that wait for the model at once.
    private const int RunningMax = 8;

    private static readonly ConditionalWeakTable<IServiceProvider, NpcModel> ByServer = [];

    private readonly Lock _lock = new();

    // Each entry has cost a request, so RequestsPerHourMax bounds their number.
    private readonly Dictionary<PeerId, int> _requestsByPlayer = [];
    private long _hourEndsMs;
    private int _requests;
    private int _running;
    private long _answered;
    private long _unusable;
    private long _failed;
    private long _overBudget;

    public bool IsPresent => client is not null;

    public static NpcModel Of(IServiceProvider services) =>
        ByServer.GetValue(services, static services =>
            new(
                services.GetService(typeof(IChatClient)) as IChatClient,
                services.GetService(typeof(NpcModelOptions)) as NpcModelOptions ?? new()
            )
        );

    /// <summary>The model's choice and its line; null if it may not be asked, or its answer is unusable.</summary>
    public async Task<(int Choice, string Text)?> QueryAsync(EffectContext ctx, ModelPrompt prompt, long nowMs)
    {
        if (client is null || !TryBegin(ctx.Sender, nowMs))
            return null;
        try
        {
            var limits = new ChatOptions { MaxOutputTokens = options.OutputTokensMax };
            var response = await client
                .GetResponseAsync(prompt.Messages, limits, ctx.Cancellation)
                .ConfigureAwait(false);
            var answer = prompt.Read(response.Text);
            Interlocked.Increment(ref answer is null ? ref _unusable : ref _answered);
            if (answer is null)
                ctx.Log.Warning("the language model's answer is not in the requested form, or its text was refused");
            return answer;
        }
        catch
        {
            Interlocked.Increment(ref _failed);
            throw;
        }
        finally
        {
            // A client that ignores the cancellation keeps its slot, so such requests cannot pile up.
            lock (_lock)
                _running--;
        }
    }

    public object Report() =>
        new
        {
            Running = _running,
            Answered = _answered,
            Unusable = _unusable,
            Failed = _failed,
            OverBudget = _overBudget,
        };

    private bool TryBegin(PeerId player, long nowMs)
    {
        lock (_lock)
        {
            if (nowMs >= _hourEndsMs)
            {
                (_hourEndsMs, _requests) = (nowMs + HourMs, 0);
                _requestsByPlayer.Clear();
            }
            var own = _requestsByPlayer.GetValueOrDefault(player);
            if (
                _running >= RunningMax
                || _requests >= options.RequestsPerHourMax
                || own >= options.PlayerRequestsPerHourMax
            )
            {
                _overBudget++;
                return false;
            }
            (_running, _requests, _requestsByPlayer[player]) = (_running + 1, _requests + 1, own + 1);
            return true;
        }
    }
}
