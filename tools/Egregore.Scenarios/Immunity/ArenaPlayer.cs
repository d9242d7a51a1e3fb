using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Testing;
using Egregore.Voxels;
using Egregore.Wire;

namespace Egregore.Scenarios.Immunity;

/// <summary>
/// A player of the <see cref="Arena"/> on the production client core. A cheater or colluder has a modified motion, and
/// alters the messages that its core sends.
/// </summary>
internal sealed class ArenaPlayer
{
    /// <summary>The time between two calls of <see cref="Play"/>.</summary>
    public const int PlayMs = 10;

    private readonly Swarm _swarm;
    private readonly ImmunitySettings _settings;
    private readonly Predicate<PeerId> _isColluder;
    private readonly ModifiedMotion? _motion;
    private readonly Dictionary<PeerId, bool> _hearsOtherStory = [];
    private readonly double _joinedMs;
    private long _plays;
    private ushort _yaw;

    public ArenaPlayer(
        Swarm swarm,
        ImmunitySettings settings,
        EcdsaP256? key,
        Cheat cheat,
        Predicate<PeerId> isColluder
    )
    {
        (_swarm, _settings, Cheat, _isColluder) = (swarm, settings, cheat, isColluder);
        IsColluder = key is not null && isColluder(key.Peer);
        _motion = IsHonest ? null : new ModifiedMotion(settings.TickRateHz);
        Test = swarm.Join(key, _motion is null ? null : new Arena { Rules = _motion });
        _motion?.Self = Test.Id;
        Test.Client.Filter = IsHonest ? null : Send;
        Test.Client.Drops = IsHonest ? null : IsIgnored;
        if (settings.Server == 0)
            Test.ClientCore.Modules.Add("judges", Judge = new JudgePart());
        Path = new ServerPath(swarm.World, new ArenaMotion(settings.TickRateHz));
        _joinedMs = swarm.NowMs;
        _plays = swarm.Next(100);
    }

    public TestPlayer Test { get; }

    /// <summary>Judges others where there is no server.</summary>
    public JudgePart? Judge { get; }

    public Cheat Cheat { get; }

    public bool IsColluder { get; }

    public bool IsHonest => !IsColluder && Cheat == Cheat.None;

    /// <summary>When it first did something forbidden.</summary>
    public double? OffendedMs { get; private set; }

    /// <summary>When it was first penalised.</summary>
    public double? PenalisedMs { get; set; }

    public bool IsRemoved { get; set; }

    /// <summary>Whether the server has opened an incident about it, or has closed its connection.</summary>
    public bool IsFlagged { get; set; }

    public bool IsProved { get; set; }

    /// <summary>What the server has computed for it, and where honest players drew it.</summary>
    public ServerPath Path { get; }

    public double PlayedMs { get; private set; }

    private Cheat Doing => _motion?.Cheat ?? Cheat.None;

    public void BeginCheating() => _motion!.Cheat = Cheat;

    public void Play()
    {
        PlayedMs = _swarm.NowMs - _joinedMs;
        if (Doing is Cheat.Equivocate or >= Cheat.Pace || _motion is { HasOffended: true })
            OffendedMs ??= _swarm.NowMs;
        if (Doing == Cheat.Pace)
            Test.Client.ClockAheadMs += PlayMs / 5;
        if (++_plays % 10 == 0)
            Run();
        if (_plays % (Doing == Cheat.Spam ? 10 : 100) != 0 || !Test.IsConnected)
            return;
        // The game's judgement of a shot is right four times out of five.
        var isQuick = _swarm.Chance(Doing == Cheat.Aim ? 0.8 : 0.2);
        var isGuess = _swarm.Chance(Doing == Cheat.Clairvoyance ? 0.8 : 0.2);
        Test.ClientCore.Act(Arena.Calls.Shoot(isQuick ? 90 : 240, !isGuess), Test.Client.NowMs);
    }

    /// <summary>Accuses a player of what it has not done, as a machine would and as a person would.</summary>
    public void Slander(PeerId victim)
    {
        var vote = new Vote { Peer = victim, Offence = (byte)Offence.Withholding }.ToArray();
        if (Judge is not null)
        {
            Judge.OnViolation(Kind.Vote, vote);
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
        var (kind, isLink) = (envelope.Header.Kind, !to.IsNone);
        var isOwn = !envelope.HasSender || envelope.Sender == Test.Id;
        var receiver = isLink ? to : envelope.Target;
        if (kind == Kind.Vote && IsColluder && Vote.TryRead(envelope.Payload, out var vote) == VerifyError.None)
        {
            if (!_isColluder(vote!.Peer))
                send(message);
        }
        else if (kind == Kind.Action && Doing == Cheat.Spam)
        {
            // The client core paces its calls.
            for (var copy = 0; copy < 10; copy++)
                send(message);
        }
        else if (Doing == Cheat.None || !isOwn || kind is not (Kind.Motion or Kind.Checkpoint or Kind.Account))
        {
            send(message);
        }
        else if (IsWithheld(kind, receiver))
        {
            return;
        }
        else if (Doing == Cheat.Delay && isLink && kind == Kind.Motion)
        {
            _swarm.World.Clock.After(Math.Max(0, 800 - (_swarm.NowMs % 1_000)), () => send(message));
        }
        else if (Doing == Cheat.Equivocate && isLink && !envelope.HasTarget && HearsOtherStory(to))
        {
            send(Envelopes.Write(kind, envelope.Header.Sequence, Retell(envelope)));
        }
        else
        {
            send(message);
        }
    }

    private bool IsWithheld(Kind kind, PeerId receiver) =>
        (Doing == Cheat.Withhold && kind != Kind.Motion)
        || (_settings.Surrounded != 0 && !receiver.IsNone && !_isColluder(receiver));

    /// <summary>A correction would end an illegal path, and a pong would set a fast clock right.</summary>
    private bool IsIgnored(byte[] message) =>
        EnvelopeCodec.TryRead(message, out var envelope) == VerifyError.None
        && !envelope.HasSender
        && envelope.Header.Kind switch
        {
            Kind.Motion => Doing is > Cheat.None and <= Cheat.Pace,
            Kind.Pong => Doing == Cheat.Pace,
            _ => false,
        };

    /// <summary>Every second honest neighbour does.</summary>
    private bool HearsOtherStory(PeerId peer)
    {
        if (_isColluder(peer))
            return false;
        _hearsOtherStory.TryAdd(peer, _hearsOtherStory.Count % 2 == 1);
        return _hearsOtherStory[peer];
    }

    /// <summary>The same message about the other story, signed anew.</summary>
    private byte[] Retell(in EnvelopeView envelope)
    {
        if (envelope.Header.Kind == Kind.Motion)
        {
            var count = envelope.Payload.Length / MoveState.SizeBytes;
            var first = envelope.Header.Sequence + 1 - (uint)count;
            return [.. Enumerable.Range(0, count).SelectMany(index => _motion!.OtherStory(first + (uint)index))];
        }

        var table = envelope.Payload;
        if (envelope.Header.Kind == Kind.Account && AccusationView.TryRead(table, out var account) == VerifyError.None)
            table = account.Checkpoint;
        CheckpointView.TryRead(table, out var view);
        ChainCheckpoint.TryFrom(view, Test.Id, out var real);
        var past = new SignedPast(Test.Id, real.Chain >> 16, _motion!);
        for (var tick = real.First; tick < real.End; tick++)
            past.TryAppend(tick, _motion!.OtherStory(tick));
        var signed = Forgery.Sign(past, Test.Client.Key, _swarm.World);
        return envelope.Header.Kind == Kind.Checkpoint ? signed.Checkpoint : signed.Account;
    }
}
