using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;
using VoxelArena;

namespace Egregore.Client.Core.Tests.Support;

/// <summary>
/// A client core that moves only when the test moves it. This host records what the core does, and passes it on to the
/// virtual network.
/// </summary>
internal sealed class Puppet : IClientPlatform
{
    private readonly Arena _arena;

    public Puppet(Arena arena, VirtualClient client, string name)
    {
        (_arena, Client, Game) = (arena, client, new VoxelArenaGame());
        var options = new WorldOptions { Seed = arena.World.Options.Server.Seed };
        client.ClientCore = new ClientCore(
            Key.PublicKey,
            name,
            WorldDefinition.Of(Game, options),
            new ClientCoreOptions(),
            Id.Low,
            this,
            NowMs
        );
    }

    public VirtualClient Client { get; }

    public ClientCore ClientCore => Client.ClientCore;

    public EcdsaP256 Key => Client.Key;

    public PeerId Id => Key.Peer;

    /// <summary>The time on its own clock.</summary>
    public long NowMs => Client.NowMs;

    public bool HasJoined => ClientCore.IsLive && ClientCore.HasRows;

    public VoxelArenaGame Game { get; }

    /// <summary>The WebRTC signals that the core has accepted.</summary>
    public List<(PeerId To, SignalType Type)> Signals { get; } = [];

    /// <summary>How often it has signed something.</summary>
    public int Signatures { get; private set; }

    /// <summary>How often it has closed a link.</summary>
    public int HangUps { get; private set; }

    /// <summary>Its messages for the server itself.</summary>
    public List<(Kind Kind, byte[] Payload)> SentToServer { get; } = [];

    /// <summary>Its messages that the server is to relay.</summary>
    public List<(Kind Kind, byte[] Payload)> Relayed { get; } = [];

    /// <summary>The input messages that it has sent, each with its last tick and its send time.</summary>
    public List<(uint Tick, long AtMs)> InputsSent { get; } = [];

    /// <summary>The links in its newest report.</summary>
    public MeshLink[] Links => [.. Sent<MeshReport>(Kind.MeshReport).Last().Links];

    public static Kind? KindOf(byte[] message) =>
        EnvelopeCodec.TryRead(message, out var view) == VerifyError.None ? view.Header.Kind : null;

    /// <summary>Drops the server's messages of these kinds, so that the test can send its own.</summary>
    public void Ignore(params Kind[] kinds) => Client.Drops = message => kinds.Contains(KindOf(message)!.Value);

    /// <summary>Hands the core a message as if the server had sent it.</summary>
    public void Inject(Kind kind, byte[] payload, uint sequence = 1) =>
        ClientCore.ReceiveServer(Envelopes.Write(kind, sequence, payload), NowMs);

    /// <summary>The handle by which the server has introduced another player; 0 if it has not.</summary>
    public ushort HandleOf(Puppet other) => ClientCore.FindNeighbour(other.Id)?.Handle ?? 0;

    public void SendServer(ReadOnlySpan<byte> message)
    {
        Assert.Equal(VerifyError.None, EnvelopeCodec.TryRead(message, out var view));
        (view.HasTarget ? Relayed : SentToServer).Add((view.Header.Kind, view.Payload.ToArray()));
        RecordInputs(message);
        if (!view.HasTarget || !_arena.RelaysSignalsOnly || view.Header.Kind == Kind.Signal)
            Client.SendServer(message);
    }

    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message)
    {
        var bytes = message.ToArray();
        if (peer.IsNone)
            RecordInputs(message);
        else
            bytes = _arena.Tamper?.Invoke(Id, peer, bytes) ?? bytes;
        Client.SendLink(peer, channel, bytes);
    }

    public void Dial(PeerId peer, uint connection) => Client.Dial(peer, connection);

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid)
    {
        Signals.Add((peer, type));
        Client.RemoteSignal(peer, connection, type, data, mid);
    }

    public void HangUp(PeerId peer)
    {
        HangUps++;
        Client.HangUp(peer);
    }

    public void Sign(uint request, ReadOnlySpan<byte> bytes)
    {
        Signatures++;
        Client.Sign(request, bytes);
    }

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    ) => Client.Verify(request, publicKey, signature, bytes);

    private IEnumerable<T> Sent<T>(Kind kind)
        where T : class, IFlatTable<T> =>
        SentToServer
            .Where(entry => entry.Kind == kind)
            .Select(entry =>
            {
                Assert.Equal(
                    VerifyError.None,
                    T.TryRead(entry.Payload, VerifyLimits.OfSize(entry.Payload.Length), out var value)
                );
                return value!;
            });

    private void RecordInputs(ReadOnlySpan<byte> message)
    {
        EnvelopeCodec.TryRead(message, out var view);
        if (view.Header.Kind == Kind.Inputs)
            InputsSent.Add((view.Header.Sequence, NowMs));
        for (
            var batch = new BatchReader(view.Header.Kind == Kind.Batch ? view.Payload : []);
            batch.TryNext(out var part);

        )
        {
            RecordInputs(part);
        }
    }
}
