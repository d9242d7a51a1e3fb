using System.Diagnostics;
using Egregore.Bench.Banking;

namespace Egregore.Tools.Bench.Load;

/// <summary>Pays coins from its own account into random ones, with a fixed number of calls in flight.</summary>
/// <param name="socket">Its connection.</param>
/// <param name="ticket">Its login.</param>
/// <param name="account">Its account, whose balance therefore counts its stored calls.</param>
/// <param name="latencies">Gets the time from each call until its answer.</param>
internal sealed class Teller(LightSocket socket, string ticket, int account, Durations latencies)
    : LightSession(socket, ticket)
{
    public const int CallsInFlight = 40;

    private readonly Random _random = new(account);
    private readonly Queue<long> _sentAt = new();

    public int Account => account;

    protected override void Play(long nowMs)
    {
        while (_sentAt.Count < CallsInFlight)
            Pay();
    }

    protected override void OnAnswer(long nowMs)
    {
        ServedMs = nowMs;
        latencies.Add(Stopwatch.GetElapsedTime(_sentAt.Dequeue()).TotalMilliseconds);
        Pay();
    }

    private void Pay()
    {
        _sentAt.Enqueue(Stopwatch.GetTimestamp());
        Call(Bank.Calls.Transfer(account, _random.Next(Bank.Tellers, Bank.AccountCount), coins: 1));
    }
}
