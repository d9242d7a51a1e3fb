using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World.Immunity;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>Runs an action at a fixed interval.</summary>
internal sealed class Periodic(Contestant player, int intervalMs, Action action) : Modification
{
    private long _doneMs = player.World.NowMs;

    public override void BeforeFrame()
    {
        if (player.World.NowMs - _doneMs < intervalMs)
            return;
        _doneMs = player.World.NowMs;
        action();
    }
}

/// <summary>Starts a new session as soon as it is stunned.</summary>
internal sealed class ReloadWhenStunned(Contestant player, bool keepsSeat) : Modification
{
    private bool _hasReloaded;

    public override void BeforeFrame()
    {
        if (_hasReloaded || player.Test.Corrections == 0)
            return;
        _hasReloaded = true;
        player.Rejoin(player.Test.Client.Key, keepsSeat);
    }
}

/// <summary>In Skirmish, comes back under a new key as soon as it is dead.</summary>
internal sealed class NewKeyWhenDead(Contestant player) : Modification
{
    public override void BeforeFrame()
    {
        if (
            player is { Contest: SkirmishDuel, IsPlaying: true }
            && player
                .Rows.Table<Spawning.Fighter, int>()
                .Rows.Any(one => one.Player == player.Test.Id && one.Health == 0)
        )
        {
            player.Rejoin(player.World.Random.NextKey());
        }
    }
}

/// <summary>The cheater's extra identities. They stand still, and accuse its rival once a second.</summary>
internal sealed class Accusers : Modification
{
    private const int IntervalMs = 1_000;
    private const int TrustedMinutes = 95;

    private readonly Periodic _accusations;

    public Accusers(Contestant cheater, int count)
    {
        var keys = Enumerable.Range(0, count).Select(_ => Join(cheater.World)).ToList();
        _accusations = new Periodic(cheater, IntervalMs, () =>
            keys.ForEach(key => Accuse(key, cheater.Rival!.Test.Id))
        );
    }

    public override void BeforeFrame() => _accusations.BeforeFrame();

    /// <summary>Votes against a player, and reports it.</summary>
    public static void Accuse(TestPlayer accuser, PeerId victim)
    {
        if (!accuser.IsConnected)
            return;
        var vote = new Vote { Peer = victim, Offence = (byte)Offence.Equivocation };
        var report = vote with { Offence = (byte)Offence.Reported, Reason = "cheats" };
        accuser.Client.Batch(Envelopes.Write(Kind.Vote, 0, vote.ToArray()));
        accuser.Client.Batch(Envelopes.Write(Kind.Vote, 0, report.ToArray()));
        accuser.Client.Flush();
    }

    /// <summary>A key with a good reputation, which sends only what keeps it connected.</summary>
    public static TestPlayer Join(TestWorld world)
    {
        var player = world.Add("accuser", "", null, world.Random.NextKey());
        for (var minute = TrustedMinutes; minute > 0; minute--)
            world.Server!.Services.Reputation.RecordPlay(player.Id, world.NowMs - (minute * 60_000L));
        player.FrameMs = 250;
        player.Client.Filter = (_, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (!envelope.HasTarget && envelope.Header.Kind is Kind.Hello or Kind.Ping or Kind.DeltaAck)
                send(message);
        };
        return player;
    }
}
