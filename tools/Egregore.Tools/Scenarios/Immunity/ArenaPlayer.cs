using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Judges;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.Voxels;
using Egregore.World;
using Egregore.World.Immunity;

namespace Egregore.Tools.Scenarios.Immunity;

/// <summary>
/// A player of the <see cref="Arena"/> on the production client core. A cheater or colluder alters the messages that
/// its core sends.
/// </summary>
internal sealed class ArenaPlayer
{
    /// <summary>The time between two calls of <see cref="Play"/>.</summary>
    public const int PlayMs = 10;

    private readonly Swarm _swarm;
    private readonly Predicate<PeerId> _isColluder;
    private readonly double _joinedMs;
    private long _plays;
    private ushort _yaw;

    public ArenaPlayer(Swarm swarm, EcdsaP256? key, Cheat cheat, Predicate<PeerId> isColluder)
    {
        (_swarm, Cheat, _isColluder) = (swarm, cheat, isColluder);
        IsColluder = key is not null && isColluder(key.Peer);
        Test = swarm.Join(key);
        Test.Client.Filter = Send;
        Test.ClientCore.Modules.Add("judges", Judge);
        Test.ClientCore.RefusedByServer += refusal => IsFlagged |= refusal.Code == RefusalCode.RateLimited;
        _joinedMs = swarm.NowMs;
        _plays = swarm.Next(100);
    }

    public TestPlayer Test { get; }

    /// <summary>Judges others while there is no server.</summary>
    public JudgesClient Judge { get; } = new();

    public Cheat Cheat { get; }

    public bool IsColluder { get; }

    public bool IsHonest => !IsColluder && Cheat == Cheat.None;

    /// <summary>The players against whom it has sent the server a vote.</summary>
    public HashSet<PeerId> Accused { get; } = [];

    /// <summary>When it began to cheat.</summary>
    public double? OffendedMs { get; private set; }

    /// <summary>When the server first sanctioned it.</summary>
    public double? PenalisedMs { get; set; }

    /// <summary>Whether honest players have removed it by their votes, without a server.</summary>
    public bool IsVotedOut { get; set; }

    /// <summary>Whether the server has opened an incident about it, or has refused its messages.</summary>
    public bool IsFlagged { get; set; }

    public bool IsProved { get; set; }

    /// <summary>
    /// The number of samples in which an honest player could see it: in total, and with its stream in use.
    /// </summary>
    public (int All, int Direct) Views { get; set; }

    public double PlayedMs { get; private set; }

    private Cheat Doing => OffendedMs is null ? Cheat.None : Cheat;

    public void BeginCheating()
    {
        OffendedMs = _swarm.NowMs;
        if (Cheat == Cheat.Speed)
            Test.MotionClock = () => Test.Client.NowMs + ((_swarm.NowMs - OffendedMs.Value) / 2);
    }

    public void Play()
    {
        PlayedMs = _swarm.NowMs - _joinedMs;
        if (++_plays % 10 == 0)
            Run();
        if (_plays % (Doing == Cheat.Spam ? 10 : 100) != 0 || !Test.IsConnected)
            return;
        // The game's judgement of a shot is right four times out of five.
        var isQuick = _swarm.Chance(Doing == Cheat.Aim ? 0.8 : 0.2);
        var isGuess = _swarm.Chance(Doing == Cheat.Clairvoyance ? 0.8 : 0.2);
        Test.ClientCore.Call(Arena.Calls.Shoot(isQuick ? 90 : 240, !isGuess), Test.Client.NowMs);
    }

    /// <summary>Falsely accuses a player, with both an automatic vote and a manual report.</summary>
    public void Slander(PeerId victim)
    {
        var vote = new Vote { Peer = victim, Offence = (byte)Offence.Withholding }.ToArray();
        if (!Test.IsConnected)
        {
            Judge.OnViolation(vote);
            return;
        }

        Test.Client.Batch(Envelopes.Write(Kind.Vote, 0, vote));
        Test.ClientCore.Report(victim, "cheats");
    }

    /// <summary>Turns about once a second, and towards the middle when it is outside the arena.</summary>
    private void Run()
    {
        var (x, z) = (Test.Position.RawX, Test.Position.RawZ);
        if (Math.Max(Math.Abs(x), Math.Abs(z)) > ArenaMotion.Radius * 256 && _swarm.Chance(0.1))
        {
            // Yaw 0 points to -z, and a quarter turn to -x.
            var inwards = Math.Abs(x) > Math.Abs(z) ? (x > 0 ? 16_384 : 49_152) : (z > 0 ? 0 : 32_768);
            _yaw = (ushort)(inwards + _swarm.Next(16_384) - 8_192);
        }
        else if (_swarm.Chance(0.1))
        {
            _yaw = (ushort)_swarm.Next(65_536);
        }

        var jump = _swarm.Chance(0.04) ? MoveButtons.Jump : 0;
        Test.Move(new VoxelInput(_yaw, 0, MoveButtons.Forward | MoveButtons.Sprint | jump));
    }

    private void Send(PeerId to, byte[] message, Action<byte[]> send)
    {
        EnvelopeCodec.TryRead(message, out var envelope);
        switch (envelope.Header.Kind, to.IsNone, Doing)
        {
            case (Kind.Vote, true, _) when Vote.TryRead(envelope.Payload, out var vote) == VerifyError.None:
                if (IsColluder && _isColluder(vote!.Peer))
                    return;
                Accused.Add(vote!.Peer);
                break;
            case (Kind.Call, true, Cheat.Spam):
                // The client core paces its calls.
                for (var copy = 1; copy < 10; copy++)
                    send(message);
                break;
            case (Kind.Inputs, true, Cheat.Forge or Cheat.Withhold):
                message = Envelopes.Write(
                    Kind.Inputs,
                    envelope.Header.Sequence,
                    RotateInputs(envelope.Payload.ToArray())
                );
                break;
            case (Kind.SignedInputs, false, Cheat.Withhold):
                return;
        }

        send(message);
    }

    /// <summary>Turns each input of a payload by an eighth of a circle.</summary>
    private static byte[] RotateInputs(byte[] runs)
    {
        for (var at = InputRuns.HeaderBytes + 1; at < runs.Length; at += 1 + Unsafe.SizeOf<VoxelInput>())
        {
            var input = MemoryMarshal.Read<VoxelInput>(runs.AsSpan(at));
            MemoryMarshal.Write(runs.AsSpan(at), input with { Yaw = (ushort)(input.Yaw + 8_192) });
        }

        return runs;
    }
}
