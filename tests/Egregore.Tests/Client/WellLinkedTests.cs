using Egregore.Client.Core.Tests.Support;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

/// <summary>Eight players near each other. All are linked, except the first with the last.</summary>
public sealed class WellLinkedTests
{
    private readonly Arena _arena = new();
    private readonly Puppet[] _all;
    private readonly Puppet _first;
    private readonly Puppet _second;
    private readonly Puppet _last;

    public WellLinkedTests()
    {
        var all = _all = Enumerable.Range(0, 8).Select(i => _arena.Add($"P{i}")).ToArray();
        (_first, _second, _last) = (all[0], all[1], all[^1]);
        _arena.BlockLink(_first, _last);
        _arena.Join(all);
        _arena.Run(30_000);
        Assert.True(_first.ClientCore.Mesh.IsWellLinked && _last.ClientCore.Mesh.IsWellLinked);
    }

    private IEnumerable<(Kind Kind, byte[] Payload)> Relayed => _all.SelectMany(puppet => puppet.Relayed);

    private int RelayedOffers =>
        Relayed.Count(sent =>
            sent.Kind == Kind.Signal
            && Signal.TryRead(sent.Payload, out var signal) == VerifyError.None
            && signal!.Type == SignalType.Offer
        );

    private static bool AreLinked(Puppet one, Puppet other) => one.ClientCore.Mesh.IsLinked(other.Id);

    [Fact]
    public void The_server_relays_nothing_between_well_linked_players()
    {
        Assert.False(AreLinked(_first, _last));
        ForgetRelayed();
        _arena.Run(20_000);
        // An offer without an answer is repeated now and then.
        Assert.DoesNotContain(Relayed, sent => sent.Kind is not (Kind.Heartbeat or Kind.Signal));
    }

    [Fact]
    public void They_find_each_other_again_through_neighbours()
    {
        LoseLink();
        Assert.True(AreLinked(_first, _second));
        Assert.Equal(0, RelayedOffers);
    }

    [Fact]
    public void The_server_carries_an_offer_that_neighbours_withhold()
    {
        _arena.Tamper = (_, _, message) => Puppet.KindOf(message) == Kind.Signal ? [] : message;
        LoseLink();
        Assert.True(AreLinked(_first, _second));
        Assert.True(RelayedOffers > 0);
    }

    private void ForgetRelayed() => Array.ForEach(_all, puppet => puppet.Relayed.Clear());

    private void LoseLink()
    {
        ForgetRelayed();
        _first.Signals.Clear();
        _first.Client.BreakLink(_second.Id);
        _arena.Run(8_000);
        Assert.Contains(_first.Signals, signal => signal.To == _second.Id);
    }
}
