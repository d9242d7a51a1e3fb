using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Protocol;
using Egregore.Server;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Payments.Tests.Support;

/// <summary>Assets of the sample Labyrinth.</summary>
internal static class Mazes
{
    public static byte[] Maze(ulong seed) => Labyrinth.Mazes.Encode(Labyrinth.Mazes.Generate!(new(seed)));

    /// <summary>Stores an asset as the server does after it has verified an upload, and returns its id.</summary>
    public static async Task<string> ShareAsync(EgregoreServer server, PeerId author, byte[] asset, string name = "")
    {
        var upload = new Proposal { Asset = asset, Author = (Member)author }.ToArray();
        await server
            .Services.GetRequiredService<EgregoreWorlds>()
            .CallAsync(ContentModule.Calls.AddSignedAsset(upload, name));
        return $"{ContentId.Of(asset)}";
    }
}
