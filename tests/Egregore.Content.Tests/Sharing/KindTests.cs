using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Players who care for some kinds of things only.</summary>
public sealed class KindTests
{
    private static readonly ContentOptions Quests = new() { Kinds = ["quest"] };

    private readonly Town _town = new();

    [Fact]
    public void Whoever_cares_for_quests_votes_on_quests_and_keeps_nothing_else()
    {
        var all = Enumerable.Range(0, 5).Select(i => _town.Add($"{i}")).ToArray();
        var few = Enumerable.Range(0, 3).Select(i => _town.Add($"{i}", Quests)).ToArray();
        var (map, quest) = (Share(all[0], ThingType.Map), Share(all[0], ThingType.Quest));
        Assert.All(all, one => Assert.Equal((true, true), (one.Part.Has(map), one.Part.Has(quest))));
        Assert.All(few, one => Assert.Equal((false, true), (one.Part.Has(map), one.Part.Has(quest))));

        // Newcomers compare libraries.
        var (late, lateForQuests) = (_town.Add("Late"), _town.Add("Late", Quests));
        _town.Run(4_000);
        Assert.Equal((true, true), (late.Part.Has(map), late.Part.Has(quest)));
        Assert.Equal((false, true), (lateForQuests.Part.Has(map), lateForQuests.Part.Has(quest)));
        Assert.All(ProposalsTo(lateForQuests), proposal => Assert.Equal(quest, ContentId.Of(proposal.Creation.Span)));
        foreach (var proposal in ProposalsTo(late))
        {
            var isAsked = proposal.Electors.Any(elector => few.Any(one => one.Self == elector.Member));
            Assert.Equal(ContentId.Of(proposal.Creation.Span) == quest, isAsked);
        }

        // What the player makes is another matter.
        var item = Share(few[0], ThingType.Item);
        Assert.Equal((true, false, true), (few[0].Part.Has(item), few[1].Part.Has(item), all[0].Part.Has(item)));
    }

    [Fact]
    public void Each_of_a_games_own_kinds_is_a_sub_network()
    {
        var runes = new Content<Rune>();
        var town = new Town { Kinds = [Armoury.Weapons, runes] };
        var (ada, _) = (town.Add("Ada"), town.Add("Bob"));
        var smith = town.Add("Smith", new() { Kinds = ["weapon"] });
        byte[][] assets = [Armoury.Weapons.Encode(new("Axe", 3)), runes.Encode(new(Element.Ice, 0.2f))];
        Assert.All(assets, asset => Assert.Null(ada.Part.Share(asset)));
        town.Run(3_000);
        Assert.Equal(2, ada.Part.Count);
        Assert.Equal([true, false], assets.Select(asset => smith.Part.Has(ContentId.Of(asset))));
        Assert.EndsWith("are weapon, rune.", Assert.Throws<ArgumentException>(() => town.Add("Eve", Quests)).Message);
    }

    private ContentId Share(Villager villager, ThingType kind)
    {
        var thing = ContentGenerator.Make(new Recipe(kind, 7)).ToArray();
        Assert.Null(villager.Part.Share(thing));
        _town.Run(500);
        return ContentId.Of(thing);
    }

    private static Proposal[] ProposalsTo(Villager villager)
    {
        var certificates = villager.Letters.Select(word => word.Value).OfType<Certificate>().ToArray();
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
