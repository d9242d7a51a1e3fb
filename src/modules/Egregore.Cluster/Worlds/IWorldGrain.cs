using Orleans.Concurrency;

namespace Egregore.Cluster.Worlds;

/// <summary>Owns one world: where this grain is, the world runs. Its key is the world's name.</summary>
internal interface IWorldGrain : IGrainWithStringKey
{
    /// <summary>The address of the node it runs on, as players reach it.</summary>
    Task<string> WhereAsync();

    /// <summary>Gives a zone a message of another one, or a room an order, for a reply.</summary>
    [AlwaysInterleave]
    Task<byte[]> TellAsync(byte[] message);

    /// <summary>Runs a reducer in it, and returns the encoded result.</summary>
    [AlwaysInterleave]
    Task<byte[]> CallAsync(string reducer, byte[] arguments);
}
