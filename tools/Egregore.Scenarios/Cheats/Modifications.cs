using Egregore.Immunity;
using Egregore.Peer;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios.Cheats;

/// <summary>Runs the client's clock ahead of the server's while the player moves.</summary>
/// <param name="player">The cheater.</param>
/// <param name="leadMsMax">How far at most.</param>
/// <param name="msPerFrame">How fast it gets there.</param>
internal sealed class FastClock(Contestant player, int leadMsMax, int msPerFrame) : Modification
{
    private int _leadMs;

    public override void BeforeFrame()
    {
        var isMoving = player.Core.Player.InputAt(player.Core.Player.Tick).ContainsAnyExcept((byte)0);
        _leadMs = Math.Min(leadMsMax, _leadMs + (isMoving ? msPerFrame : 0));
        player.Core.Mesh.TimeOffsetMs = _leadMs;
    }
}

/// <summary>Sends an input of tick 0 before each message of inputs, as if its count began anew.</summary>
internal sealed class RestartedCount(Contestant player) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, bool isForPeer)
    {
        if (envelope.Header.Kind == Kind.Inputs)
            player.SendToServer(Kind.Inputs, 0, envelope.Payload);
        return true;
    }
}

/// <summary>Sends each message of inputs twice.</summary>
internal sealed class RepeatedInputs(Contestant player) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, bool isForPeer)
    {
        if (envelope.Header.Kind == Kind.Inputs)
            player.SendToServer(Kind.Inputs, envelope.Header.Sequence, envelope.Payload);
        return true;
    }
}

/// <summary>Replaces every second tick's input with a state that is three steps further.</summary>
internal sealed class SkippedTicks(Contestant player) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, bool isForPeer)
    {
        if (envelope.Header.Kind != Kind.Inputs || envelope.Header.Sequence % 2 == 0)
            return true;
        var (own, state) = (player.Core.Player, player.Core.Player.Now.ToArray());
        for (var step = 0; step < 3; step++)
            player.Step(state, own.InputAt(own.Tick), own.Tick);
        player.SendToServer(Kind.Motion, own.Tick, state);
        return false;
    }
}

/// <summary>Drops the server's corrections, and with them stuns and pushes.</summary>
internal sealed class IgnoredCorrections : Modification
{
    public override bool MayReceive(PeerId from, in EnvelopeView envelope) =>
        !from.IsNone || envelope.Header.Kind != Kind.Motion;
}

/// <summary>Sends nothing to other players.</summary>
internal sealed class Isolation : Modification
{
    public override bool MaySend(in EnvelopeView envelope, bool isForPeer) => !isForPeer;
}

/// <summary>
/// Shows one state 700 ms early, and is honest afterwards. Viewers who take the fastest message for the sender's clock
/// go on to extrapolate that far.
/// </summary>
internal sealed class SkewedStream : Modification
{
    public SkewedStream(Contestant player)
    {
        var (own, state) = (player.Core.Player, player.Core.Player.Now.ToArray());
        var tick = own.Tick;
        while (tick < own.Tick + player.Clock.TickAt(700))
            player.Step(state, own.InputAt(own.Tick), ++tick);
        foreach (var neighbour in player.Core.Neighbours)
            player.SendToPeer(neighbour.Peer, Kind.Motion, tick, state);
    }
}

/// <summary>Does something at an interval.</summary>
internal sealed class Periodic(Contestant player, int intervalMs, Action action) : Modification
{
    private long _doneMs = player.World.NowMs;

    public override void BeforeFrame()
    {
        if (player.World.NowMs - _doneMs < intervalMs)
            return;
        _doneMs = player.World.NowMs;
        action();
    }
}

/// <summary>Starts a new session as soon as it is stunned.</summary>
internal sealed class ReloadWhenStunned(Contestant player, bool keepsSeat) : Modification
{
    private bool _hasReloaded;

    public override void BeforeFrame()
    {
        if (_hasReloaded || player.Test.Corrections == 0)
            return;
        _hasReloaded = true;
        player.Rejoin(player.Test.Client.Key, keepsSeat);
    }
}

/// <summary>Shoots at a rival in cover, and claims to have drawn it at the cover's edge.</summary>
/// <param name="player">The cheater.</param>
/// <param name="fromMs">How long the rival must have been in cover on its screen.</param>
/// <param name="toMs">How long it may have been.</param>
internal sealed class ForgedSight(Contestant player, int fromMs, int toMs) : Modification
{
    private long _exposedMs;

    public override void AfterFrame()
    {
        var nowMs = player.World.NowMs;
        if (
            player is not { Contest: ShooterContest, IsPlaying: true }
            || player.Test.Draws(player.Rival!.Test) is not { } drawn
        )
        {
            return;
        }
        if (drawn.RawY <= ShooterGame.CoverY)
        {
            _exposedMs = nowMs;
        }
        else if (nowMs - _exposedMs >= fromMs && nowMs - _exposedMs <= toMs)
        {
            player.Core.FindNeighbour(player.Rival.Test.Id)!.Drawn = (
                new ShownPosition(drawn.RawX, ShooterGame.CoverY, 0),
                nowMs
            );
            ShooterContest.TryShoot(player, drawn with { Y = ShooterGame.CoverY / 256.0 });
        }
    }
}

/// <summary>Further keys of the cheater. They stand still, say nothing on the mesh, and lie to the server.</summary>
internal sealed class Accomplices : Modification
{
    private const int LieMs = 1_000;
    private const int TrustedMinutes = 95;

    private readonly Contestant _cheater;
    private readonly Action<TestPlayer> _lie;
    private readonly TestPlayer[] _players;
    private long _liedMs;

    public Accomplices(Contestant cheater, int count, Action<TestPlayer> lie)
    {
        (_cheater, _lie) = (cheater, lie);
        _players = [.. Enumerable.Range(0, count).Select(_ => Join(cheater.World))];
    }

    public override void AfterFrame()
    {
        if (_cheater.World.NowMs - _liedMs < LieMs)
            return;
        _liedMs = _cheater.World.NowMs;
        foreach (var player in _players.Where(player => player.IsConnected))
        {
            _lie(player);
            player.Client.Flush();
        }
    }

    /// <summary>Says that the mesh has just shown a player in a state, on time.</summary>
    public static void SendReceipt(TestPlayer accomplice, PeerId player, long tick, ReadOnlySpan<byte> state)
    {
        var at = accomplice.ClientCore.Rules.Position(state);
        var handle = accomplice.ClientCore.FindNeighbour(player)?.Handle ?? 0;
        var receipt = new MotionReceipt(
            handle,
            0,
            (ushort)(at.RawX >> 4),
            (ushort)(at.RawY >> 4),
            (ushort)(at.RawZ >> 4),
            0,
            InputRuns.SaltedHash(state, 0)
        );
        Send(accomplice, Kind.Receipts, new Receipts { Tick = (uint)tick, Items = [receipt] }.ToArray());
    }

    /// <summary>Votes against a player, reports it, and says that it is silent and a decoy.</summary>
    public static void Frame(TestPlayer accomplice, PeerId victim)
    {
        var handle = accomplice.ClientCore.FindNeighbour(victim)?.Handle ?? 0;
        Send(accomplice, Kind.Vote, new Vote { Peer = victim, Offence = (byte)Offence.Movement }.ToArray());
        Send(
            accomplice,
            Kind.Vote,
            new Vote
            {
                Peer = victim,
                Offence = (byte)Offence.Reported,
                Reason = "cheats",
            }.ToArray()
        );
        Send(accomplice, Kind.MissingPlayers, new MissingPlayers { Handles = [handle] }.ToArray());
        SendReceipt(
            accomplice,
            victim,
            accomplice.ClientCore.Player.Tick,
            new byte[accomplice.ClientCore.Rules.StateSizeBytes]
        );
    }

    private static void Send(TestPlayer accomplice, Kind kind, byte[] payload) =>
        accomplice.Client.Batch(Envelopes.Write(kind, 0, payload));

    /// <summary>A key with a good reputation, which sends only what keeps it connected.</summary>
    public static TestPlayer Join(TestWorld world)
    {
        var player = world.Add("accomplice", "", null, world.Random.NextKey());
        for (var minute = TrustedMinutes; minute > 0; minute--)
            world.Server!.Services.Conduct.Saw(player.Id, world.NowMs - (minute * 60_000L));
        player.FrameMs = 250;
        player.Client.Filter = (_, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (!envelope.HasTarget && envelope.Header.Kind is Kind.Hello or Kind.Ping or Kind.Subscribe)
                send(message);
        };
        return player;
    }
}

/// <summary>In Skirmish, comes back under a new key as soon as it is dead.</summary>
internal sealed class NewKeyWhenDead(Contestant player) : Modification
{
    public override void BeforeFrame()
    {
        if (
            player is { Contest: SkirmishDuel, IsPlaying: true }
            && player
                .Rows.Table<Skirmish.Fighter, int>()
                .Rows.Any(one => one.Player == player.Test.Id && one.Health == 0)
        )
        {
            player.Rejoin(player.World.Random.NextKey());
        }
    }
}
