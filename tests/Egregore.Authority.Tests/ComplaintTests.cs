using Egregore.Authority.Tests.Support;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World.Interest;

namespace Egregore.Authority.Tests;

/// <summary>
/// Under hybrid authority, Ada's receipts let 20 players batch their inputs. Eve sees them too, and complains.
/// </summary>
public sealed class ComplaintTests
{
    private readonly TestWorld _world = LineWorld.Start(LineWorld.Hybrid);
    private readonly RawClient _ada;
    private readonly RawClient _eve;
    private readonly RawClient[] _players;

    public ComplaintTests()
    {
        _players = [.. Enumerable.Range(0, 20).Select(_ => RawClient.Join(_world))];
        (_ada, _eve) = (RawClient.Join(_world), RawClient.Join(_world));
        for (var second = 0; second < 4; second++)
            PlaySecond();
        Assert.Equal(0, PlaySecond());
    }

    [Theory]
    [InlineData(Kind.Receipts)]
    [InlineData(Kind.MissingPlayers)]
    [InlineData(Kind.Vote)]
    public void Complaints_make_nobody_stream(Kind complaint)
    {
        for (var second = 0; second < 20; second++)
        {
            Complain(complaint);
            Assert.Equal(0, PlaySecond());
        }

        Assert.All(_players, player => Assert.Null(_world.Conduct().PenaltyOf(player.Id, _world.NowMs)));
    }

    // Such a vote makes all viewers draw its player from the server, so the limit of 20 votes an hour bounds it.
    [Fact]
    public void A_voter_with_a_third_of_the_weight_causes_only_twenty_streams_of_ten_seconds()
    {
        _world.Praise(hours: 12, [_eve.Id]);
        var streaming = new int[30];
        for (var second = 0; second < streaming.Length; second++)
        {
            Complain(Kind.Vote);
            streaming[second] = PlaySecond();
        }

        Assert.Equal(20, streaming[0]);
        Assert.All(streaming[12..], count => Assert.Equal(0, count));
    }

    [Fact]
    public void A_missing_player_is_shown_by_the_server()
    {
        var missing = _players[0];
        _eve.Drain();
        _eve.Send(Kind.MissingPlayers, new MissingPlayers { Handles = [missing.Handle] });
        Assert.Equal(0, PlaySecond());

        missing.Walk(new(50), ticks: 2);
        var reader = new MotionSnapshotReader(lookBytes: 6);
        _eve.Receive(Kind.Snapshot, snapshot => snapshot.OnlyRecord(reader) == (missing.Handle, 100, 0, 0));
        Assert.DoesNotContain(_ada.Drain(), message => message.Kind == Kind.Snapshot);
    }

    [Fact]
    public void Players_stream_when_no_neighbour_confirms_them_and_their_own_receipts_do_not_count()
    {
        for (var second = 0; second < 6; second++)
        {
            foreach (var player in _players)
                player.SendReceipts([player]);
            _world.Advance(seconds: 1);
        }

        Assert.DoesNotContain(_players, player => player.MayBatch);
    }

    [Fact]
    public void Complaints_about_players_out_of_sight_have_no_effect_and_reveal_nothing()
    {
        _eve.Teleport(5_000 * 256);
        for (var second = 0; second < 7; second++)
            PlaySecond();
        _eve.Drain();
        foreach (var kind in (Kind[])[Kind.Receipts, Kind.MissingPlayers, Kind.Vote])
            Complain(kind);
        Assert.Equal(0, PlaySecond() + PlaySecond());
        Assert.DoesNotContain(_eve.Drain(), message => message.Kind is Kind.Snapshot or Kind.ServerFeed);
    }

    /// <summary>Returns how many players stream at the end of that second.</summary>
    private int PlaySecond()
    {
        _ada.SendReceipts(_players);
        _world.Advance(seconds: 1);
        return _players.Count(player => !player.MayBatch);
    }

    private void Complain(Kind kind)
    {
        switch (kind)
        {
            case Kind.Receipts:
                _eve.SendReceipts(_players, errorX: 1_000);
                break;
            case Kind.MissingPlayers:
                _eve.Send(kind, new MissingPlayers { Handles = [.. _players.Select(player => player.Handle)] });
                break;
            default:
                foreach (var player in _players)
                    _eve.Send(kind, new Vote { Peer = player.Id });
                break;
        }
    }
}
