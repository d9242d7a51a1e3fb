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
    private TestWorld _world = null!;
    private RawClient _ada = null!;
    private RawClient _eve = null!;
    private RawClient[] _players = [];

    [Theory]
    [InlineData(5, Kind.Receipts)]
    [InlineData(5, Kind.MissingPlayers)]
    [InlineData(5, Kind.Vote)]
    [InlineData(1, Kind.Receipts, Kind.MissingPlayers, Kind.Vote)]
    [InlineData(128, Kind.Receipts, Kind.MissingPlayers, Kind.Vote)]
    public void A_viewer_makes_at_most_its_allowance_of_players_stream(int allowance, params Kind[] complaints)
    {
        Start(allowance);
        var most = 0;
        for (var second = 0; second < 20; second++)
        {
            foreach (var kind in complaints)
                Complain(kind);
            most = Math.Max(most, PlaySecond());
        }

        Assert.Equal(Math.Min(allowance, _players.Length), most);
        Assert.All(_players, player => Assert.Null(_world.Conduct().PenaltyOf(player.Id, _world.NowMs)));
    }

    [Fact]
    public void The_nearest_players_get_the_allowance()
    {
        Start(allowance: 2);
        foreach (var (player, step) in new[] { (_players[7], 100), (_players[13], 110), (_eve, 200) })
        {
            player.Walk(new((short)step));
            player.Walk(default);
        }

        PlaySecond();
        Complain(Kind.MissingPlayers);
        PlaySecond();
        Assert.Equal([_players[7], _players[13]], _players.Where(player => !player.MayBatch));
    }

    // A stream outlasts its complaint by one renewal, so that the old and the new choice overlap.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Naming_other_players_all_the_time_at_most_doubles_the_allowance(bool reconnects)
    {
        Start(allowance: 2);
        var most = 0;
        for (var i = 0; i < 100; i++)
        {
            if (reconnects && i % 3 == 0)
                _eve = RawClient.Join(_world, _eve.Key, _eve.Welcome.Session);
            ushort[] handles = [_players[2 * i % 20].Handle, _players[((2 * i) + 1) % 20].Handle];
            _eve.Send(Kind.MissingPlayers, new MissingPlayers { Handles = [.. handles] });
            if (i % 10 == 0)
                _ada.SendReceipts(_players);
            _world.Advance(seconds: 0.1);
            most = Math.Max(most, _players.Count(player => !player.MayBatch));
        }

        Assert.InRange(most, 2, 4);
    }

    // Such a vote makes all viewers draw its player from the server, so the limit of 20 votes an hour bounds it.
    [Fact]
    public void A_voter_with_a_third_of_the_weight_causes_only_twenty_more_streams_of_ten_seconds()
    {
        Start(allowance: 1);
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
    public void A_missing_player_streams_and_is_shown_by_the_server()
    {
        Start(allowance: 1);
        var missing = _players[0];
        _eve.Drain();
        _eve.Send(Kind.MissingPlayers, new MissingPlayers { Handles = [missing.Handle] });
        Assert.Equal(1, PlaySecond());
        Assert.False(missing.MayBatch);

        missing.Walk(new(50), ticks: 2);
        var reader = new MotionSnapshotReader(lookBytes: 6);
        _eve.Receive(Kind.Snapshot, snapshot => snapshot.OnlyRecord(reader) == (missing.Handle, 100, 0, 0));
        Assert.DoesNotContain(_ada.Drain(), message => message.Kind == Kind.Snapshot);
    }

    [Fact]
    public void Players_stream_when_no_neighbour_confirms_them_and_their_own_receipts_do_not_count()
    {
        Start(allowance: 1);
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
        Start(allowance: 128);
        _eve.Teleport(5_000 * 256);
        for (var second = 0; second < 7; second++)
            PlaySecond();
        _eve.Drain();
        foreach (var kind in (Kind[])[Kind.Receipts, Kind.MissingPlayers, Kind.Vote])
            Complain(kind);
        Assert.Equal(0, PlaySecond() + PlaySecond());
        Assert.DoesNotContain(_eve.Drain(), message => message.Kind is Kind.Snapshot or Kind.ServerFeed);
    }

    private void Start(int allowance)
    {
        _world = LineWorld.Start(LineWorld.Hybrid with { Movement = new() { StreamsPerViewer = allowance } });
        _players = [.. Enumerable.Range(0, 20).Select(_ => RawClient.Join(_world))];
        (_ada, _eve) = (RawClient.Join(_world), RawClient.Join(_world));
        for (var second = 0; second < 4; second++)
            PlaySecond();
        Assert.Equal(0, PlaySecond());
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
