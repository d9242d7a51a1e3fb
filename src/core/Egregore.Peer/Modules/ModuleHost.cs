using System.Text;
using Egregore.Mesh;
using Egregore.Modules;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>The client core, as one <see cref="ClientModule"/> sees it.</summary>
internal sealed class ModuleHost(ClientCore client, string name, ClientModule module) : IJudgeHost
{
    private const int PlayersMax = 1_024;
    private const int EnvelopeBytes = 256;

    /// <summary>A player has no weight for this long after an illegal move, in milliseconds.</summary>
    private const int ForgivenMs = 60_000;

    public delegate void Callback<in T>(ClientModule module, T argument, ReadOnlySpan<byte> bytes);

    public string Name => name;

    public byte[] NameUtf8 { get; } = Encoding.UTF8.GetBytes(name);

    public ClientModule Module => module;

    public PeerId Self => client.Self;

    public ReadOnlyMemory<byte> PublicKey => client.PublicKey;

    public long NowMs => client.NowMs + client.TruthOffsetMs;

    public IReadOnlyList<PeerId> Players
    {
        get
        {
            var members = new MeshMember[Math.Min(PlayersMax, client.Mesh.MemberCount)];
            var count = client.Mesh.CopyMembers(members);
            return Array.ConvertAll(members[..count], static member => member.Peer);
        }
    }

    public IReadOnlyList<PeerId> Linked
    {
        get
        {
            var links = new LinkStats[32];
            var count = client.Mesh.CopyLinks(links);
            return Array.ConvertAll(links[..count], static link => link.Peer);
        }
    }

    public TrustSnapshot? Trust => client.Modules.Trust;

    public WorldDefinition Definition => client.World;

    public bool HasServer => client.Server.IsLive;

    public bool RunsKernels => client.Host.RunsKernels;

    /// <summary>Calls the module. Any player can send it bytes, so its exception must not end the client.</summary>
    public void Guard<T>(T argument, ReadOnlySpan<byte> bytes, Callback<T> call)
    {
        try
        {
            call(module, argument, bytes);
        }
        catch (Exception e) when (client.Modules.Catches(e))
        {
            client.Modules.RaiseFailed(name, e);
        }
    }

    /// <summary>Returns whether to forward the message.</summary>
    public bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect)
    {
        try
        {
            return module.Receive(from, message, isDirect);
        }
        catch (Exception e) when (client.Modules.Catches(e))
        {
            client.Modules.RaiseFailed(name, e);
            return false;
        }
    }

    public int WeightOf(PeerId player) =>
        client.Nearby.IsRemoved(player)
        || (client.Nearby.Find(player) is { } seen && client.NowMs - seen.CheatedAtMs < ForgivenMs)
            ? 0
            : 1;

    public int Random(int exclusiveMax) => client.Modules.Random.Next(exclusiveMax);

    public bool Publish(ReadOnlySpan<byte> message)
    {
        var body = Pack(message);
        return body.Length + EnvelopeBytes <= client.Options.Mesh.GossipBodyBytesMax
            && client.Permissions.HasMesh
            && client.Modules.Speakers.MaySpeak(client.NowMs)
            && client.Mesh.Publish(ClientModules.Topic, body, client.NowMs) is SendResult.Sent or SendResult.NoLink;
    }

    public bool Send(PeerId player, ReadOnlySpan<byte> message) =>
        client.Mesh.Send(player, Kind.ContentShare, 0, Pack(message), Reliability.Reliable) == SendResult.Sent;

    public bool Route(PeerId player, ReadOnlySpan<byte> message) =>
        client.Mesh.SendAcross(player, Pack(message)) == SendResult.Sent;

    public bool SendToServer(ReadOnlySpan<byte> message) => client.Modules.SendToServer(name, message, client.NowMs);

    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then)
    {
        if (client.Modules.Crypto.CanSign)
            client.Modules.Crypto.Sign(bytes, Guarded(then));
        else
            then(default);
    }

    public void Verify(
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    )
    {
        if (client.Modules.Crypto.CanVerify)
            client.Modules.Crypto.Verify(publicKey, signature, bytes, Guarded(then));
        else
            then(false);
    }

    public void Remove(PeerId player) => client.Nearby.Shun(player, client.NowMs);

    public void Admit(PeerId player) => client.Nearby.Admit(player);

    public byte[]? RunKernel(ReadOnlyMemory<byte> kernel, ReadOnlySpan<byte> input, long fuelMax, int outputBytesMax) =>
        client.Host.RunKernel(kernel, input, fuelMax, outputBytesMax);

    public void Save(ReadOnlySpan<byte> state) => client.Modules.RaiseSaved(name, state);

    public void Emit(ReadOnlySpan<byte> data) => client.Modules.RaiseEmitted(name, data);

    private Action<T> Guarded<T>(Action<T> then) => result => Guard(0, [], (_, _, _) => then(result));

    private byte[] Pack(ReadOnlySpan<byte> message) =>
        new ContentShare { Id = name, Body = message.ToArray() }.ToArray();
}
