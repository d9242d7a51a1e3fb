using Egregore.Wire;
using Egregore.World;
using VoxelArena;

namespace Egregore.Peer.Tests;

/// <summary>
/// Participants on a virtual network without loss: messages and answers wait in one queue, in order, until the test
/// lets time pass. Real keys.
/// </summary>
internal sealed class VirtualNetwork
{
    private const ushort Blocks = 1;

    private readonly Dictionary<PeerId, VirtualHost> _hosts = [];
    private readonly Queue<Action> _queue = new();

    public long NowMs { get; private set; } = 1_700_000_000_000;

    /// <summary>Whether truth forwards signals.</summary>
    public bool TruthUp { get; private set; } = true;

    /// <summary>As among players with company, who keep no relays.</summary>
    public bool RelaysSignalsOnly { get; init; }

    /// <summary>What truth passed on from one to another.</summary>
    public List<Kind> Relayed { get; } = [];

    /// <summary>Cells along one side of a zone; 0: the world is whole.</summary>
    public int ZoneCells { get; init; }

    /// <summary>Offers among it.</summary>
    public int RelayedOffers { get; set; }

    /// <summary>Truth welcomes everybody and introduces them to each other.</summary>
    public void Welcome(params VirtualHost[] hosts)
    {
        foreach (var host in hosts)
        {
            host.Participant.TruthOpened("ticket", host.NowMs);
            Tell(
                host,
                Kind.Welcome,
                new Welcome
                {
                    Session = 1,
                    Peer = host.Participant.Self,
                    Authority = AuthorityMode.Hybrid,
                    TickRateHz = 20,
                    Time = (ulong)NowMs,
                }.ToArray()
            );
            // Nothing was built, and everybody knows it: bodies can be judged.
            host.Participant.Cache.Subscribed(new Subscribe { Id = Blocks, TableName = "blocks" });
            Tell(host, Kind.Delta, new Delta { Initial = Blocks }.ToArray());
        }
    }

    /// <summary>Truth has all of them in each other's sight; their handles count from 1.</summary>
    public static void ShowAll(params VirtualHost[] all)
    {
        foreach (var host in all)
        {
            var others = all.Where(other => other != host)
                .Select(other => new Wire.Neighbour
                {
                    Peer = other.Participant.Self,
                    Name = other.Participant.Name,
                    Handle = (ushort)(1 + Array.IndexOf(all, other)),
                });
            Tell(host, Kind.Neighbours, new Neighbours { Peers = [.. others] }.ToArray());
        }
    }

    /// <summary>Truth tells both of each other.</summary>
    public static void Introduce(VirtualHost one, VirtualHost other)
    {
        Tell(
            one,
            Kind.Neighbours,
            new Neighbours
            {
                Peers =
                [
                    new Wire.Neighbour
                    {
                        Peer = other.Participant.Self,
                        Name = other.Participant.Name,
                        Handle = 2,
                    },
                ],
            }.ToArray()
        );
        Tell(
            other,
            Kind.Neighbours,
            new Neighbours
            {
                Peers =
                [
                    new Wire.Neighbour
                    {
                        Peer = one.Participant.Self,
                        Name = one.Participant.Name,
                        Handle = 1,
                    },
                ],
            }.ToArray()
        );
    }

    public void TruthGoes()
    {
        TruthUp = false;
        foreach (var host in _hosts.Values)
            host.Participant.TruthClosed(host.NowMs);
    }

    public static void Tell(VirtualHost host, Kind kind, byte[] payload)
    {
        var envelope = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        var length = EnvelopeCodec.Write(envelope, kind, 1, payload);
        host.Participant.ReceiveTruth(envelope.AsSpan(0, length), host.NowMs);
    }

    /// <summary>Two who cannot link to each other, whoever dials.</summary>
    public (VirtualHost One, VirtualHost Other)? Apart { get; set; }

    public bool AreApart(PeerId one, PeerId other) =>
        Apart is { } pair
        && (one, other) is var dial
        && (
            dial == (pair.One.Participant.Self, pair.Other.Participant.Self)
            || dial == (pair.Other.Participant.Self, pair.One.Participant.Self)
        );

    /// <summary>Changes what one peer sends to another on a direct link; for liars.</summary>
    public Func<PeerId, PeerId, byte[], byte[]>? Tamper { get; set; }

    public VirtualHost Add(string name, long clockAheadMs = 0, bool isLawless = false)
    {
        var host = new VirtualHost(this, name, clockAheadMs, isLawless);
        _hosts.Add(host.Participant.Self, host);
        return host;
    }

    /// <summary>The player loads the page again: the same key, and everything else new.</summary>
    public VirtualHost Reload(VirtualHost host)
    {
        foreach (var other in _hosts.Values.Where(other => other.Participant.IsDirect(host.Participant.Self)))
            other.Lose(host.Participant.Self);
        Run(100);
        return _hosts[host.Participant.Self] = new VirtualHost(this, host.Participant.Name, 0, false, host.Key);
    }

    /// <summary>Changes each movement state that one player sends, where no rule could notice it.</summary>
    public void TamperSteps(VirtualHost of) =>
        Tamper = (from, _, message) =>
        {
            // The pitch.
            if (
                from == of.Participant.Self
                && EnvelopeCodec.TryRead(message, out var view) == VerifyError.None
                && view.Header.Kind == Kind.Reflex
            )
            {
                message[^4] ^= 1;
            }

            return message;
        };

    public VirtualHost this[PeerId peer] => _hosts[peer];

    public bool Has(PeerId peer) => _hosts.ContainsKey(peer);

    public void Later(Action action) => _queue.Enqueue(action);

    /// <summary>Lets so many milliseconds pass, in ticks of 50.</summary>
    public void Run(int milliseconds, Action? eachTick = null)
    {
        for (var passed = 0; passed < milliseconds; passed += 50)
        {
            NowMs += 50;
            foreach (var host in _hosts.Values)
                host.Participant.Tick(host.NowMs);
            eachTick?.Invoke();
            Drain();
        }
    }

    /// <summary>All machines sleep for so long.</summary>
    public void Skip(int milliseconds) => NowMs += milliseconds;

    private void Drain()
    {
        for (var count = 0; _queue.TryDequeue(out var action); count++)
        {
            Assert.True(count < 100_000, "messages without end");
            action();
        }
    }
}

/// <summary>The host of one participant: carries out what it decides on the virtual network.</summary>
internal sealed class VirtualHost : IParticipantHost
{
    private readonly VirtualNetwork _network;
    private readonly EcdsaP256 _key;
    private readonly Dictionary<PeerId, uint> _attempts = [];
    private readonly long _clockAheadMs;

    public VirtualHost(VirtualNetwork network, string name, long clockAheadMs, bool isLawless, EcdsaP256? key = null)
    {
        _key = key ?? EcdsaP256.Create();
        _network = network;
        _clockAheadMs = clockAheadMs;
        Game = new ZonedArena(network.ZoneCells);
        var world = WorldDefinition.Of(Game);
        Participant = new Participant(
            _key.PublicKey,
            name,
            isLawless ? world.With(new Lawless(world.Reflex!)) : world,
            new ParticipantOptions { CheckpointStates = 10 },
            _key.Peer.Low,
            this,
            NowMs
        );
    }

    public EcdsaP256 Key => _key;

    /// <summary>This host's own clock.</summary>
    public long NowMs => _network.NowMs + _clockAheadMs;

    public VoxelArenaGame Game { get; }

    public Participant Participant { get; }

    public List<(PeerId To, SignalType Type)> Signals { get; } = [];

    /// <summary>Whom truth was asked to show.</summary>
    public List<ushort[]> AskedFor { get; } = [];

    /// <summary>What truth was shown as proof.</summary>
    public List<byte[]> Accusations { get; } = [];

    /// <summary>How often this one signed something.</summary>
    public int Signatures { get; private set; }

    /// <summary>How often others were asked to sign what they did.</summary>
    public int AccountsAsked { get; private set; }

    /// <summary>The last report of links.</summary>
    public MeshLink[] Links { get; private set; } = [];

    /// <summary>Movement that truth was told: the last tick, and one or more states.</summary>
    public List<(uint Tick, byte[] States)> StatesTold { get; } = [];

    /// <summary>Everything that was sent to truth itself.</summary>
    public List<(Kind Kind, byte[] Payload)> Told { get; } = [];

    /// <summary>What truth was to pass on.</summary>
    public List<(Kind Kind, byte[] Payload)> Relayed { get; } = [];

    /// <summary>What was asked of truth.</summary>
    public List<Subscribe> Subscribes { get; } = [];

    /// <summary>As truth forwards: by target, the sender stamped, while truth is there.</summary>
    public void SendTruth(ReadOnlySpan<byte> message)
    {
        if (
            EnvelopeCodec.TryRead(message, out var asked) == VerifyError.None
            && asked.Header.Kind == Kind.Subscribe
            && Subscribe.TryRead(asked.Payload, out var subscribe) == VerifyError.None
        )
        {
            Subscribes.Add(subscribe!);
        }

        (asked.HasTarget ? Relayed : Told).Add((asked.Header.Kind, asked.Payload.ToArray()));
        if (asked.Header.Kind == Kind.Unseen && Unseen.TryRead(asked.Payload, out var unseen) == VerifyError.None)
            AskedFor.Add([.. unseen!.Handles]);
        if (asked.Header.Kind == Kind.Accusation)
            Accusations.Add(asked.Payload.ToArray());
        if (
            asked.Header.Kind == Kind.MeshReport
            && MeshReport.TryRead(asked.Payload, out var report) == VerifyError.None
        )
        {
            Links = [.. report!.Links];
        }

        if (asked is { Header.Kind: Kind.Reflex, HasTarget: false })
            StatesTold.Add((asked.Header.Sequence, asked.Payload.ToArray()));

        if (
            !_network.TruthUp
            || EnvelopeCodec.TryRead(message, out var view) != VerifyError.None
            || !view.HasTarget
            || !_network.Has(view.Target)
            || (_network.RelaysSignalsOnly && view.Header.Kind != Kind.Signal)
        )
        {
            return;
        }

        var stamped = new byte[EnvelopeCodec.SizeMax(view.Payload.Length)];
        var length = EnvelopeCodec.Write(
            stamped,
            view.Header.Kind,
            view.Header.Sequence,
            view.Payload,
            view.Header.Ttl,
            Participant.Self,
            time: view.Time,
            signature: view.Signature
        );
        var target = view.Target;
        _network.Relayed.Add(view.Header.Kind);
        if (Signal.TryRead(view.Payload, out var signal) == VerifyError.None && signal!.Type == SignalType.Offer)
            _network.RelayedOffers += view.Header.Kind == Kind.Signal ? 1 : 0;
        _network.Later(() =>
            _network[target].Participant.ReceiveTruth(stamped.AsSpan(0, length), _network[target].NowMs)
        );
    }

    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message)
    {
        var bytes = message.ToArray();
        if (EnvelopeCodec.TryRead(message, out var sent) == VerifyError.None && sent.Header.Kind == Kind.AccountRequest)
            AccountsAsked++;
        _network.Later(() =>
            _network[peer]
                .Participant.ReceiveLink(
                    Participant.Self,
                    _network.Tamper?.Invoke(Participant.Self, peer, bytes) ?? bytes,
                    _network[peer].NowMs
                )
        );
    }

    public void Dial(PeerId peer, uint connection)
    {
        _attempts[peer] = connection;
        if (!_network.AreApart(Participant.Self, peer))
            _network.Later(() => Participant.LocalSignal(peer, connection, SignalType.Offer, "offer", "", NowMs));
    }

    /// <summary>Descriptions are words here: whoever has both an offer and an answer is connected.</summary>
    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid)
    {
        Signals.Add((peer, type));
        _attempts[peer] = connection;
        if (type == SignalType.Offer)
        {
            _network.Later(() => Participant.LocalSignal(peer, connection, SignalType.Answer, "answer", "", NowMs));
        }

        if (type == SignalType.Answer)
        {
            _network.Later(() => Participant.LinkOpened(peer, connection, NowMs));
            _network.Later(() =>
                _network[peer].Participant.LinkOpened(Participant.Self, connection, _network[peer].NowMs)
            );
        }
    }

    /// <summary>The link is lost: both sides notice.</summary>
    public void Lose(PeerId peer)
    {
        var connection = _attempts[peer];
        HangUp(peer);
        _network.Later(() => Participant.LinkClosed(peer, connection, NowMs));
    }

    public void HangUp(PeerId peer)
    {
        if (_attempts.Remove(peer, out var connection) && _network.Has(peer))
        {
            _network.Later(() =>
                _network[peer].Participant.LinkClosed(Participant.Self, connection, _network[peer].NowMs)
            );
        }
    }

    public void Sign(uint request, ReadOnlySpan<byte> bytes)
    {
        Signatures++;
        var signature = _key.Sign(bytes);
        _network.Later(() => Participant.Signed(request, signature, NowMs));
    }

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    )
    {
        var valid = EcdsaP256.Verify(publicKey, bytes, signature);
        _network.Later(() => Participant.Verified(request, valid, NowMs));
    }
}

/// <summary>The game's rules as a changed client has them: nothing looks wrong to it.</summary>
internal sealed class Lawless(IReflexRules rules) : IReflexRules
{
    public int StateSizeBytes => rules.StateSizeBytes;

    public int TickRateHz => rules.TickRateHz;

    public ReflexPosition Position(ReadOnlySpan<byte> state) => rules.Position(state);

    public Verdict Check(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks, Database world) =>
        Verdict.Ignore;
}
