using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using static Egregore.Server.Core.Tests.Support.Horde;

namespace Egregore.Server.Core.Tests;

/// <summary>Records with <c>[Event]</c>, and <c>ctx.Emit</c>.</summary>
public sealed class EventTests
{
    private readonly TestWorld<Horde> _world = new();

    [Theory]
    [InlineData(null)]
    [InlineData("red")]
    public void An_event_reaches_its_audience_once_and_nobody_else(string? room)
    {
        var (ada, bob, eve) = (_world.Join("Ada", room), _world.Join("Bob", room), _world.Join("Eve", "blue"));
        ada.Move(new TopDownInput(-127, -127));
        bob.Move(new TopDownInput(127, 127));
        _world.Advance(seconds: 12);
        var distance = ada.Position.DistanceTo(bob.Position);

        ada.Call(Calls.Fire(Audience.Everybody, "all"));
        ada.Call(Calls.Fire(Audience.Near, "here", radius: 0));
        ada.Call(Calls.Fire(Audience.Near, "short", radius: distance - 0.1));
        ada.Call(Calls.Fire(Audience.Near, "long", radius: distance + 0.1));
        ada.Call(Calls.Fire(Audience.Near, "huge", radius: double.MaxValue));
        ada.Call(Calls.Fire(Audience.One, "bob", bob.Id));
        ada.Call(Calls.Fire(Audience.One, "eve", eve.Id));
        ada.Call(Calls.Fire(Audience.One, "nobody"));
        Assert.Throws<ReducerRejectedException>(() => ada.Call(Calls.Fire(Audience.Everybody, "misfire")));
        Assert.Throws<InvalidOperationException>(() => ada.Call(Calls.Fire(Audience.Near, "negative", radius: -1)));
        var late = _world.Join("Cay", room);
        _world.Advance(seconds: 1);

        Assert.Equal(["all", "here", "short", "long", "huge"], Texts(ada));
        Assert.Equal(["all", "long", "huge", "bob"], Texts(bob));
        Assert.Equal(ada.Position, bob.Events<Bang>()[0].At);
        Assert.Empty(Texts(eve).Concat(Texts(late)));
    }

    [Fact]
    public void An_event_arrives_after_the_rows_of_its_transaction()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        var rows = -1;
        bob.ClientCore.Events.Received += (_, _, _) => rows = bob.Rows<Trophy>().Count;
        ada.Call(Calls.Record("count", 0));
        Assert.Equal(["count"], Texts(ada));
        _world.Advance(seconds: 1);
        Assert.Equal(1, rows);
    }

    [Fact]
    public void The_events_of_a_call_are_bounded()
    {
        var ada = _world.Join("Ada");
        var rejection = Assert.Throws<ReducerRejectedException>(() => ada.Call(Calls.Barrage(1_000, 0)));
        Assert.Equal("more than 32768 bytes of events in one transaction", rejection.Message);
        ada.Call(Calls.Barrage(1, 32_000));
        ada.Call(Calls.Barrage(400, 0));
        _world.Advance(seconds: 1);
        Assert.Equal([0, .. Enumerable.Range(0, 400)], ada.Events<Bang>().Select(bang => bang.At.RawX));
    }

    [Fact]
    public void A_burst_that_exceeds_the_send_queue_arrives_in_order()
    {
        var ada = _world.Join("Ada");
        var count = 2 * new AuthorityOptions().SendQueueBytesMax / 30_000;
        for (var i = 0; i < count; i++)
            _world.World(null).Requests.Call(Calls.Barrage(1, 30_000 + i), _ => { });
        _world.Advance(seconds: 3);
        Assert.Equal(Enumerable.Range(30_000, count), Texts(ada).Select(text => text.Length));
    }

    [Fact]
    public void A_player_cannot_forge_an_event()
    {
        var (ada, eve) = (_world.Join("Ada"), RawClient.Join(_world));
        var forged = new ModuleMessage { Name = "bang", Body = new Bang(default, "forged").ToArray() };
        eve.Send(Kind.Event, forged, target: ada.Id);
        Assert.Equal(RefusalCode.Forbidden, eve.Receive(Kind.Refusal).As<Refusal>().Code);
        eve.Send(Kind.Event, forged);
        _world.Advance(seconds: 1);

        // Forging fails over a direct link, too.
        var bob = _world.Join("Bob");
        _world.AdvanceUntil(() => ada.ClientCore.IsDirect(bob.Id));
        var bytes = new byte[1_000];
        var length = EnvelopeCodec.Write(bytes, Kind.Event, 0, forged.ToArray());
        ada.ClientCore.ReceiveLink(bob.Id, bytes.AsSpan(0, length), _world.NowMs);
        Assert.Empty(Texts(ada));

        // The same bytes from the server are an event.
        ada.ClientCore.ReceiveServer(bytes.AsSpan(0, length), _world.NowMs);
        Assert.Equal(["forged"], Texts(ada));
    }

    private static string[] Texts(TestPlayer player) => [.. player.Events<Bang>().Select(bang => bang.Text)];
}
