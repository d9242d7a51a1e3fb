using Egregore.Content;
using Egregore.Content.Sharing;

namespace Egregore.Scenarios.Sharing;

// Super-peers, and specialists who follow one kind. They differ from other players only in their options.
public sealed partial class SharingRun
{
    private const int KindCount = 5;
    private const int SuperPeerKeptMax = 16_000;

    private int _honestJoins;
    private int _ordinaryJoins;
    private int _specialistJoins;

    private static ContentKind KindAt(int number) => StandardContent.All[number % KindCount];

    private ContentOptions NextOptions()
    {
        var options = new ContentOptions { ThingsMax = _settings.Room, SuperPeerAfterMs = _settings.WarmupMs / 2 };
        return Swarm.IsAmong(_honestJoins++, _settings.SuperPeers) ? options with { KeptMax = SuperPeerKeptMax }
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
        var accepted = _things.Values.Where(thing => thing.HasReached(player)).ToArray();
        return new(
            player.Options!.Breadth > 1 ? "super-peer"
                : player.Options.Kinds.IsEmpty ? "peer"
                : "specialist",
            Players: 1,
            accepted.Length,
            accepted.Count(thing => !player.Follows(thing.Kind!)),
            player.Content.KeptCount,
            player.Content.QueryCount
        );
    }
}
