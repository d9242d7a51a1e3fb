using Egregore.Client.Core.Tests.Support;
using Egregore.Judges;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.World.Immunity;

namespace Egregore.Client.Core.Tests;

/// <summary>The server is down, and Mallory cheats.</summary>
public sealed class JudgeTests
{
    private readonly Arena _arena = new();
    private readonly Puppet[] _honest;
    private readonly JudgesClient[] _judges;
    private readonly Puppet _mallory;
    private readonly Liar _liar = new();
    private readonly Walker[] _walkers;

    public JudgeTests()
    {
        _honest = [.. new[] { "Ada", "Bob", "Eve", "Kim" }.Select(name => _arena.Add(name))];
        _mallory = _arena.Add("Mallory");
        _judges = [.. _honest.Select(_ => new JudgesClient())];
        for (var i = 0; i < _honest.Length; i++)
            _honest[i].ClientCore.Modules.Add("judges", _judges[i]);
        _mallory.ClientCore.Modules.Add("judges", _liar);
        _walkers = [.. _honest.Append(_mallory).Select(puppet => new Walker(puppet))];
        _arena.Join([.. _honest, _mallory]);
        _arena.Run(30_000, Play);
        _arena.StopServer();
    }

    private PeerId Mallory => _mallory.Id;

    [Fact]
    public void A_speed_hacker_is_removed_by_all_until_the_server_is_back_and_decides()
    {
        _arena.Run(40_000, Hack);

        Assert.All(_judges, judge => Assert.Equal([Mallory], judge.Removed));
        Assert.All(_honest, host => Assert.Null(host.ClientCore.FindNeighbour(Mallory)));
        Assert.All(_honest, host => Assert.False(host.ClientCore.IsDirect(Mallory)));
        Assert.Equal(NeighbourPath.Direct, _honest[0].ClientCore.FindNeighbour(_honest[1].Id)!.Path);

        _arena.Join([.. _honest, _mallory]);
        _arena.Run(15_000, Play);
        Assert.All(_judges, judge => Assert.Empty(judge.Removed));
        Assert.All(_honest, host => Assert.Contains(host.SentToServer, sent => sent.Kind == Kind.Vote));
    }

    [Fact]
    public void An_hour_later_the_player_may_come_back()
    {
        _arena.Run(40_000, Hack);
        Assert.All(_judges, judge => Assert.Equal([Mallory], judge.Removed));

        _arena.Sleep(61 * 60_000);
        _arena.Run(2_000, Play);

        Assert.All(_judges, judge => Assert.Empty(judge.Removed));
    }

    [Fact]
    public void Slander_harms_nobody()
    {
        var ada = _honest[0].Id;
        for (var i = 0; i < 30; i++)
        {
            _liar.Mail.Publish([2, .. new Vote { Peer = ada, Offence = (byte)Offence.Pace }.ToArray()]);
            _arena.Run(1_000, Play);
        }

        Assert.All(_judges, judge => Assert.Empty(judge.Removed));
    }

    private void Play() => Array.ForEach(_walkers, walker => walker.Step());

    private void Hack()
    {
        _mallory.Client.ClockAheadMs += 50;
        Play();
    }

    /// <summary>A module that lets Mallory send arbitrary messages.</summary>
    private sealed class Liar : ClientModule
    {
        public IClientModuleContext Mail => Context;

        public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect) => true;
    }
}
