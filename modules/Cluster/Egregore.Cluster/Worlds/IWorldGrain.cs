using Orleans.Concurrency;

namespace Egregore.Cluster.Worlds;

/// <summary>Owns one world, which runs on the node of this grain. Its key is the world's name.</summary>
internal interface IWorldGrain : IGrainWithStringKey
{
    /// <summary>The address of the node it runs on, as players reach it.</summary>
    Task<string> WhereAsync();

    /// <summary>Delivers another zone's message to a zone, or a command to a room, and returns the reply.</summary>
    [AlwaysInterleave]
    Task<byte[]> TellAsync(byte[] message);

    /// <summary>Runs a reducer in it, and returns the encoded result.</summary>
    [AlwaysInterleave]
    Task<byte[]> CallAsync(string reducer, byte[] arguments);
}
