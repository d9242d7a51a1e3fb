using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Simulator.Checkers;

/// <summary>
/// Breaks rules of the protocol, each with a new key, and expects the refusals that the reference gives.
/// </summary>
internal sealed class ProtocolChecker : IVirtualClient
{
    private const int RulesPerRun = 5;
    private const double AnswerSeconds = 0.2;

    private static readonly Rule[] Rules =
    [
        new("a ping before the hello", RefusalCode.Unauthenticated, one => one.Send(Kind.Ping, new Ping().ToArray())),
        new("no envelope", RefusalCode.Malformed, one => one._connection.SendToServer([1, 2, 3])),
        new("another protocol", RefusalCode.VersionMismatch, one => one.Greet(one._hello with { Protocol = 1 })),
        new("another game", RefusalCode.VersionMismatch, one => one.Greet(one._hello with { Game = "other" })),
        new("other rules", RefusalCode.VersionMismatch, one => one.Greet(one._hello with { Motion = one.OtherRules })),
        new("a used ticket", RefusalCode.Replayed, one => one.GreetWithUsedTicket()),
        new("a huge message", RefusalCode.TooLarge, one => one._connection.SendToServer(new byte[1 << 20])),
        new(
            "a time in the future",
            RefusalCode.BadTime,
            one => one.Send(Kind.Ping, [], aheadMs: 60_000),
            IsAfterHello: true
        ),
        new("a malformed ping", RefusalCode.Malformed, one => one.Send(Kind.Ping, [1]), IsAfterHello: true),
        new("chat that is no text", RefusalCode.Malformed, one => one.Send(Kind.Chat, [0xFF]), IsAfterHello: true),
        new("a batch in a batch", RefusalCode.Malformed, one => one.SendNestedBatch(), IsAfterHello: true),
        new("a relayed call", RefusalCode.Forbidden, one => one.Send(Kind.Call, [], new(1, 1)), IsAfterHello: true),
        new(
            "a large relayed message",
            RefusalCode.TooLarge,
            one => one.Send(Kind.Gossip, new byte[ProtocolLimits.RelayedBytesMax + 1], new(1, 1)),
            IsAfterHello: true
        ),
    ];

    private readonly TestWorld _world;
    private readonly VirtualConnection _connection;
    private readonly Hello _hello;
    private readonly List<RefusalCode> _refusals = [];
    private bool _isWelcome;
    private uint _sequence;

    private ProtocolChecker(TestWorld world, string room)
    {
        var server = world.Server!;
        _world = world;
        _hello = new() { Ticket = server.Services.Tickets.IssueFor(world.Random.NextKey().Peer) };
        _connection = new(world.World(room).Router, server.Port, this, world.NextAddress(), world.Clock, world.Random);
    }

    public TestNetwork Network { get; } = new();

    private ushort OtherRules => (ushort)(_world.Server!.Definition.Fingerprint == 1 ? 2 : 1);

    /// <summary>Call it only while there are no faults.</summary>
    public static Failure? Check(TestWorld world, string room, DeterministicRandom random)
    {
        var trials = Enumerable
            .Range(0, RulesPerRun)
            .Select(_ => (Rule: random.Pick(Rules), Client: new ProtocolChecker(world, room)))
            .ToList();
        foreach (var (_, client) in trials.Where(trial => trial.Rule.IsAfterHello))
            client.Greet(client._hello);
        world.Advance(AnswerSeconds);
        // The room may be full.
        trials.RemoveAll(trial => trial.Rule.IsAfterHello && !trial.Client._isWelcome);
        trials.ForEach(trial => trial.Rule.Break(trial.Client));
        world.Advance(AnswerSeconds);
        trials.ForEach(trial => trial.Client.Send(Kind.PeerLeave, new PeerLeave { Peer = default }.ToArray()));
        return trials
            .Where(trial => !trial.Client._refusals.Contains(trial.Rule.Code))
            .Select(trial => new Failure(
                Property.Refusal,
                $"{trial.Rule.Name} is not refused as it should be",
                $"[{string.Join(", ", trial.Client._refusals)}] instead of {trial.Rule.Code}"
            ))
            .FirstOrDefault();
    }

    void IVirtualClient.Received(VirtualConnection connection, byte[] message)
    {
        if (EnvelopeCodec.TryRead(message, out var view) != VerifyError.None || view.HasSender)
            return;
        _isWelcome |= view.Header.Kind == Kind.Welcome;
        if (view.Header.Kind == Kind.Refusal && Refusal.TryRead(view.Payload, out var refusal) == VerifyError.None)
            _refusals.Add(refusal!.Code);
    }

    void IVirtualClient.Closed(VirtualConnection connection) { }

    private void Greet(Hello hello) => Send(Kind.Hello, hello.ToArray());

    private void GreetWithUsedTicket()
    {
        _world.Server!.Services.Tickets.Redeem(_hello.Ticket, (_, _) => { });
        Greet(_hello);
    }

    private void SendNestedBatch()
    {
        var batch = new BatchWriter(new byte[256]);
        batch.TryAdd(Envelope(Kind.Batch, [], target: default, aheadMs: 0));
        Send(Kind.Batch, [.. batch.Written]);
    }

    private void Send(Kind kind, byte[] payload, PeerId target = default, long aheadMs = 0) =>
        _connection.SendToServer(Envelope(kind, payload, target, aheadMs));

    private byte[] Envelope(Kind kind, byte[] payload, PeerId target, long aheadMs)
    {
        var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        var time = (ulong)(_world.NowMs + aheadMs) << 16;
        return bytes[..EnvelopeCodec.Write(bytes, kind, ++_sequence, payload, target: target, time: time)];
    }

    private sealed record Rule(string Name, RefusalCode Code, Action<ProtocolChecker> Break, bool IsAfterHello = false);
}
