using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;
using Egregore.World.Rollback;

namespace Egregore.Client.Core;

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
    // While rollbacks are deeper than this on average, input delay absorbs the excess, up to its limit.
    private const int DepthMsMax = 100;
    private const int InputDelayMsMax = 70;
    private const double DelaySlewRate = 0.02;
    private const int AveragedRollbacks = 8;

    // After this long without a rollback, earlier ones no longer call for input delay.
    private const int QuietMs = 3_000;

    // A keyframe repairs a desync. With this many in a minute, the device does not compute what the server does.
    private const int DesyncsMax = 5;
    private const int DesyncWindowMs = 60_000;

    private readonly ClientContext _context;
    private readonly ServerSession _server;
    private readonly Prediction _prediction;
    private readonly NeighbourTable _neighbours;
    private readonly InputExchanges? _exchanges;
    private readonly GameEvents _events;
    private readonly Func<PeerId, bool> _isAhead;
    private readonly SimulationTime _time;
    private readonly byte[] _payload;
    private readonly Queue<long> _desyncTimesMs = new();
    private double _depthMs;
    private long _rolledBackMs;
    private bool _hasConfirmedInFrame;
    private ReplicaState _reportedState;

    internal RollbackClient(
        ClientContext context,
        ServerSession server,
        Prediction prediction,
        NeighbourTable neighbours,
        InputExchanges? exchanges,
        GameEvents events
    )
    {
        _context = context;
        _server = server;
        _prediction = prediction;
        _neighbours = neighbours;
        _exchanges = exchanges;
        _events = events;
        _time = new SimulationTime(context.Cache.Db.Meter);
        _payload = new byte[InputDigest.SizeMax + InputRuns.SizeMax(_context.Motion.InputSizeBytes)];
        _isAhead = player => _exchanges?.Find(player) is { State: ExchangeState.Ahead };
        Replica = _context.Cache.BeginRollback();
        Replica.Stepped = OnStepped;
        Check = new HostCheck(context, server, Replica, warning => Warned?.Invoke(warning));
        Replica.RanInput = Check.OnInput;
        Replica.Compared = OnCompared;
    }

    /// <summary>Gets what looks like cheating by the host; each kind at most once in ten seconds.</summary>
    public Action<HostWarning>? Warned { get; set; }

    /// <summary>The simulation.</summary>
    public Replica Replica { get; }

    /// <summary>How much later than necessary the player sees its own inputs, in milliseconds.</summary>
    public double InputDelayMs { get; private set; }

    /// <summary>How often the prediction was wrong.</summary>
    public long Rollbacks { get; private set; }

    /// <summary>How many ticks those rollbacks have repeated.</summary>
    public long RepeatedTicks { get; private set; }

    internal HostCheck Check { get; }

    internal MotionTrack? OwnTrack => _prediction.Track;

    /// <summary>Whether the server needs a new digest.</summary>
    internal bool HasNews => _exchanges is { HasNews: true } || Replica.State != _reportedState;

    private double TickMs => 1_000.0 / _context.Motion.TickRateHz;

    /// <summary>The server time to draw, minus the platform's: between the two newest ticks.</summary>
    internal double DrawnOffsetMs(double nowMs) =>
        Math.Min(_prediction.Lead.OffsetMs - InputDelayMs - TickMs, (Replica.Tick * TickMs) - nowMs);

    /// <summary>Simulates up to the present. Call it once per frame, after the player's inputs were sampled.</summary>
    internal void Advance(double nowMs, double passedMs)
    {
        _hasConfirmedInFrame = false;
        var stepMs = DelaySlewRate * passedMs;
        if (_context.NowMs - _rolledBackMs > QuietMs)
            _depthMs = 0;
        var delayMs = Math.Clamp(ShallowestRollbackMs() - DepthMsMax, 0, InputDelayMsMax);
        InputDelayMs += Math.Clamp(delayMs - InputDelayMs, -stepMs, stepMs);
        Run(
            Math.Min(_prediction.Tick, _context.Clock.TickAt((long)(nowMs + _prediction.Lead.OffsetMs - InputDelayMs)))
        );
    }

    /// <summary>The server sends rows and snapshots from now on.</summary>
    internal void Stop()
    {
        // This raises the events that the server will not send, so it may take the time of a whole burst.
        _time.Refill();
        Run(Replica.ConfirmedTick);
        Replica.Stop(_events);
        _context.Cache.EndRollback();
        foreach (var neighbour in _neighbours.All)
            neighbour.Track.Rewind(Replica.ConfirmedTick);
        InputDelayMs = _depthMs = 0;
    }

    /// <summary>For benchmarks: rolls back the newest ticks and repeats them, as a late input would.</summary>
    public void Resimulate(int ticks)
    {
        _time.Refill();
        Replica.Invalidate(Replica.Tick + 1 - ticks);
        Run(Replica.Tick);
    }

    /// <summary>For a rehearsal: makes up a keyframe from what a thin client has handed over.</summary>
    public byte[] Improvise()
    {
        List<(PeerId, byte[], bool)> players = [(_context.Self, _prediction.Now, false)];
        foreach (var neighbour in _neighbours.All)
            players.Add((neighbour.Peer, neighbour.ServerState, neighbour.IsBot));
        return Replica.Improvise(_prediction.Tick, players);
    }

    /// <summary>Puts the digest in front of the player's inputs. The result is valid until the next call.</summary>
    internal ReadOnlySpan<byte> WithDigest(ReadOnlySpan<byte> inputs)
    {
        AddInputs();
        _exchanges?.HasNews = false;
        _reportedState = Replica.State;
        var length = Replica.WriteDigest(_payload, _isAhead);
        inputs.CopyTo(_payload.AsSpan(length));
        return _payload.AsSpan(0, length + inputs.Length);
    }

    /// <summary>Returns false if it is malformed.</summary>
    internal bool ReceiveKeyframe(ReadOnlySpan<byte> payload)
    {
        var isLoaded = Replica.Load(payload);
        _context.Cache.RaiseChanges();
        return isLoaded;
    }

    /// <summary>Returns false if it is malformed.</summary>
    internal bool ReceiveConfirmation(ReadOnlySpan<byte> payload, InputSender inputs)
    {
        if (!MemoryMarshal.TryRead(payload, out SnapshotHeader header))
            return false;
        var (from, tick) = (Replica.ConfirmedTick, MotionClock.Expand(header.Number, Replica.ConfirmedTick));
        if (Replica.Tick == 0 || tick < from)
            return true;
        inputs.OnReport(tick, header);
        if (!Replica.Confirm(tick, payload[SnapshotHeader.SizeBytes..]))
            return true;
        foreach (var neighbour in _neighbours.All)
        {
            neighbour.ServerTick = tick;
            if (neighbour.IsInSight)
                _exchanges?.Find(neighbour.Peer)?.OnConfirmed(neighbour, Replica, from);
        }

        // Confirmations pile up during a long frame, and a rollback for each would make the next frame longer still. So
        // those that only correct inputs share the frame's rollback.
        var onlyCorrectsInputs = tick <= Replica.Tick && Replica.EntryTick <= from;
        if (!_hasConfirmedInFrame || !onlyCorrectsInputs || Replica.State != ReplicaState.Synchronized)
            Run(tick);
        _hasConfirmedInFrame = true;
        return true;
    }

    /// <summary>
    /// The average depth, or that of the fastest link if it is less. So a player without links cannot slow down linked
    /// ones by changing its input more often than they do.
    /// </summary>
    private double ShallowestRollbackMs()
    {
        var depthMs = _depthMs;
        for (var i = 0; i < _neighbours.All.Count; i++)
        {
            if (_exchanges?.Find(_neighbours.All[i].Peer) is { Stream.NewestTick: > 0 } link)
                depthMs = Math.Min(depthMs, link.ArrivalMs + (_server.RttMs / 2.0) + TickMs);
        }

        return depthMs;
    }

    /// <summary>Repeats the mispredicted ticks, and then runs up to a tick, as far as there is time.</summary>
    private void Run(long tick)
    {
        AddInputs();
        if (Replica.Tick == 0 || !_time.TryBegin())
            return;
        if (Replica.StaleTicks is > 0 and var ticks)
        {
            // A press between two frames repeats the newest tick, which says nothing about the network.
            if (ticks > 1 || _prediction.ChangedTick != Replica.Tick)
                CountRollback(ticks);
            Replica.Advance(Replica.Tick);
            RaiseChanges(ChangeKind.Corrected);
        }

        // Rows are drawn between the two newest ticks, so a long frame must report both.
        tick = Math.Min(tick, Replica.HorizonTick);
        var first = Replica.Tick;
        while (Replica.Tick < tick - 1 && _time.Charge())
            Replica.Advance(Replica.Tick + 1);
        if (Replica.Tick > first)
            RaiseChanges(ChangeKind.Early);
        Replica.Advance(_time.Charge() ? tick : Replica.Tick);
        RaiseChanges(ChangeKind.Early);
        _time.Charge();
        Replica.RaiseEvents(_events);
    }

    private void RaiseChanges(ChangeKind kind) =>
        _context.Cache.RaiseChanges(new(kind, _context.Clock.TimeOf(Replica.Tick)));

    private void CountRollback(int ticks)
    {
        // A peer must not impose more delay than the server's copies would.
        var depthMs = Math.Min((ticks * TickMs) + InputDelayMs, _server.RttMs + (2 * TickMs));
        _depthMs += (depthMs - _depthMs) / AveragedRollbacks;
        (Rollbacks, RepeatedTicks, _rolledBackMs) = (Rollbacks + 1, RepeatedTicks + ticks, _context.NowMs);
    }

    private void AddInputs()
    {
        foreach (var seat in Replica.Seats)
        {
            // The input of the newest tick can still change.
            var ownTick = Math.Max(((Prediction)seat).FinalTick, seat.Tick - 1);
            while (Replica.NextInputTick(seat.Id) is { } tick && tick <= ownTick)
                Replica.AddInput(seat.Id, seat.InputAt(tick));
        }

        for (var i = 0; i < _neighbours.All.Count; i++)
        {
            var peer = _neighbours.All[i].Peer;
            if (_exchanges?.Find(peer)?.Stream is not { } stream)
            {
                Replica.DiscardInputs(peer);
                continue;
            }

            while (Replica.NextInputTick(peer) is { } tick && tick <= stream.NewestTick)
                Replica.AddInput(peer, stream.At(tick));
        }
    }

    /// <summary>A checksum covers only confirmed ticks, so no delay, loss or peer can make it differ.</summary>
    private void OnCompared(bool isEqual)
    {
        Check.OnChecksum(isEqual);
        if (isEqual)
            return;
        _desyncTimesMs.Enqueue(_context.NowMs);
        if (_desyncTimesMs.Count < DesyncsMax)
            return;
        if (_context.NowMs - _desyncTimesMs.Dequeue() <= DesyncWindowMs)
        {
            _context.Budget.Restrict(
                PredictionLevel.Own,
                $"its simulation has differed from the server's {DesyncsMax} times within a minute."
            );
        }
    }

    private void OnStepped(PeerId player, byte[] state, bool isTeleport)
    {
        var track = _neighbours.Find(player)?.Track;
        foreach (var seat in Replica.Seats)
        {
            if (seat.Id != player)
                continue;
            state.CopyTo(seat.NextState(), 0);
            track = ((Prediction)seat).Track ??= new MotionTrack(_context, player);
        }

        track?.SetBase(Replica.Tick, state, isTeleport);
    }
}
