using System.Text;
using Egregore.Client.Core.Mesh;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Client.Core;

/// <summary>The client core, as one <see cref="ClientModule"/> sees it.</summary>
internal sealed class ClientModuleContext(
    ClientContext context,
    ServerSession server,
    PeerNetwork? network,
    NeighbourTable neighbours,
    ClientModules modules,
    string name,
    ClientModule module
) : IJudgeContext
{
    private const int EnvelopeBytes = 256;

    /// <summary>A player has no weight for this long after an illegal move, in milliseconds.</summary>
    private const int ForgivenMs = 60_000;

    public delegate void Callback<in T>(ClientModule module, T argument, ReadOnlySpan<byte> bytes);

    public string Name => name;

    public byte[] NameUtf8 { get; } = Encoding.UTF8.GetBytes(name);

    public ClientModule Module => module;

    public PeerId Self => context.Self;

    public ReadOnlyMemory<byte> PublicKey => context.PublicKey;

    public long NowMs => server.TimeMs;

    public IReadOnlyList<PeerId> Players => network?.Mesh.Members() ?? [];

    public IReadOnlyList<PeerId> Linked =>
        Array.ConvertAll([.. network?.Mesh.Links ?? []], static (PeerLink link) => link.Peer);

    public TrustSnapshot? Trust => modules.Trust;

    public WorldDefinition Definition => context.World;

    public bool HasServer => server.IsLive;

    public bool RunsKernels => context.Platform.RunsKernels;

    /// <summary>Calls the module. Any player can send it bytes, so its exception must not end the client.</summary>
    public void Guard<T>(T argument, ReadOnlySpan<byte> bytes, Callback<T> call)
    {
        try
        {
            call(module, argument, bytes);
        }
        catch (Exception e) when (modules.ShouldCatch(e))
        {
            modules.RaiseFailed(name, e);
        }
    }

    /// <summary>Returns whether to forward the message.</summary>
    public bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect)
    {
        try
        {
            return module.Receive(from, message, isDirect);
        }
        catch (Exception e) when (modules.ShouldCatch(e))
        {
            modules.RaiseFailed(name, e);
            return false;
        }
    }

    public int WeightOf(PeerId player) =>
        neighbours.IsRemoved(player)
        || (neighbours.Find(player) is { } seen && context.NowMs - seen.CheatedAtMs < ForgivenMs)
            ? 0
            : 1;

    public int Random(int exclusiveMax) => modules.Random.Next(exclusiveMax);

    public bool Publish(ReadOnlySpan<byte> message)
    {
        var body = Pack(message);
        return body.Length + EnvelopeBytes <= MeshNode.GossipBytesMax
            && network is { Permissions.HasMesh: true }
            && modules.Limiter.MayPublish(context.NowMs, body.Length)
            && network.Mesh.Publish(GossipTopic.Module, body);
    }

    public bool Send(PeerId player, ReadOnlySpan<byte> message) =>
        network?.Mesh.Send(player, Kind.ContentShare, 0, Pack(message), Reliability.Reliable) == true;

    public bool Route(PeerId player, ReadOnlySpan<byte> message) =>
        network?.Mesh.Route(player, Kind.ContentShare, Pack(message)) == true;

    public bool SendToServer(ReadOnlySpan<byte> message) => modules.SendToServer(name, message, context.NowMs);

    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then)
    {
        if (modules.Crypto.CanSign)
            modules.Crypto.Sign(bytes, Guarded(then));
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
        if (modules.Crypto.CanVerify)
            modules.Crypto.Verify(publicKey, signature, bytes, Guarded(then));
        else
            then(false);
    }

    public void Remove(PeerId player)
    {
        network?.Close(player);
        neighbours.Remove(player);
    }

    public void Admit(PeerId player) => neighbours.Admit(player);

    public byte[]? RunKernel(ReadOnlyMemory<byte> kernel, ReadOnlySpan<byte> input, long fuelMax, int outputBytesMax) =>
        context.Platform.RunKernel(kernel, input, fuelMax, outputBytesMax);

    public void Save(ReadOnlySpan<byte> state) => modules.RaiseSaved(name, state);

    public void Emit(ReadOnlySpan<byte> data) => modules.RaiseEmitted(name, data);

    private Action<T> Guarded<T>(Action<T> then) => result => Guard(0, [], (_, _, _) => then(result));

    private byte[] Pack(ReadOnlySpan<byte> message) =>
        new ContentShare { Id = name, Body = message.ToArray() }.ToArray();
}
