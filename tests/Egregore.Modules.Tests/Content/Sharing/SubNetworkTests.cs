using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Peers that join only some kinds of assets.</summary>
public sealed class SubNetworkTests
{
    private static readonly ContentOptions Quests = new() { Kinds = ["quest"] };

    private readonly TestMesh _mesh = new();

    [Fact]
    public void A_peer_in_the_sub_network_of_quests_votes_on_and_stores_only_quests()
    {
        var all = Enumerable.Range(0, 5).Select(i => _mesh.Add($"{i}")).ToArray();
        var few = Enumerable.Range(0, 3).Select(i => _mesh.Add($"{i}", Quests)).ToArray();
        var (map, quest) = (Share(all[0], AssetDataType.Map), Share(all[0], AssetDataType.Quest));
        Assert.All(all, one => Assert.Equal((true, true), (one.Client.Has(map), one.Client.Has(quest))));
        Assert.All(few, one => Assert.Equal((false, true), (one.Client.Has(map), one.Client.Has(quest))));

        // Newcomers compare libraries.
        var (late, lateForQuests) = (_mesh.Add("Late"), _mesh.Add("Late", Quests));
        _mesh.Run(4_000);
        Assert.Equal((true, true), (late.Client.Has(map), late.Client.Has(quest)));
        Assert.Equal((false, true), (lateForQuests.Client.Has(map), lateForQuests.Client.Has(quest)));
        Assert.All(ProposalsTo(lateForQuests), proposal => Assert.Equal(quest, ContentId.Of(proposal.Asset.Span)));
        foreach (var proposal in ProposalsTo(late))
        {
            var isElector = proposal.Electors.Any(elector => few.Any(one => one.Self == elector.Member));
            Assert.Equal(ContentId.Of(proposal.Asset.Span) == quest, isElector);
        }

        // A player's own assets stay in the library, whatever their kind.
        var item = Share(few[0], AssetDataType.Item);
        Assert.Equal((true, false, true), (few[0].Client.Has(item), few[1].Client.Has(item), all[0].Client.Has(item)));
    }

    [Fact]
    public void Each_of_a_games_own_kinds_is_a_sub_network()
    {
        var runes = new Content<Rune>();
        var mesh = new TestMesh { Kinds = [Armoury.Weapons, runes] };
        var (ada, _) = (mesh.Add("Ada"), mesh.AddVoters(3));
        var smith = mesh.Add("Smith", new() { Kinds = ["weapon"] });
        byte[][] assets = [Armoury.Weapons.Encode(new("Axe", 3)), runes.Encode(new(Element.Ice, 0.2f))];
        Assert.All(assets, asset => Assert.Null(ada.Client.Share(asset)));
        mesh.Run(3_000);
        Assert.Equal(2, ada.Client.Count);
        Assert.Equal([true, false], assets.Select(asset => smith.Client.Has(ContentId.Of(asset))));
        Assert.EndsWith("are weapon, rune.", Assert.Throws<ArgumentException>(() => mesh.Add("Eve", Quests)).Message);
    }

    private ContentId Share(TestPeer peer, AssetDataType kind)
    {
        var asset = ContentGenerator.Make(new Recipe(kind, 7)).ToArray();
        Assert.Null(peer.Client.Share(asset));
        _mesh.Run(500);
        return ContentId.Of(asset);
    }

    private static Proposal[] ProposalsTo(TestPeer peer)
    {
        var certificates = peer.Received.Select(body => body.Value).OfType<Certificate>().ToArray();
        Assert.NotEmpty(certificates);
        return
        [
            .. certificates.Select(certificate =>
            {
                Assert.Equal(VerifyError.None, Proposal.TryRead(certificate.Proposal.Span, out var proposal));
                return proposal!;
            }),
        ];
    }
}
