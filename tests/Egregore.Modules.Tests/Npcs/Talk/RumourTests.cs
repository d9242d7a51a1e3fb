using Egregore.Testing;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs.Tests.Talk;

public sealed class RumourTests
{
    private static readonly PeerId Thief = new(1, 1);

    private readonly TestWorld<Bazaar> _world = new();

    [Fact]
    public void A_rumour_halves_from_neighbour_to_neighbour_and_ends_with_its_deed()
    {
        PeerId[] row = [.. Enumerable.Range(0, 5).Select(i => _world.Add($"N{i}", x: 10 + (3 * i)))];
        var far = _world.Add("Far", x: 100);
        _world.Call(Bazaar.Calls.Do(row[0], Thief, "robbed", -40, seconds: 20));
        _world.Advance(seconds: 6);
        Assert.Equal([-40, -20, -10, -5, 0, 0], row.Append(far).Select(Opinion));

        var memories = _world.Rows<NpcMemory>();
        _world.Advance(seconds: 5);
        Assert.Equal(memories, _world.Rows<NpcMemory>());

        _world.Call(Bazaar.Calls.Place(far, 9));
        _world.Advance(seconds: 2);
        Assert.Equal(-20, Opinion(far));

        _world.Advance(seconds: 8);
        Assert.All(row.Append(far), npc => Assert.Equal(0, Opinion(npc)));
        _world.AssertReplays();
    }

    [Fact]
    public void Dialogs_tell_of_deeds_also_after_a_crash()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        var (mira, osk) = (_world.Add("Mira"), _world.Add("Osk", x: 11));
        _world.Call(Bazaar.Calls.Do(mira, ada.Id, "robbed", -30, 0));
        _world.Call(Bazaar.Calls.Do(mira, ada.Id, "robbed", -30, 0));
        _world.Restart();
        _world.Advance(seconds: 3);

        Assert.Equal("-30 true ", News(ada, osk));
        Assert.Equal("0 false Ada robbed Mira", News(bob, osk));
        Assert.Equal("0 false Ada robbed me", News(bob, mira));
        Assert.Empty(bob.Rows<NpcMemory>());

        string News(TestPlayer player, PeerId npc)
        {
            _world.Call(Bazaar.Calls.Place(player.Id, 10));
            player.Call(DialogsModule.Calls.StartDialog(npc));
            player.Choose("News");
            return player.DialogText();
        }
    }

    [Fact]
    public void Small_deeds_under_fresh_keys_do_not_make_an_NPC_forget_a_robbery()
    {
        var mira = _world.Add("Mira");
        _world.Call(Bazaar.Calls.Do(mira, Thief, "robbed", -40, 0));
        for (var i = 0u; i < 40; i++)
        {
            _world.Call(Bazaar.Calls.Do(mira, new PeerId(2, i), "greeted", 1, 0));
            _world.Call(Bazaar.Calls.Do(mira, Thief, $"waved {i}", 1, 0));
        }
        Assert.Equal(32, _world.Rows<NpcMemory>().Count);
        _world.Call(Bazaar.Calls.Note(mira, 100));
        Assert.Contains(_world.Rows<NpcMemory>(), memory => memory.Topic == "deed:robbed");
        Assert.InRange(Opinion(mira), -40, -33);
    }

    private int Opinion(PeerId npc) => _world.Call(Bazaar.Calls.OpinionOf(npc, Thief));
}
