using Egregore.Content;
using Egregore.Content.Sharing;

namespace Egregore.Tools.Scenarios.Sharing;

// Super-peers, and specialists who follow one kind. They differ from other players only in their options.
public sealed partial class SharingRun
{
    private const int KindCount = 5;

    private int _honestJoins;
    private int _ordinaryJoins;
    private int _specialistJoins;

    private static ContentKind KindAt(int number) => StandardContent.All[number % KindCount];

    private ContentOptions NextOptions()
    {
        var options = new ContentOptions { LibraryMax = _settings.Room };
        return Swarm.IsAmong(_honestJoins++, _settings.SuperPeers) ? options with { Breadth = SuperPeers.BreadthMax }
            : Swarm.IsAmong(_ordinaryJoins++, _settings.Specialists)
                ? options with
                {
                    Kinds = [KindAt(_specialistJoins++).Kind],
                }
            : options;
    }

    private List<Player> FollowersOf(ContentKind kind) => _honest.FindAll(player => player.Follows(kind));

    private SharingRole RoleOf(Player player)
    {
        var accepted = _assets.Values.Where(asset => asset.HasReached(player)).ToArray();
        return new(
            player.Options!.Breadth > 1 ? "super-peer"
                : player.Options.Kinds.IsEmpty ? "peer"
                : "specialist",
            Players: 1,
            accepted.Length,
            accepted.Count(asset => !player.Follows(asset.Kind!)),
            player.Content.Node.Archive.Entries.Count,
            player.Content.Node.HashTable.QueryCount
        );
    }
}
