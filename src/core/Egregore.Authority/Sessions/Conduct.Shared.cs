using Egregore.Wire;

namespace Egregore.Authority.Sessions;

// What other nodes have to know. A server that is alone collects nothing.
internal sealed partial class Conduct
{
    // Somebody is praised all the time, and it tells little by the minute.
    private const int PraiseKeptEveryMs = 60_000;

    private HashSet<PeerId>? _news;
    private long _praiseKeptMs;
    private bool _hasPraise;
    private bool _isUrgent;

    /// <summary>
    /// What became known of players here since the last call, for another node's <see cref="Import"/>; null: nothing.
    /// The first call begins to collect it.
    /// </summary>
    /// <param name="all">Trust, too. It grows by the minute and can wait; a conviction cannot.</param>
    public byte[]? TakeNews(bool all)
    {
        lock (_lock)
        {
            _news ??= [];
            if (_news.Count == 0 || !(all || _isUrgent))
                return null;
            var news = Pack(_news.Contains);
            _news.Clear();
            _isUrgent = false;
            return news;
        }
    }

    /// <summary>
    /// Somebody was praised. Others hear of it once that tells the player from a newcomer: a crowd of new keys does not
    /// reach them.
    /// </summary>
    private void Credited(PeerId player, long nowMs)
    {
        _hasPraise = true;
        if (nowMs - _praiseKeptMs >= PraiseKeptEveryMs)
        {
            _praiseKeptMs = nowMs;
            KeepPraise();
        }

        if (_news?.Count < PlayersMax && _trust.WeightOf(player, nowMs) != Trust.NewcomerWeight)
            Tell(player, isUrgent: false);
    }

    /// <summary>What was said for players is to be kept soon, too.</summary>
    public void KeepPraise()
    {
        lock (_lock)
        {
            _version += _hasPraise ? 1u : 0;
            _hasPraise = false;
        }
    }

    private void Tell(PeerId player, bool isUrgent)
    {
        _news?.Add(player);
        _isUrgent |= isUrgent;
    }
}
