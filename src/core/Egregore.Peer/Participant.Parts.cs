using System.Text;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

// What a game brings along (GamePart): its messages travel by gossip to all, or over one link, marked with its name.
public sealed partial class Participant
{
    private const byte PartsTopic = 2;
    private const int PlayersMax = 1_024;
    private const int EnvelopeBytes = 256;
    private const int ForgivenMs = 60_000;

    private readonly List<PartHost> _parts = [];
    private readonly Dictionary<uint, Action<ReadOnlyMemory<byte>>> _partsToSign = [];
    private readonly Dictionary<uint, Action<bool>> _partsToVerify = [];
    private readonly DeterministicRandom _partsRandom;
    private readonly Speakers _partSpeakers;
    private TrustSnapshot? _trust;

    /// <summary>Raised when a part tells the game's page something.</summary>
    public event Action<GamePart, ReadOnlyMemory<byte>>? PartSaid;

    /// <summary>Raised when a part wants something to be kept, in place of what was kept before.</summary>
    public event Action<GamePart, ReadOnlyMemory<byte>>? PartKept;

    /// <summary>The parts, in the order in which they were added.</summary>
    public GamePart[] Parts => [.. _parts.ConvertAll(static part => part.Part)];

    /// <summary>Takes a part of the game along from now on.</summary>
    public void Add(GamePart part)
    {
        var host = new PartHost(this, part);
        _parts.Add(host);
        part.Begin(host);
        AskForTrust();
    }

    /// <summary>Asks a part, as the game's page does.</summary>
    public byte[] Ask(GamePart part, ReadOnlySpan<byte> question, long nowMs)
    {
        _output.NowMs = nowMs;
        return part.Ask(question);
    }

    /// <summary>Gives a part what was kept of it.</summary>
    public void Restore(GamePart part, ReadOnlySpan<byte> kept, long nowMs)
    {
        _output.NowMs = nowMs;
        part.Restore(kept);
    }

    /// <summary>Only parts weigh players, so a game without them is sent no snapshot.</summary>
    private void AskForTrust()
    {
        if (TruthLive && _parts.Count > 0)
            SendToTruth(Kind.Trust, Encode(new TrustSnapshot { Time = _trust?.Time ?? 0 }));
    }

    /// <summary>Sends what a neighbour can provoke, within a rate that leaves the player's allowance alone.</summary>
    private void SendReport(Kind kind, ReadOnlySpan<byte> message)
    {
        if (_relayed.MayReport(message.Length, _output.NowMs))
            SendToTruth(kind, message);
        else
            Stats.ReportsDropped++;
    }

    /// <summary>Tells truth who breaks the rules, or the parts while there is no truth.</summary>
    private void Report(Kind kind, byte[] message)
    {
        if (TruthLive)
        {
            SendReport(kind, message);
            return;
        }

        foreach (var part in _parts)
            part.Part.Notice(kind, message);
    }

    private GossipVerdict JudgeForPart(in GossipMessage message) =>
        _partSpeakers.Admits(message.Origin, _output.NowMs)
        && ReceiveForPart(message.Origin, message.Body, isDirect: false)
            ? GossipVerdict.Accept
            : GossipVerdict.Ignore;

    /// <summary>Whether the message is worth passing on. What is for parts that are not here is for others.</summary>
    private bool ReceiveForPart(PeerId from, ReadOnlySpan<byte> message, bool isDirect)
    {
        if (ContentShareView.TryRead(message, out var share) != VerifyError.None)
            return false;
        foreach (var part in _parts)
        {
            if (share.IdUtf8.SequenceEqual(part.NameUtf8))
                return part.Part.Receive(from, share.Body, isDirect);
        }

        return true;
    }

    private void ReceiveRoutedForPart(PeerId from, ReadOnlySpan<byte> message)
    {
        if (ContentShareView.TryRead(message, out var share) != VerifyError.None)
            return;
        foreach (var part in _parts)
        {
            if (share.IdUtf8.SequenceEqual(part.NameUtf8))
                part.Part.ReceiveRouted(from, share.Body);
        }
    }

    private sealed class PartHost(Participant owner, GamePart part) : IJudgeHost
    {
        public GamePart Part => part;

        public byte[] NameUtf8 { get; } = Encoding.UTF8.GetBytes(part.Name);

        public PeerId Self => owner.Self;

        public ReadOnlyMemory<byte> PublicKey => owner.PublicKey;

        public long NowMs => owner._output.NowMs + owner.TruthOffsetMs;

        public IReadOnlyList<PeerId> Players
        {
            get
            {
                var members = new MeshMember[Math.Min(PlayersMax, owner._mesh.MemberCount)];
                var count = owner._mesh.CopyMembers(members);
                return Array.ConvertAll(members[..count], static member => member.Peer);
            }
        }

        public IReadOnlyList<PeerId> Linked
        {
            get
            {
                var links = new LinkStats[32];
                var count = owner._mesh.CopyLinks(links);
                return Array.ConvertAll(links[..count], static link => link.Peer);
            }
        }

        /// <summary>Everybody counts the same, except those who are seen to break the rules.</summary>
        public int WeightOf(PeerId player) =>
            owner._removed.Contains(player)
            || (owner.FindNeighbour(player) is { } seen && owner._output.NowMs - seen.RejectedAtMs < ForgivenMs)
                ? 0
                : 1;

        public TrustSnapshot? Trust => owner._trust;

        public int Random(int exclusiveMax) => owner._partsRandom.Next(exclusiveMax);

        public bool Publish(ReadOnlySpan<byte> message)
        {
            var body = Pack(message);
            return body.Length + EnvelopeBytes <= owner._options.Mesh.GossipBodyBytesMax
                && owner._partSpeakers.MaySpeak(owner._output.NowMs)
                && owner._mesh.Publish(PartsTopic, body, owner._output.NowMs) is SendResult.Sent or SendResult.NoLink;
        }

        public bool Send(PeerId player, ReadOnlySpan<byte> message) =>
            owner._mesh.Send(player, Kind.ContentShare, 0, Pack(message), Reliability.Reliable) == SendResult.Sent;

        public bool Route(PeerId player, ReadOnlySpan<byte> message) =>
            owner._mesh.SendAcross(player, Pack(message)) == SendResult.Sent;

        public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then)
        {
            if (owner._partsToSign.Count >= owner._options.CryptoPendingMax)
            {
                then(default);
                return;
            }

            var request = owner.NextRequest();
            owner._partsToSign[request] = then;
            owner._host.Sign(request, bytes);
        }

        public void Verify(
            ReadOnlySpan<byte> publicKey,
            ReadOnlySpan<byte> signature,
            ReadOnlySpan<byte> bytes,
            Action<bool> then
        )
        {
            if (owner._partsToVerify.Count >= owner._options.CryptoPendingMax)
            {
                then(false);
                return;
            }

            var request = owner.NextRequest();
            owner._partsToVerify[request] = then;
            owner._host.Verify(request, publicKey, signature, bytes);
        }

        public IReflexRules Rules => owner._rules;

        public bool HasServer => owner.TruthLive;

        public void Accuse(ReadOnlySpan<byte> accusation)
        {
            if (owner.TruthLive)
                owner.SendToTruth(Kind.Accusation, accusation);
        }

        public void Remove(PeerId player) => owner.Shun(player, owner._output.NowMs);

        public void Admit(PeerId player) => owner._removed.Remove(player);

        public bool RunsKernels => owner._host.RunsKernels;

        public byte[]? RunKernel(
            ReadOnlyMemory<byte> kernel,
            ReadOnlySpan<byte> input,
            long fuelMax,
            int outputBytesMax
        ) => owner._host.RunKernel(kernel, input, fuelMax, outputBytesMax);

        public void Keep(ReadOnlySpan<byte> state) => owner.PartKept?.Invoke(part, state.ToArray());

        public void Tell(ReadOnlySpan<byte> news) => owner.PartSaid?.Invoke(part, news.ToArray());

        private byte[] Pack(ReadOnlySpan<byte> message) =>
            new ContentShare { Id = part.Name, Body = message.ToArray() }.ToArray();
    }
}
