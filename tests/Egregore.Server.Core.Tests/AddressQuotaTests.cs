using Egregore.Protocol;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>
/// Quotas for one address with any number of keys, and for one IPv6 network with any number of addresses.
/// </summary>
public sealed class AddressQuotaTests
{
    private const string Attacker = "203.0.113.1";
    private const string Victim = "203.0.113.2";
    private const ulong Site = 0x2001_0db8_0001_0000;

    public static TheoryData<Kind> Kinds => [.. Enum.GetValues<Kind>()];

    [Theory]
    [InlineData(1, 100, 500)] // one /64
    [InlineData(256, 150, 600)] // a /56
    [InlineData(65_536, 200, 667)] // a /48
    public void An_IPv6_network_gets_little_more_than_one_address(int subnets, int requests, int slots)
    {
        // Consecutive addresses lie in different /56 networks where there are several.
        var addresses = Enumerable
            .Range(0, 2_000)
            .Select(i => AddressPrefix.FormatIPv6(Site + (ulong)(i * 257 % subnets)))
            .ToArray();
        var neighbour = AddressPrefix.FormatIPv6(Site + 0x1_0000);
        var rate = new AddressRate(perSecond: 10, burstSeconds: 10, new SteppedTime());
        Assert.Equal(requests, addresses.Count(address => rate.TryTake(address)));
        Assert.True(rate.TryTake(neighbour));

        var (shared, capped) = (new AddressSlots(1_000, perAddressMax: 0), new AddressSlots(1_000, perAddressMax: 100));
        var taken = addresses.Where(address => shared.TryTake(address) == SlotResult.Taken).ToList();
        Assert.Equal(slots, taken.Count);
        Assert.Equal(requests, addresses.Count(address => capped.TryTake(address) == SlotResult.Taken));
        Assert.Equal(SlotResult.Taken, shared.Check(neighbour));
        taken.ForEach(shared.Return);
        Assert.Equal(slots, addresses.Count(address => shared.TryTake(address) == SlotResult.Taken));
    }

    [Fact]
    public void Countless_addresses_do_not_use_up_the_rate_of_a_newcomer()
    {
        var rate = new AddressRate(perSecond: 1, burstSeconds: 1, new SteppedTime());
        for (var i = 0; i < 200_000; i++)
            Assert.True(rate.TryTake($"10.{i >> 16}.{(i >> 8) & 255}.{i & 255}"));
    }

    [Fact]
    public void A_rate_limiter_reports_how_long_to_wait_and_recovers()
    {
        var time = new SteppedTime();
        var rate = new AddressRate(perSecond: 10, burstSeconds: 1, time);
        Assert.True(rate.TryTake(Attacker, 10));
        Assert.Equal(0.5, rate.Reserve(Attacker, 5, TimeSpan.FromSeconds(1))!.Value.TotalSeconds, 3);
        Assert.Null(rate.Reserve(Attacker, 6, TimeSpan.FromSeconds(1)));
        time.Ms += 1_400;
        Assert.False(rate.Has(Attacker, 10));
        time.Ms += 100;
        Assert.True(rate.TryTake(Attacker, 10));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Every_kind_of_message_has_a_rate_limit(Kind kind)
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { MessagesPerSecond = 5 });
        foreach (var target in new[] { default, RawClient.Join(world).Id })
        {
            var eve = RawClient.Join(world);
            for (var i = 0; i < 12; i++)
                eve.Send(kind, [], target);
            world.Advance(seconds: 0.1);
            Assert.Contains(eve.Drain(), message =>
                message.Kind == Kind.Refusal && message.As<Refusal>().Text == "too many messages"
            );
        }
    }

    [Fact]
    public void A_throttled_player_is_named_in_the_log_once()
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { MessagesPerSecond = 5 });
        var eve = RawClient.Join(world);
        for (var i = 0; i < 20; i++, world.Advance(seconds: 0.05))
            eve.Send(Kind.Ping, new Ping().ToArray());
        world.Advance(seconds: 1);

        Assert.Matches($"{eve.Id} .* is throttled: too many messages", Assert.Single(world.Log));
        Assert.Equal("too many messages", world.World(null).Sessions.Find(eve.Id)!.Connection!.ThrottledFor);
    }

    [Fact]
    public void More_keys_do_not_give_an_address_more_handshakes()
    {
        var world = new TestWorld<CoinRush>();
        var keys = Enumerable.Range(0, 10).Select(_ => RawClient.Join(world, address: Attacker)).ToList();
        world.Server!.Services.Slots.Take("198.18.0.0");
        for (var i = 0; i < 90; i++)
            keys[i % 10].Send(Kind.Signal, new Signal { Type = SignalType.Offer, Data = "offer" }.ToArray());
        world.Advance(seconds: 0.5);

        var replies = keys.SelectMany(key => key.Drain()).Where(message => message.Kind == Kind.Signal);
        Assert.Equal(60, replies.Count(reply => reply.As<Signal>().Type == SignalType.Answer));
    }

    [Fact]
    public void More_keys_do_not_give_an_address_more_messages()
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { MessagesPerSecond = 2 });
        var ada = RawClient.Join(world, address: Victim);
        var keys = Enumerable.Range(0, 256).Select(_ => RawClient.Join(world, address: Attacker)).ToList();
        world.Advance(seconds: 3);
        foreach (var client in keys.Append(ada))
        {
            for (var i = 0u; i < 4; i++)
                client.Send(Kind.Ping, new Ping { Id = i });
        }

        world.Advance(seconds: 0.2);
        // Two seconds' worth of 128 players.
        Assert.InRange(keys.Sum(Pongs), 512, 540);
        Assert.Equal(4, Pongs(ada));

        static int Pongs(RawClient client) => client.Drain().Count(message => message.Kind == Kind.Pong);
    }

    [Fact]
    public void More_keys_do_not_give_an_address_more_signature_checks()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var ada = RawClient.Join(world, address: Victim);
        var keys = Enumerable.Range(0, 20).Select(_ => RawClient.Join(world, address: Attacker)).ToList();
        foreach (var client in keys)
        {
            for (var i = 0; i < 50; i++)
                client.Send(Kind.SignedInputs, [1]);
        }

        ada.Send(Kind.SignedInputs, [1]);
        world.Advance(seconds: 0.2);
        // Only a proof that was examined is found to be malformed.
        Assert.InRange(keys.Count(WasExamined), 8, 10);
        Assert.True(WasExamined(ada));

        static bool WasExamined(RawClient client) => client.Drain().Any(message => message.Kind == Kind.Refusal);
    }

    [Fact]
    public void More_keys_do_not_let_an_address_use_up_the_chat()
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { ChatBytesPerSecond = 20_000 });
        var (ada, bob) = (RawClient.Join(world, address: Victim), RawClient.Join(world));
        var text = "one two three four five six seven eight nine ten"u8.ToArray();
        foreach (var client in Enumerable.Range(0, 40).Select(_ => RawClient.Join(world, address: Attacker)).ToList())
            client.Send(Kind.Chat, text);
        world.Advance(seconds: 0.05);
        Assert.InRange(bob.Drain().Count(message => message.Kind == Kind.Chat), 1, 10);

        ada.Send(Kind.Chat, text);
        world.Advance(seconds: 0.1);
        Assert.Single(bob.Drain(), message => message.Kind == Kind.Chat);
    }

    [Fact]
    public void More_keys_do_not_let_an_address_relay_more_to_a_player()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var (ada, bob) = (RawClient.Join(world, address: Victim), RawClient.Join(world));
        var keys = Enumerable.Range(0, 10).Select(_ => RawClient.Join(world, address: Attacker)).ToList();
        world.Server!.Services.Slots.Take(Victim);

        foreach (var client in keys.Append(bob))
            client.Send(Kind.ContentShare, new byte[30_000], ada.Id);
        world.Advance(seconds: 0.2);

        // Two of the attacker's, and Bob's.
        Assert.Equal(3, ada.Drain().Count(message => message.Kind == Kind.ContentShare));
    }

    [Fact]
    public void Postponed_calls_hold_little_memory()
    {
        var world = LineWorld.Start(LineWorld.Unlinked);
        var eve = RawClient.Join(world, address: Attacker).Connection;
        var sockets = new AddressSlots(10, perAddressMax: 0);
        sockets.Take(Victim);
        var budgets = new AddressBudgets(new(), sockets, new SteppedTime());
        var queue = new CommandQueue(4_096, budgets);
        budgets.ChargeLoopTime(Attacker, 1_000);

        while (queue.TryAdd(Command.Message(eve, eve.Session!, Kind.Call, new byte[64 * 1024])))
            Assert.False(queue.TryTake(out _));

        Assert.Equal(4, queue.Count);
    }

    [Theory]
    [InlineData(false, 10_000)]
    [InlineData(true, 2_650)]
    public void Slow_calls_of_one_address_get_a_quarter_of_the_loop_unless_it_is_alone(bool hasVictim, int expectedMs)
    {
        var world = LineWorld.Start(LineWorld.Unlinked);
        var (eve, ada) = (RawClient.Join(world, address: Attacker), RawClient.Join(world, address: Victim));
        var (time, sockets) = (new SteppedTime(), new AddressSlots(10, perAddressMax: 0));
        sockets.Take(Attacker);
        if (hasVictim)
            sockets.Take(Victim);
        var budgets = new AddressBudgets(new(), sockets, time);
        var queue = new CommandQueue(4_096, budgets);
        for (var i = 0u; i < 2_000; i++)
            queue.TryAdd(Command.Closed(eve.Connection) with { Sequence = i });
        if (hasVictim)
            queue.TryAdd(Command.Closed(ada.Connection));

        var (run, adaWaitedMs) = (0u, -1L);
        for (; time.Ms < 10_000; time.Ms += 10)
        {
            if (!queue.TryTake(out var command))
                continue;
            if (command.Connection == ada.Connection)
                adaWaitedMs = time.Ms;
            else
                Assert.Equal(run++, command.Sequence);
            budgets.ChargeLoopTime(command.Connection.Address, 10);
        }

        Assert.InRange(run * 10, expectedMs - 20u, expectedMs + 20u);
        Assert.InRange(adaWaitedMs, hasVictim ? 0 : -1, 250);
        while (queue.TryTake(out var command, isDraining: true))
            Assert.Equal(run++, command.Sequence);
        Assert.Equal(2_000u, run);
    }

    private sealed class SteppedTime : TimeProvider
    {
        public long Ms { get; set; }

        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => Ms;
    }
}
