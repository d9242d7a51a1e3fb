using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using static Egregore.Server.Core.Tests.Support.Spies;

namespace Egregore.Server.Core.Tests;

/// <summary>Who receives the rows of tables with an owner or a visibility method.</summary>
public sealed class HiddenRowTests
{
    private readonly TestWorld<Spies> _world = new();
    private readonly TestPlayer _ada;
    private readonly TestPlayer _bob;

    public HiddenRowTests() => (_ada, _bob) = (_world.Join("Ada", "blue"), _world.Join("Bob", "blue"));

    [Fact]
    public void Only_the_owner_receives_a_row_also_after_a_reload_and_a_restart()
    {
        _ada.Call(Calls.Hold("ace"));
        _bob.Call(Calls.Hold("king"));
        Assert.Equal([new Hand(_ada.Id, "ace")], _ada.Rows<Hand>());
        Assert.Equal([new Hand(_bob.Id, "king")], _bob.Rows<Hand>());

        var ada = _ada.Reload();
        Assert.Equal([new Hand(ada.Id, "ace")], ada.Rows<Hand>());
        _world.Restart();
        _world.AdvanceUntil(() => ada.IsConnected && _bob.IsConnected);
        ada.Call(Calls.Hold("two"));
        Assert.Equal([new Hand(ada.Id, "two")], ada.Rows<Hand>());
        Assert.Equal([new Hand(_bob.Id, "king")], _bob.Rows<Hand>());
    }

    [Fact]
    public void A_row_moves_to_its_new_owner_and_nobody_sees_a_row_without_one()
    {
        _ada.Call(Calls.Draw(1, 7, "seven"));
        _ada.Call(Calls.Give(1, _bob.Id));
        _world.Advance(seconds: 0.2);
        Assert.Null(_ada.Sees<Card>(1));
        Assert.Equal("seven", _bob.Sees<Card>(1)?.Text);

        _bob.Call(Calls.Give(1, default));
        Assert.Empty(_ada.Rows<Card>().Concat(_bob.Rows<Card>()));
        Assert.Single(_world.Rows<Card>("blue"));
    }

    [Fact]
    public void The_owner_always_sees_a_row_and_the_method_decides_for_others()
    {
        foreach (var isSprung in (bool[])[false, true, false])
        {
            _ada.Call(Calls.Lay(1, "pit", isSprung));
            _world.Advance(seconds: 0.2);
            Assert.NotNull(_ada.Sees<Trap>(1));
            Assert.Equal(isSprung, _bob.Sees<Trap>(1) is not null);
        }
    }

    [Fact]
    public void Rows_appear_and_disappear_when_a_table_changes_that_the_method_reads()
    {
        _ada.Call(Calls.Write(1, team: 1, 0, "north"));
        _ada.Call(Calls.Write(2, team: 2, 0, "south"));
        Assert.Empty(_bob.Rows<Plan>());

        _bob.Call(Calls.Enlist(1, ""));
        Assert.Equal("north", Assert.Single(_bob.Rows<Plan>()).Text);
        _bob.Call(Calls.Enlist(2, ""));
        Assert.Equal("south", Assert.Single(_bob.Rows<Plan>()).Text);
        Assert.Empty(_ada.Rows<Plan>());
    }

    [Fact]
    public void A_player_who_was_offline_loses_and_gains_the_rows_that_changed_hands()
    {
        _bob.Call(Calls.Draw(1, 7, "seven"));
        _bob.IsOffline = true;
        _world.Advance(seconds: 0.2);
        _ada.Call(Calls.Give(1, _ada.Id));
        _ada.Call(Calls.Draw(2, 8, "eight"));
        _ada.Call(Calls.Give(2, _bob.Id));

        _bob.IsOffline = false;
        _world.AdvanceUntil(() => _bob.Rows<Card>() is [{ Text: "eight" }]);
    }

    [Theory]
    [InlineData(BrokenTeam, "a bug")]
    [InlineData(WritingTeam, "written only by reducers")]
    public void A_method_that_throws_or_writes_hides_the_row_and_is_logged(int team, string says)
    {
        _world.ExpectsExceptions = true;
        _ada.Call(Calls.Enlist(1, ""));
        _ada.Call(Calls.Write(1, team, 0, "lost"));
        _ada.Call(Calls.Write(2, 1, 0, "north"));

        Assert.Equal("north", Assert.Single(_ada.Rows<Plan>()).Text);
        Assert.Equal(2, _world.Rows<Plan>("blue").Count);
        Assert.Contains(_world.Log, line => line.Contains("of the table plans failed") && line.Contains(says));
    }

    [Fact]
    public void A_prediction_sees_only_the_callers_rows_and_the_server_corrects_it()
    {
        _ada.Call(Calls.Draw(1, 7, "seven"));
        _bob.Call(Calls.Draw(2, 8, "eight"));

        var call = _ada.BeginCall(Calls.CountCards());
        Assert.Equal("1 cards", _ada.Sees<Hand>(_ada.Id)?.Text);
        call.Wait();
        Assert.Equal("2 cards", _ada.Sees<Hand>(_ada.Id)?.Text);

        // The prediction rejects this call, and the server accepts it.
        _ada.Call(Calls.Give(2, _ada.Id));
        Assert.Equal(2, _ada.Rows<Card>().Count);
    }
}
