using Egregore.Server.Operations;
using Orleans.Concurrency;
using Orleans.Runtime.Placement;

namespace Egregore.Cluster.Worlds;

/// <summary>Answers the console's requests on one node. Its key is the address of that node's silo.</summary>
internal interface IConsoleGrain : IGrainWithStringKey
{
    /// <summary>Returns null if the node is gone, so that this grain runs on another one.</summary>
    [AlwaysInterleave]
    Task<byte[]?> AskAsync(byte[] request);
}

internal sealed class ConsoleGrain(NodeAgent agent, ILocalSiloDetails silo) : Grain, IConsoleGrain
{
    /// <summary>A frozen node delays the console by this much.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns a node's address, and its reply or null.</summary>
    public static async Task<(string Node, byte[]? Reply)> AskAsync(
        IGrainFactory grains,
        ClusterMember node,
        byte[] request
    )
    {
        try
        {
            RequestContext.Set(IPlacementDirector.PlacementHintKey, node.SiloAddress);
            var grain = grains.GetGrain<IConsoleGrain>(node.SiloAddress.ToParsableString());
            return (node.Name, await grain.AskAsync(request).WaitAsync(AnswerTimeout));
        }
        // The console names the nodes that have not answered.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return (node.Name, null);
        }
    }

    public async Task<byte[]?> AskAsync(byte[] request)
    {
        if (this.GetPrimaryKeyString() == silo.SiloAddress.ToParsableString())
            return await Task.Run(() => agent.AnswerAsync(request));
        DeactivateOnIdle();
        return null;
    }
}
