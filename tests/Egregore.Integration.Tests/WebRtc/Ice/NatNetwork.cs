using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Tests.Ice;

/// <summary>How a NAT maps and filters (RFC 4787).</summary>
public enum Nat
{
    /// <summary>A public address.</summary>
    None,

    /// <summary>Endpoint-independent mapping and filtering.</summary>
    FullCone,

    /// <summary>Endpoint-independent mapping, address-dependent filtering.</summary>
    Restricted,

    /// <summary>Endpoint-independent mapping, address- and port-dependent filtering.</summary>
    PortRestricted,

    /// <summary>Address- and port-dependent mapping and filtering.</summary>
    Symmetric,
}

/// <summary>
/// Two agents behind NATs, with a STUN server and relays, in virtual time. The one-way latency is 10 ms.
/// </summary>
internal sealed class NatNetwork
{
    private const long DelayUs = 10_000;
    private static readonly TransportAddress StunServer = Peers.Address("198.51.100.1", 3478);

    private readonly PriorityQueue<Action, (long AtUs, int Order)> _due = new();
    private int _order;

    public NatNetwork(Nat a = Nat.None, Nat b = Nat.None, bool relays = false)
    {
        (A, B) = (new Side(this, a, 1), new Side(this, b, 2));
        foreach (var (side, other) in new[] { (A, B), (B, A) })
        {
            side.Other = other;
            side.Agent.Start(other.Agent.Credentials, isControlling: side == A, NowUs);
            side.Agent.AddBase(side.Base);
            side.Agent.Gatherer.AddStunServer(StunServer, NowUs);
            if (relays)
                side.Agent.AddBase(side.Relay);
        }
    }

    public Side A { get; }

    public Side B { get; }

    public long NowUs { get; private set; } = 1;

    /// <summary>Whether every datagram between the agents is lost.</summary>
    public bool IsDown { get; set; }

    /// <summary>Every datagram on the public network.</summary>
    public List<(TransportAddress From, TransportAddress To, byte[] Bytes)> Sent { get; } = [];

    public void Run(long us)
    {
        var end = NowUs + us;
        while (true)
        {
            var next = Math.Min(A.Agent.NextDeadlineUs, B.Agent.NextDeadlineUs);
            if (_due.TryPeek(out _, out var first))
                next = Math.Min(next, first.AtUs);
            if (next > end)
                break;
            NowUs = Math.Max(NowUs, next);
            if (_due.TryPeek(out _, out first) && first.AtUs <= NowUs)
                _due.Dequeue()();
            else
                (A.Agent.NextDeadlineUs <= NowUs ? A : B).Agent.OnTimer(NowUs);
        }

        NowUs = end;
    }

    private void Later(Action action) => _due.Enqueue(action, (NowUs + DelayUs, _order++));

    private void Route(TransportAddress from, TransportAddress to, byte[] bytes)
    {
        Sent.Add((from, to, bytes));
        if (to == StunServer)
        {
            Assert.True(StunMessage.TryParse(bytes, out var request));
            IceAgent.Respond(new Link((to, answer) => Later(() => Route(StunServer, to, answer))), from, request, null);
            return;
        }

        foreach (var side in new[] { A, B })
        {
            if ((!IsDown || from == StunServer) && side.BaseFor(from, to) is { } local)
                Later(() => side.Agent.Receive(local, from, bytes, NowUs));
        }
    }

    internal sealed class Side : IIceOutput
    {
        private readonly NatNetwork _network;
        private readonly Nat _nat;
        private readonly TransportAddress _public;
        private readonly Dictionary<TransportAddress, ushort> _mappings = [];
        private readonly HashSet<(ushort Port, TransportAddress To)> _sentTo = [];
        private readonly HashSet<TransportAddress> _relayedTo = [];

        public Side(NatNetwork network, Nat nat, int number)
        {
            (_network, _nat, _public) = (network, nat, Peers.Address($"203.0.113.{number}", 5_000));
            Address = nat == Nat.None ? _public : Peers.Address($"10.0.{number}.2", 5_000);
            Base = new IceBase(IceCandidateType.Host, Address, 65_535, new Link(SendThroughNat));
            var relayed = Peers.Address("198.51.100.9", 40_000 + number);
            Relay = new IceBase(IceCandidateType.Relayed, relayed, 1_000, new Link(SendThroughRelay));
            Agent = new IceAgent(this, (uint)number, new Random(number).NextBytes);
        }

        public IceAgent Agent { get; }

        public TransportAddress Address { get; }

        public IceBase Base { get; }

        public IceBase Relay { get; }

        public Side? Other { get; set; }

        /// <summary>Where a datagram of the public network arrives; null if it is filtered.</summary>
        public IceBase? BaseFor(TransportAddress source, TransportAddress to)
        {
            if (to == Relay.Candidate.Address)
                return _relayedTo.Contains(source with { Port = 0 }) ? Relay : null;
            var passes = _nat switch
            {
                Nat.None => to == Address,
                Nat.FullCone => _mappings.ContainsValue(to.Port),
                Nat.Restricted => _sentTo.Contains((to.Port, source with { Port = 0 })),
                _ => _sentTo.Contains((to.Port, source)),
            };
            return passes && to.Low == _public.Low ? Base : null;
        }

        public void OnAuthenticated(CandidatePair pair, bool hasAnswered) { }

        public void OnRemoved(CandidatePair pair) { }

        // Signalling takes as long as a datagram.
        public void OnLocalCandidate(IceCandidate? candidate)
        {
            if (candidate is not null)
                _network.Later(() => Other!.Agent.CheckList.AddRemote(candidate));
        }

        private void SendThroughRelay(TransportAddress to, byte[] bytes)
        {
            _relayedTo.Add(to with { Port = 0 });
            _network.Route(Relay.Candidate.Address, to, bytes);
        }

        private void SendThroughNat(TransportAddress to, byte[] bytes)
        {
            var key = _nat == Nat.Symmetric ? to : default;
            if (!_mappings.TryGetValue(key, out var port))
                _mappings.Add(key, port = (ushort)(30_000 + _mappings.Count));
            _sentTo.Add((port, _nat is Nat.Restricted ? to with { Port = 0 } : to));
            _network.Route(_nat == Nat.None ? Address : _public with { Port = port }, to, bytes);
        }
    }

    private sealed class Link(Action<TransportAddress, byte[]> send) : IIceLink
    {
        public void Send(in TransportAddress to, ReadOnlySpan<byte> datagram) => send(to, datagram.ToArray());
    }
}
