using System.Runtime.InteropServices;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;
using Egregore.World.Rollback;

namespace Egregore.Peer;

/// <summary>
/// The client's side of a rollback room. It feeds a <see cref="Replica"/> with the player's inputs, those from direct
/// links and the server's confirmations, and decides which tick to show.
/// </summary>
/// <remarks>
/// Inputs are always sampled and sent by the player's <see cref="Lead"/>. Input delay only shows an earlier tick, which
/// needs fewer guesses. See docs/concepts/rollback.md.
/// </remarks>
public sealed class RollbackClient
{
    // While rollbacks are deeper than this on average, input delay takes the rest, up to its limit.
    private const int DepthMsMax = 100;
    private const int InputDelayMsMax = 70;
    private const double DelaySlewRate = 0.02;
    private const int AveragedRollbacks = 8;

    // After this long without a rollback, earlier ones no longer call for input delay.
    private const int QuietMs = 3_000;

    private readonly ClientCore _client;
    private readonly Func<PeerId, bool> _isOnTime;
    private readonly byte[] _payload;
    private double _depthMs;
    private long _rolledBackMs;

    internal RollbackClient(ClientCore client)
    {
        _client = client;
        _payload = new byte[InputDigest.SizeMax + InputRuns.SizeMax(client.Rules.InputSizeBytes)];
        _isOnTime = player => player == client.Self || client.Exchanges.Find(player) is { IsSpared: true };
        OwnTrack = new MotionTrack(client.Rules, client.Simulation, client.Self);
        Replica = client.Cache.BeginRollback();
        Replica.Stepped = OnStepped;
    }

    /// <summary>The simulation.</summary>
    public Replica Replica { get; }

    /// <summary>How much later than necessary the player sees its own inputs, in milliseconds.</summary>
    public double InputDelayMs { get; private set; }

    /// <summary>How often the prediction was wrong.</summary>
    public long Rollbacks { get; private set; }

    /// <summary>How many ticks those rollbacks have repeated.</summary>
    public long RepeatedTicks { get; private set; }

    internal MotionTrack OwnTrack { get; }

    private double TickMs => 1_000.0 / _client.Rules.TickRateHz;

    /// <summary>The server time to draw, minus the host's: between the two newest ticks.</summary>
    internal double DrawnOffsetMs(double nowMs) =>
        Math.Min(_client.Player.Lead.OffsetMs - InputDelayMs - TickMs, (Replica.Tick * TickMs) - nowMs);

    /// <summary>Simulates up to the present. Call it once per frame, after the player's inputs were sampled.</summary>
    internal void Advance(double nowMs, double passedMs)
    {
        var (player, stepMs) = (_client.Player, DelaySlewRate * passedMs);
        if (_client.NowMs - _rolledBackMs > QuietMs)
            _depthMs = 0;
        var delayMs = Math.Clamp(_depthMs - DepthMsMax, 0, InputDelayMsMax);
        InputDelayMs += Math.Clamp(delayMs - InputDelayMs, -stepMs, stepMs);
        Run(Math.Min(player.Tick, _client.Clock.TickAt((long)(nowMs + player.Lead.OffsetMs - InputDelayMs))));
    }

    /// <summary>For benchmarks: rolls back the newest ticks and repeats them, as a late input would.</summary>
    public void Resimulate(int ticks)
    {
        Replica.Invalidate(Replica.Tick + 1 - ticks);
        Run(Replica.Tick);
    }

    /// <summary>Puts the digest in front of the player's inputs. The result is valid until the next call.</summary>
    internal ReadOnlySpan<byte> WithDigest(ReadOnlySpan<byte> inputs)
    {
        AddInputs();
        var length = Replica.WriteDigest(_payload, _client.Player.Tick, _isOnTime);
        inputs.CopyTo(_payload.AsSpan(length));
        return _payload.AsSpan(0, length + inputs.Length);
    }

    /// <summary>Returns false if it is malformed.</summary>
    internal bool ReceiveKeyframe(ReadOnlySpan<byte> payload)
    {
        var isLoaded = Replica.Load(payload);
        _client.Cache.RaiseChanges();
        return isLoaded;
    }

    /// <summary>Returns false if it is malformed.</summary>
    internal bool ReceiveConfirmation(ReadOnlySpan<byte> payload)
    {
        if (!MemoryMarshal.TryRead(payload, out SnapshotHeader header))
            return false;
        var (from, tick) = (Replica.ConfirmedTick, MotionClock.Expand(header.Number, Replica.ConfirmedTick));
        if (Replica.Tick == 0 || tick < from)
            return true;
        _client.Inputs.OnReport(tick, header);
        if (!Replica.Confirm(tick, payload[SnapshotHeader.SizeBytes..]))
            return true;
        foreach (var neighbour in _client.Nearby.All)
        {
            neighbour.ServerTick = tick;
            _client.Exchanges.Find(neighbour.Peer)?.OnConfirmed(neighbour, Replica, from);
        }

        Run(tick);
        return true;
    }

    private void Run(long tick)
    {
        AddInputs();
        if (Replica.StaleTicks is > 0 and var ticks)
        {
            // No input is honestly later than the server's copy, so a peer cannot impose more delay than that.
            var depthMs = Math.Min((ticks * TickMs) + InputDelayMs, _client.TruthRttMs + (2 * TickMs));
            _depthMs += (depthMs - _depthMs) / AveragedRollbacks;
            (Rollbacks, RepeatedTicks, _rolledBackMs) = (Rollbacks + 1, RepeatedTicks + ticks, _client.NowMs);
            Replica.Advance(Replica.Tick);
            _client.Cache.RaiseChanges(-_client.Clock.TimeOf(Replica.Tick));
        }

        Replica.Advance(tick);
        _client.Cache.RaiseChanges(_client.Clock.TimeOf(Replica.Tick));
        Replica.RaiseEvents(_client.Events);
    }

    private void AddInputs()
    {
        while (Replica.NextInputTick(_client.Self) is { } tick && tick <= _client.Player.Tick)
            Replica.AddInput(_client.Self, _client.Player.InputAt(tick));
        for (var i = 0; i < _client.Nearby.All.Count; i++)
        {
            var peer = _client.Nearby.All[i].Peer;
            if (_client.Exchanges.Find(peer)?.Stream is not { } stream)
            {
                Replica.DiscardInputs(peer);
                continue;
            }

            while (Replica.NextInputTick(peer) is { } tick && tick <= stream.NewestTick)
                Replica.AddInput(peer, stream.At(tick));
        }
    }

    private void OnStepped(PeerId player, byte[] state, bool isTeleport)
    {
        if (player == _client.Self)
            _client.Player.SetState(state);
        var track = player == _client.Self ? OwnTrack : _client.Nearby.Find(player)?.Track;
        track?.SetBase(Replica.Tick, state, isTeleport);
    }
}
