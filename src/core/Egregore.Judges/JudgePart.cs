using Egregore.Immunity;
using Egregore.Modules;
using Egregore.Wire;

namespace Egregore.Judges;

/// <summary>
/// Players judge each other while no server does. The peers that monitor a player vote, weighted by what this machine
/// knows of them. A convicted player gets no link, and is hidden for an hour.
/// </summary>
/// <remarks>As soon as a server is there, it decides again, and removals end here.</remarks>
public sealed partial class JudgePart : ClientModule
{
    private const int LookMs = 1_000;
    private const int NoticesMax = 64;

    private readonly JudgeOptions _options;
    private readonly TrustBook _trust;
    private readonly PenaltyBook _penalties;
    private readonly Court _court;
    private readonly Queue<byte[]> _notices = [];

    // With the time at which this machine last voted against them.
    private readonly Dictionary<PeerId, long> _removed = [];
    private IJudgeHost? _machine;
    private bool _hadServer;
    private long _lookedMs;

    /// <param name="options">Bounds; null: the defaults.</param>
    public JudgePart(JudgeOptions? options = null)
    {
        _options = options ?? new JudgeOptions();
        var penalties = new PenaltyOptions
        {
            CorrectionMinutes = _options.RemovalMinutes,
            RemovalMinutes = _options.RemovalMinutes,
            PeersMax = _options.PlayersMax,
        };
        _trust = new TrustBook(new TrustOptions { PeersMax = _options.PlayersMax });
        _penalties = new PenaltyBook(penalties);
        // Few watch a player, and many are new. That is enough, since this machine has to agree as well.
        _court = new Court(_trust, _penalties, new CourtOptions { VotersMin = _options.VotersMin, WeightMin = 0 });
    }

    private enum Word : byte
    {
        Vote = 2,
        Watched,
    }

    /// <summary>Players who are removed here, in no order.</summary>
    public IReadOnlyCollection<PeerId> Removed => _removed.Keys;

    /// <summary>What a player has to bear now, as this machine sees it; null: nothing.</summary>
    public Penalty? PenaltyOf(PeerId player) => _penalties.Find(player, Host.NowMs);

    private IJudgeHost Machine => _machine ?? throw new InvalidOperationException("The judges have not started.");

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The host cannot remove players.</exception>
    public override void Start(IClientHost host)
    {
        _machine = host as IJudgeHost ?? throw new ArgumentException("it cannot remove players", nameof(host));
        base.Start(host);
    }

    /// <inheritdoc/>
    public override void OnViolation(ReadOnlySpan<byte> vote)
    {
        // Told at the next tick: now the mesh may be in the middle of something.
        if (_notices.Count < NoticesMax)
            _notices.Enqueue(vote.ToArray());
    }

    /// <inheritdoc/>
    public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect) =>
        !message.IsEmpty
        && (Word)message[0] switch
        {
            Word.Vote when !isDirect => ReceiveVote(from, message[1..]),
            Word.Watched when isDirect => ReceiveWatched(from, message[1..]),
            _ => false,
        };

    /// <inheritdoc/>
    public override void Tick()
    {
        while (_notices.TryDequeue(out var notice))
        {
            if (VoteView.TryRead(notice, out var vote) == VerifyError.None)
                Vote(vote.Peer, (Offence)vote.Offence, notice);
        }

        var nowMs = Host.NowMs;
        // The world's time may be set back.
        if (nowMs - _lookedMs is >= 0 and < LookMs)
            return;
        _lookedMs = nowMs;
        _trust.Vouched = Host.Trust;
        Attest(nowMs);
        _court.Tick(nowMs);
        if (Machine.HasServer && !_hadServer)
            Yield();
        _hadServer = Machine.HasServer;
        if (!_hadServer)
            Remove(nowMs);
    }

    private void Remove(long nowMs)
    {
        foreach (var record in _penalties.Records)
        {
            if (IsRemoved(record.Peer, nowMs) && _removed.TryAdd(record.Peer, nowMs))
                Machine.Remove(record.Peer);
        }

        foreach (var player in _removed.Keys.Where(player => !IsRemoved(player, nowMs)).ToArray())
            Forgive(player);
    }

    private bool IsRemoved(PeerId player, long nowMs) =>
        player != Host.Self && _penalties.Find(player, nowMs) is not null;

    private void Forgive(PeerId player)
    {
        _penalties.Lift(player);
        if (_removed.Remove(player))
            Machine.Admit(player);
    }

    /// <summary>A server has come, and judges by itself.</summary>
    private void Yield()
    {
        foreach (var record in _penalties.Records.ToArray())
            Forgive(record.Peer);
    }
}
