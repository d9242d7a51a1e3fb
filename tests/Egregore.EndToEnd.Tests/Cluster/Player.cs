using System.Diagnostics;
using Egregore.Client;

namespace Egregore.Cluster.Tests;

/// <summary>Calls a reducer continuously, one call at a time, and records which calls were acknowledged.</summary>
internal sealed class Player(GameClient client, int number, int pauseMs)
{
    private readonly Random _tokens = new(number);
    private Task _call = Task.CompletedTask;
    private long _acknowledgedAt = Stopwatch.GetTimestamp();
    private long _calledAt;
    private bool _hasStopped;
    private long _redirectedAt;
    private bool _movesRight;

    public GameClient Client => client;

    /// <summary>The acknowledged calls, as the world should have counted them.</summary>
    public Tally.Mark Acknowledged { get; private set; } = new(number, 0, 0);

    /// <summary>The id of the first session, which should never change.</summary>
    public ulong Session { get; } = client.ClientCore.Session;

    /// <summary>The longest wait for a response or a reconnection since <see cref="Forget"/>.</summary>
    public TimeSpan Gap { get; private set; }

    /// <inheritdoc/>
    public override string ToString() =>
        $"{number} of '{client.Room}' ({client.ClientCore.ConnectionState}, {client.ClientCore.ServerRefusal?.Text})";

    /// <summary>How long the player had no session after each border crossing, in milliseconds.</summary>
    public List<double> Crossings { get; } = [];

    public void Forget() => Gap = TimeSpan.Zero;

    /// <summary>Stops calling. The task completes when the last response arrives.</summary>
    public Task StopAsync()
    {
        _hasStopped = true;
        return _call;
    }

    public void Step()
    {
        client.Update();
        if (client.Room.Length == 0)
            Walk();
        if (!_call.IsCompleted)
        {
            Gap = TimeSpan.FromTicks(Math.Max(Gap.Ticks, Stopwatch.GetElapsedTime(_calledAt).Ticks));
            return;
        }

        Assert.Null(_call.Exception);
        // Without a session, call immediately, so that the pause does not hide part of the outage.
        if (_hasStopped || (client.IsLive && Stopwatch.GetElapsedTime(_acknowledgedAt).TotalMilliseconds < pauseMs))
            return;
        _calledAt = Stopwatch.GetTimestamp();
        _call = CallAsync(_tokens.NextInt64());
    }

    /// <summary>Walks back and forth across the zone border in the main world.</summary>
    private void Walk()
    {
        var offset = client.Players[0].X - Tally.Border;
        if (Math.Abs(offset) > 60)
            _movesRight = offset < 0;
        client.Move(new TopDownInput(_movesRight ? sbyte.MaxValue : sbyte.MinValue, 0));
        if (!client.IsLive && _redirectedAt == 0)
        {
            _redirectedAt = Stopwatch.GetTimestamp();
        }
        else if (client.IsLive && _redirectedAt != 0)
        {
            Crossings.Add(Stopwatch.GetElapsedTime(_redirectedAt).TotalMilliseconds);
            _redirectedAt = 0;
        }
    }

    private async Task CallAsync(long token)
    {
        await client.CallAsync(Tally.Calls.Count(number, token));
        Acknowledged = new(number, Acknowledged.Calls + 1, Acknowledged.Tokens ^ token);
        _acknowledgedAt = Stopwatch.GetTimestamp();
    }
}
