using Egregore.Immunity;
using Egregore.Immunity.Detectors;
using Egregore.Voxels;
using Egregore.Wire;

namespace Egregore.Simulation.Immunity;

/// <summary>What one player knows of another one that it watches.</summary>
internal sealed class Viewer(VirtualPlayer? who, VirtualPlayer player, long nowMs)
{
    /// <summary>Who watches; null: truth.</summary>
    public VirtualPlayer? Who => who;

    public Watch Watch { get; } = new(MovementLimits.Default.TickRateHz, VirtualPlayer.ActionsPerSecond, nowMs);

    public ChainVerifier Sent { get; } = new(player.Peer, 64, MoveState.SizeBytes);

    /// <summary>The newest state that the rules allowed.</summary>
    public byte[]? Newest { get; set; }

    public uint NewestTick { get; set; }

    public long AskedMs { get; set; } = long.MinValue / 2;

    /// <summary>Another watcher was sent something else.</summary>
    public bool IsContradicted { get; set; }

    /// <summary>A player with two stories tells the second one to every other honest neighbour.</summary>
    public bool HearsOtherStory { get; init; }

    /// <summary>Drawn for one round.</summary>
    public bool IsJuror { get; init; }
}

/// <summary>A player's own machine: it walks, signs what it sends, and answers for it. Or it cheats.</summary>
internal sealed class VirtualPlayer
{
    /// <summary>What the game allows.</summary>
    public const int ActionsPerSecond = 10;

    private const int StatesPerCheckpoint = 40;

    private static readonly ArenaRules Rules = new();

    private readonly VirtualKey _key;
    private readonly SignedPast _past;
    private readonly SignedPast? _otherPast;
    private MoveState _body;
    private MoveState _otherBody;
    private ushort _yaw;

    public VirtualPlayer(int index, VirtualKey key, bool isColluder, Cheat cheat, ref SimulationRandom random)
    {
        (Index, _key, IsColluder, Cheat) = (index, key, isColluder, cheat);
        _past = new SignedPast(Peer, 1, Rules);
        if (cheat == Cheat.Equivocate)
            _otherPast = new SignedPast(Peer, 1, Rules);
        _body = _otherBody = MoveState.AtBlock((random.Next(64) * 8) + 4, 0, (random.Next(64) * 8) + 6);
        _yaw = (ushort)random.Next(65_536);
    }

    public int Index { get; }

    public PeerId Peer => _key.Peer;

    public VirtualKey Key => _key;

    public bool IsColluder { get; }

    /// <summary>Judges others where no server does.</summary>
    public ImmunityRun.JudgeMachine? Machine { get; set; }

    public Cheat Cheat { get; }

    /// <summary>Honest machines that have removed it.</summary>
    public int Removals { get; set; }

    public bool IsCheating { get; set; }

    public bool IsGone { get; set; }

    /// <summary>When the first thing was sent that is forbidden; -1: not yet.</summary>
    public long OffendedUs { get; set; } = -1;

    public long CaughtUs { get; set; } = -1;

    public bool IsHonest => !IsColluder && Cheat == Cheat.None;

    /// <summary>What watchers who contradict each other have shown to truth.</summary>
    public List<ChainCheckpoint> Signed { get; } = [];

    public bool IsAccused { get; set; }

    public bool IsPenalised { get; set; }

    public bool IsTried { get; set; }

    public bool IsRemoved { get; set; }

    public long JoinedUs { get; init; }

    public uint Tick { get; private set; }

    public List<Viewer> Viewers { get; } = [];

    public List<VirtualPlayer> Witnesses { get; set; } = [];

    /// <summary>The first ticks of what it has signed, and not sent to its witnesses yet.</summary>
    public Queue<uint> NewAccounts { get; } = [];

    /// <summary>The state for most, and the one for every second neighbour.</summary>
    public byte[] State { get; private set; } = [];

    public byte[] OtherState { get; private set; } = [];

    /// <summary>The last place that truth was told.</summary>
    public byte[]? Told { get; set; }

    public bool IsTwofold => IsCheating && Cheat == Cheat.Equivocate;

    public byte[] StateFor(Viewer viewer) => IsOther(viewer) ? OtherState : State;

    /// <summary>One tick.</summary>
    public void Step(ref SimulationRandom random)
    {
        Tick++;
        if (random.Chance(0.05))
            _yaw = (ushort)random.Next(65_536);
        var buttons = MoveButtons.Forward | MoveButtons.Sprint | (random.Chance(0.02) ? MoveButtons.Jump : 0);
        var input = new MoveInput(buttons, _yaw, 0);
        _body = Bend(_body, ArenaRules.Step(_body, input, hasWalls: !(IsCheating && Cheat == Cheat.NoClip)));
        _otherBody = IsTwofold ? ArenaRules.Step(_otherBody, input with { Yaw = (ushort)(_yaw + 20_000) }) : _body;
        State = Append(_past, _body);
        OtherState = _otherPast is null ? State : Append(_otherPast, _otherBody);
    }

    /// <summary>Answers whoever asks for the signed states around a tick; null: it does not.</summary>
    public byte[]? Account(uint tick, Viewer? viewer)
    {
        if (IsCheating && Cheat == Cheat.Withhold)
            return null;
        var past = _otherPast is not null && IsOther(viewer) ? _otherPast : _past;
        if (past.Find(tick) is null)
            Checkpoint(past);
        return past.Find(tick)?.ToArray();
    }

    private static bool IsOther(Viewer? viewer) => viewer is { HearsOtherStory: true };

    private byte[] Append(SignedPast past, in MoveState body)
    {
        var state = new byte[MoveState.SizeBytes];
        body.Write(state);
        past.TryAppend(Tick, state);
        if (past.Pending >= StatesPerCheckpoint)
            Checkpoint(past);
        return state;
    }

    private void Checkpoint(SignedPast past)
    {
        if (!past.TryCheckpoint(out var checkpoint))
            return;
        past.Sign(checkpoint, _key.Sign(checkpoint));
        if (past == _past)
            NewAccounts.Enqueue(checkpoint.First);
    }

    private MoveState Bend(in MoveState before, MoveState next)
    {
        if (!IsCheating)
            return next;
        const int block = MoveState.BlockUnits;
        return Cheat switch
        {
            Cheat.Speed or Cheat.Withhold => next with { X = next.X + next.VelocityX, Z = next.Z + next.VelocityZ },
            Cheat.Dash when Tick % 20 == 0 => next with
            {
                VelocityX = (short)MovementLimits.Default.Sprint,
                VelocityZ = 0,
            },
            Cheat.Dash when Tick % 20 == 19 => next with { VelocityX = 0, VelocityZ = 0 },
            Cheat.Teleport when Tick % 40 == 0 => next with { X = next.X + (24 * block) },
            Cheat.Fly => next with
            {
                Y = Math.Min(before.Y + (block / 4), 8 * block),
                VelocityY = 0,
                Flags = MoveFlags.None,
            },
            _ => next,
        };
    }
}
