using Egregore.Content.Sharing;
using Egregore.Content.Sharing.Node;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Tests.Sharing;

/// <summary>A full mesh with a fixed latency and real keys. Its server only signs the roster.</summary>
internal sealed class TestMesh
{
    public const int LatencyMs = 50;

    private readonly PriorityQueue<Action, (long, long)> _queue = new();
    private readonly Dictionary<PeerId, uint> _weights = [];
    private long _order;

    public static EcdsaP256 ServerKey { get; } = EcdsaP256.Create();

    /// <summary>The weight that each added player gets; 0 makes newcomers.</summary>
    public uint Weight { get; set; } = 1;

    public IReadOnlyList<ContentKind> Kinds { get; init; } = StandardContent.All;

    public List<TestPeer> Peers { get; } = [];

    public long NowMs { get; private set; } = 1_700_000_000_000;

    public TestPeer Add(
        string name,
        ContentOptions? options = null,
        bool isBot = false,
        Func<ReadOnlyMemory<byte>, byte[], byte[]?>? kernels = null
    )
    {
        var peer = new TestPeer(this, name, options) { IsBot = isBot, Kernels = kernels };
        Peers.Add(peer);
        peer.Client.Start(peer);
        if (Weight > 0)
            _weights[peer.Self] = Weight;
        SendRoster();
        // Lets the peers exchange beacons.
        Run(1_200);
        return peer;
    }

    /// <summary>Adds established players, since a vote needs three besides the proposer.</summary>
    public TestPeer[] AddVoters(int count, ContentOptions? options = null) =>
        [.. Enumerable.Range(0, count).Select(_ => Add("Voter", options))];

    public void Establish(PeerId player, uint weight)
    {
        _weights[player] = weight;
        SendRoster();
    }

    public static Roster Sign(EcdsaP256 key, long time, params IEnumerable<Elector> voters)
    {
        var roster = new Roster
        {
            Time = time,
            Voters = [.. voters],
            PublicKey = key.PublicKey,
        };
        lock (key)
            return roster with { Signature = key.Sign(Signed.Bytes(roster)) };
    }

    public static Proposal Authored(Proposal proposal, EcdsaP256 key) =>
        proposal with
        {
            PublicKey = key.PublicKey,
            Signature = key.Sign(Signed.Asset(ContentId.Of(proposal.Asset.Span))),
        };

    private void SendRoster()
    {
        if (_weights.Count == 0)
            return;
        var roster = Sign(ServerKey, NowMs, _weights.Select(one => new Elector((Member)one.Key, one.Value)));
        Peers.ForEach(peer => peer.Client.ReceiveFromServer(MessageBody.Roster(roster).Pack()));
    }

    /// <summary>Advances the clock without ticks.</summary>
    public void Skip(int ms) => NowMs += ms;

    public void Later(int ms, Action action) => _queue.Enqueue(action, (NowMs + ms, _order++));

    public void Run(int ms)
    {
        for (var end = NowMs + ms; NowMs < end; NowMs += 10)
        {
            while (_queue.TryPeek(out var action, out var due) && due.Item1 <= NowMs)
            {
                _queue.Dequeue();
                action();
            }

            foreach (var peer in Peers.Where(peer => !peer.IsBot))
                peer.Client.Tick();
        }
    }
}

/// <summary>One player's client.</summary>
internal sealed class TestPeer(TestMesh mesh, string name, ContentOptions? options) : IClientModuleContext
{
    private readonly EcdsaP256 _key = EcdsaP256.Create();
    private readonly Random _random = new(name[0]);

    public string Name => name;

    public TestMesh Mesh => mesh;

    public ContentClient Client { get; } = new(new ContentCatalog(mesh.Kinds, options ?? new()));

    public EcdsaP256 Key => _key;

    /// <summary>If true, the peer neither sends nor receives.</summary>
    public bool IsOffline { get; set; }

    /// <summary>If true, the peer is a member of the mesh, but does not run the module.</summary>
    public bool IsBot { get; set; }

    /// <summary>The time that a signature takes.</summary>
    public int SlowMs { get; set; }

    /// <summary>The events that its page has received.</summary>
    public List<AssetInfo> Events { get; } = [];

    /// <summary>The direct messages that it has received.</summary>
    public List<MessageBody> Received { get; } = [];

    /// <summary>How often it has tried to send an asset to the server.</summary>
    public int Uploads { get; private set; }

    public Dictionary<PeerId, int> Weights { get; } = [];

    /// <summary>Replaces each of its votes, or drops it by returning null.</summary>
    public Func<bool, bool?>? Vote { get; set; }

    /// <summary>Replaces its answers to lookups.</summary>
    public Func<Lookup, LookupResult>? ForgeLookup { get; set; }

    /// <summary>Runs a kernel on an input; null if the peer runs no kernels.</summary>
    public Func<ReadOnlyMemory<byte>, byte[], byte[]?>? Kernels { get; set; }

    public bool RunsKernels => Kernels is not null;

    public byte[]? RunKernel(ReadOnlyMemory<byte> kernel, ReadOnlySpan<byte> input, long fuelMax, int outputBytesMax) =>
        Kernels?.Invoke(kernel, input.ToArray());

    public PeerId Self => _key.Peer;

    public ReadOnlyMemory<byte> PublicKey => _key.PublicKey;

    public long NowMs => mesh.NowMs;

    public IReadOnlyList<PeerId> Players => IsOffline ? [] : [.. Others.Select(other => other.Self)];

    public IReadOnlyList<PeerId> Linked => Players;

    private IEnumerable<TestPeer> Others => mesh.Peers.Where(other => other != this && !other.IsOffline);

    public ulong Digest => Client.Node.Library.DigestOf(SubNetworks.Read(0));

    public StudioResponse AskStudio(Request request) =>
        TrustedBytes.Read<StudioResponse>(Client.HandleRequest(new StudioRequest { Request = request }.ToArray()));

    public bool Rate(ContentId id, int stars) =>
        AskStudio(Request.AssetRating(new() { AssetId = id.ToArray(), Stars = (byte)stars })).Text is "";

    public string? Appeal(ContentId id, string objection) =>
        ProblemOf(Request.Appeal(new() { AssetId = id.ToArray(), Objection = objection }));

    public string? Decide(ContentId id, bool yes) =>
        ProblemOf(Request.Decide(new() { AssetId = id.ToArray(), Yes = yes }));

    private string? ProblemOf(Request request) => AskStudio(request).Text is [_, ..] problem ? problem : null;

    public int WeightOf(PeerId player) => Weights.GetValueOrDefault(player, 1);

    public int Random(int exclusiveMax) => _random.Next(exclusiveMax);

    public bool Publish(ReadOnlySpan<byte> message)
    {
        if (message.Length > 16_000)
            return false;
        if (RewriteBallot(message.ToArray()) is not { } outgoing)
            return true;
        foreach (var other in IsOffline ? [] : Others.ToArray())
            Deliver(other, outgoing, isDirect: false);
        return true;
    }

    private byte[]? RewriteBallot(byte[] message)
    {
        if (
            Vote is null
            || ContentMessage.TryRead(message, out var parsed) != VerifyError.None
            || parsed!.Body.Value is not Ballot ballot
        )
        {
            return message;
        }

        if (Vote(ballot.Yes) is not { } yes)
            return null;
        byte[] signed = [.. "egregore/ballot/1"u8, .. ballot.Proposal.Span, yes ? (byte)1 : (byte)0];
        return MessageBody.Ballot(ballot with { Yes = yes, Signature = _key.Sign(signed) }).Pack();
    }

    public bool Send(PeerId player, ReadOnlySpan<byte> message)
    {
        if (Others.FirstOrDefault(other => other.Self == player) is not { } to)
            return false;
        Deliver(to, message.ToArray(), isDirect: true);
        return true;
    }

    public bool SendToServer(ReadOnlySpan<byte> message)
    {
        if (ContentMessage.TryRead(message, out var parsed) == VerifyError.None && parsed!.Body.Value is Proposal)
            Uploads++;
        return false;
    }

    public bool Route(PeerId player, ReadOnlySpan<byte> message)
    {
        if (Others.FirstOrDefault(other => other.Self == player) is not { IsBot: false } to)
            return false;
        var copy = message.ToArray();
        mesh.Later(4 * TestMesh.LatencyMs, () =>
        {
            if (
                to.ForgeLookup is { } forge
                && ContentMessage.TryRead(copy, out var parsed) == VerifyError.None
                && parsed!.Body.Value is Lookup lookup
            )
            {
                to.Route(Self, MessageBody.LookupResult(forge(lookup)).Pack());
            }
            else
            {
                to.Client.ReceiveRouted(Self, copy);
            }
        });
        return true;
    }

    private void Deliver(TestPeer to, byte[] message, bool isDirect) => mesh.Later(TestMesh.LatencyMs, () =>
        {
            if (isDirect && ContentMessage.TryRead(message, out var parsed) == VerifyError.None)
                to.Received.Add(parsed!.Body);
            if (!to.IsBot)
                to.Client.Receive(Self, message, isDirect);
        });

    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then)
    {
        var signature = _key.Sign(bytes);
        mesh.Later(SlowMs, () => then(signature));
    }

    public void Verify(
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    )
    {
        var isRight = EcdsaP256.Verify(publicKey, bytes, signature);
        mesh.Later(0, () => then(isRight));
    }

    public byte[] Saved { get; private set; } = [];

    public void Save(ReadOnlySpan<byte> state) => Saved = state.ToArray();

    public void Emit(ReadOnlySpan<byte> news)
    {
        Assert.Equal(VerifyError.None, StudioResponse.TryRead(news, out var answer));
        Events.AddRange(answer!.Assets);
    }
}
