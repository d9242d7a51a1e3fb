using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Immunity;

namespace Egregore.Simulator.Devices;

/// <summary>A hand-made message.</summary>
/// <param name="Text">Describes it in the story.</param>
/// <param name="Send">Sends it from a device.</param>
internal sealed record HostileMessage(string Text, Action<HostileDevice> Send)
{
    private const int ShownBytesMax = 12;

    public static HostileMessage Of(Kind kind, byte[] payload, PeerId target = default) =>
        new(Describe(kind, payload), device => device.Send(kind, payload, target));

    public static HostileMessage Of<T>(Kind kind, T payload)
        where T : class, IFlatTable<T> => Of(kind, payload.ToArray()) with { Text = $"{payload}" };

    public static string Describe(Kind kind, byte[] payload) =>
        $"{kind} {(payload.Length > ShownBytesMax ? $"of {payload.Length} bytes" : Convert.ToHexString(payload))}";
}

/// <summary>Draws messages that the server accepts as well-formed, but that no honest client would send.</summary>
internal static class HostileMessages
{
    private static readonly Kind[] RelayedKinds =
    [
        Kind.Signal,
        Kind.PeerJoin,
        Kind.PeerLeave,
        Kind.ContentShare,
        Kind.Gossip,
        Kind.Heartbeat,
        Kind.Motion,
    ];

    public static HostileMessage Draw(Turn turn)
    {
        var random = turn.Random;
        var game = turn.Stage.World.Server!.Definition;
        return random.Next(18) switch
        {
            0 => HostileMessage.Of(Kind.Vote, new Vote { Peer = turn.Player(), Offence = (byte)random.Next(8) }),
            1 => HostileMessage.Of(Kind.Introductions, []),
            2 => HostileMessage.Of(Kind.Trust, new TrustSnapshot()),
            3 => HostileMessage.Of(Kind.DeltaAck, BitConverter.GetBytes(Number(random))),
            4 => HostileMessage.Of(Kind.SnapshotAck, Bytes(random, random.Pick([8, 20]))),
            5 => HostileMessage.Of(
                Kind.Ping,
                new Ping { RttMs = (ushort)Number(random), ViewMs = (ushort)Number(random) }
            ),
            6 => HostileMessage.Of(Kind.Camera, new Camera { X = Number(random), Y = Number(random) }),
            7 => HostileMessage.Of(Kind.Replay, BitConverter.GetBytes(Number(random))),
            8 => LinkReport(turn),
            9 => Relayed(turn, random.Next(40)),
            10 => Piece(random),
            11 => AnyCall(game, random),
            12 => new("repeat calls", device => device.RepeatCalls()),
            13 => ModuleMessage(game, random),
            14 => HostileMessage.Of(Kind.Signal, new Signal { Type = random.Pick(Enum.GetValues<SignalType>()) }),
            15 => Equivocation(turn, game.Motion!.InputSizeBytes),
            16 => HostileMessage.Of(Kind.Vote, new Vote { Peer = turn.Player(), Offence = (byte)Offence.Reported }),
            _ => Inputs((IMotion)game.Motion!, random, (uint)Number(random)),
        };
    }

    /// <summary>Most of them are messages whose cost depends on the sender.</summary>
    public static HostileMessage DrawForFlood(Turn turn) =>
        turn.Random.Next(11) switch
        {
            0 or 1 or 2 => Relayed(turn, turn.Random.Pick([200, 1_000, 4_000])),
            3 => HostileMessage.Of(Kind.Chat, [.. Enumerable.Repeat((byte)'a', ProtocolLimits.ChatBytesMax)]),
            4 => Call(Mischief.Calls.Fail(token: 0, runsAway: true)),
            5 => Call(Mischief.Calls.Idle()),
            6 => Call(Mischief.Calls.Peek()),
            _ => Draw(turn),
        };

    /// <summary>Random inputs of the player or a further seat, by default for a tick near the present.</summary>
    public static HostileMessage Inputs(IMotion motion, DeterministicRandom random, uint? tick = null)
    {
        byte[] runs =
        [
            .. Bytes(random, sizeof(uint)),
            (byte)random.Next(1, 30),
            .. Bytes(random, motion.InputSizeBytes),
        ];
        var (way, seat) = (random.Next(4), (byte)random.Next(1, MatrixGame.SeatsMax));
        var kind = way switch
        {
            0 => Kind.Seat,
            1 => Kind.RollbackInputs,
            _ => Kind.Inputs,
        };
        return new(HostileMessage.Describe(kind, runs), Send);

        void Send(HostileDevice device)
        {
            var last = tick ?? device.Tick;
            var payload = kind switch
            {
                Kind.Seat => [seat, 0, (byte)Kind.Inputs, .. runs],
                Kind.RollbackInputs => [.. BitConverter.GetBytes(last - 20), 0, seat, .. runs],
                _ => runs,
            };
            device.Send(kind, payload, sequence: last);
        }
    }

    private static HostileMessage Relayed(Turn turn, int bytes)
    {
        var (kind, target) = (turn.Random.Pick(RelayedKinds), turn.Player());
        var payload = bytes < 10 ? ReducerDefinition.NoArguments.ToArray() : Bytes(turn.Random, bytes);
        var message = HostileMessage.Of(kind, payload, target);
        return message with { Text = $"{message.Text} to {turn.Stage.NameOf(target)}" };
    }

    private static HostileMessage Equivocation(Turn turn, int inputBytes)
    {
        Device? victim = turn.Random.Chance(1, 3) ? turn.Random.Pick(turn.Stage.HonestDevices) : null;
        return new($"evidence against {victim?.Name ?? "itself"}", device =>
            device.Equivocate(victim ?? device, inputBytes)
        );
    }

    private static HostileMessage LinkReport(Turn turn)
    {
        var random = turn.Random;
        var link = new MeshLink(turn.Player(), (uint)Number(random), (ushort)Number(random), (LinkType)random.Next(3));
        return HostileMessage.Of(Kind.MeshReport, new MeshReport { Links = [link] });
    }

    private static HostileMessage Piece(DeterministicRandom random)
    {
        var piece = new Piece
        {
            Start = Number(random),
            End = Number(random),
            Bytes = Bytes(random, 600),
        };
        return new("a piece", device => device.Send(Kind.Piece, (piece with { Request = device.Request }).ToArray()));
    }

    /// <summary>A reducer of the engine, or an internal one, or a large call that never arrives.</summary>
    private static HostileMessage AnyCall(WorldDefinition game, DeterministicRandom random)
    {
        var reducer = random.Pick(game.Reducers);
        var request = new CallRequest
        {
            Reducer = reducer.Name,
            Arguments = reducer.IsInternal ? ReducerDefinition.NoArguments.ToArray() : default,
            Size = reducer.IsInternal ? 0u : 6_000,
            Tick = (uint)Number(random),
        };
        return new($"call {reducer.Name} of {request.Size} bytes", device => device.SendCall(request));
    }

    private static HostileMessage Call(ReducerCall call) =>
        new($"call {call.Reducer}", device =>
            device.SendCall(new() { Reducer = call.Reducer, Arguments = call.Arguments })
        );

    private static HostileMessage ModuleMessage(WorldDefinition game, DeterministicRandom random) =>
        HostileMessage.Of(
            Kind.Module,
            new ModuleMessage
            {
                Name = random.Pick(["none", .. game.Modules.OfType<Module>().Select(module => module.Name)]),
                Body = random.Chance(1, 2) ? Bytes(random, random.Next(40)) : ReducerDefinition.NoArguments.ToArray(),
            }
        );

    private static int Number(DeterministicRandom random) =>
        random.Pick([0, 1, -1, 600, int.MaxValue, int.MinValue, random.Next(100), random.Next(300_000)]);

    private static byte[] Bytes(DeterministicRandom random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }
}
