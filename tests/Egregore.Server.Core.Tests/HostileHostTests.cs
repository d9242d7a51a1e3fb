using System.Buffers.Binary;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Rollback;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Client;
using Egregore.World.Journal;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Tests;

/// <summary>
/// A player who hosts can send a guest anything. It may spoil the match, but the guest's core must neither throw nor
/// hang, so that the guest can still vote or leave.
/// </summary>
public sealed partial class HostileHostTests
{
    private static readonly long[] Extremes =
    [
        0,
        1,
        -1,
        1_000,
        int.MaxValue,
        int.MinValue,
        1L << 40,
        1L << 58,
        long.MaxValue,
        long.MinValue,
    ];

    [Fact]
    public void A_guest_survives_mutated_and_repeated_messages() => Assert.All(Enumerable.Range(1, 40), Attack);

    [Fact]
    public void A_guest_survives_a_snapshot_of_tick_0() => Attack(seed: 476_090_481);

    [Fact]
    [Trait("Suite", "Soak")]
    public void A_guest_survives_many_more_of_them() => Soak.ForSeeds(2_000, Attack);

    [Theory]
    [InlineData(0, 2 << 20)]
    [InlineData(100_000, 0)]
    public void A_short_delta_cannot_create_large_rows(int templateBytes, int tailBytes)
    {
        const int Rows = 1_000;
        var delta = new PartWriter();
        new DeltaHeader(IsReset: true, Ack: 0, Transaction: 1, TimeMs: 0).Write(delta);
        delta.Varint((ulong)SectionParts.Layout);
        delta.Text("unknown");
        new RowLayout(new byte[templateBytes], [], 0).Write(delta);
        delta.Varint(0);
        delta.Varint(Rows);
        for (var row = 0; row < Rows; row++)
        {
            // The next handle, and a tail without any run.
            delta.Signed(1);
            delta.Byte(1);
            delta.Varint(row < 10 ? (ulong)tailBytes : 0);
            delta.Varint(0);
        }

        var cache = new ClientCache(WorldDefinition.Of(new Blank()), default);
        Assert.Equal(RefusalCode.Malformed, cache.Receive(Kind.Delta, delta.Written.Span));
    }

    [Fact]
    public void An_honest_server_pads_rows_of_zeros_so_that_they_arrive()
    {
        var world = new TestWorld<Blank>();
        var ada = world.Join("Ada");
        foreach (var length in (int[])[300_000, 1, 900_000])
        {
            ada.Call(Blank.Calls.Clear(length));
            Assert.Equal(new byte[length], Assert.Single(ada.Rows<Blank.Canvas>()).Pixels.ToArray());
        }

        ada.Call(Blank.Calls.Clear(0));
        ada.Call(Blank.Calls.Stock(5_000));
        Assert.Equal(5_000, world.Join("Bob").Rows<Blank.Store>().Count);
    }

    private static void Attack(int seed)
    {
        Func<Game>[] games = [() => new Rink(), () => new Rally(), () => new Football(), () => new Skirmish()];
        var world = new TestWorld(games[seed % games.Length], (ulong)seed);
        var (guest, recorded) = Record(world);
        var (core, random, nowMs) = (guest.ClientCore, world.Random, world.NowMs);
        var input = new byte[core.World.Motion!.InputSizeBytes];
        var kinds = recorded.GroupBy(KindOf).Select(kind => kind.ToArray()).ToArray();
        for (var step = 0; step < 600; step++)
        {
            // The messages in their order keep the guest in a state that accepts the next ones.
            var kind = kinds[random.Next(kinds.Length)];
            var message = random.Next(4) == 0 ? kind[random.Next(kind.Length)] : recorded[step % recorded.Count];
            core.ReceiveServer(random.Next(3) == 0 ? Mutate(message, random) : message, nowMs);
            if (random.Next(2) == 0)
                continue;
            input[0] = (byte)random.Next(2);
            core.Tick(nowMs += 17);
            core.Player.Advance(nowMs, input);
            if (core.Player.HasBegun)
                core.Player.ShownAt(nowMs);
            foreach (var neighbour in core.Neighbours)
                core.TryShow(neighbour, nowMs, out _, out _);
        }
    }

    /// <summary>Returns what an honest host sends on one connection, at each level of prediction.</summary>
    private static (TestPlayer Guest, List<byte[]> Messages) Record(TestWorld world)
    {
        var (guest, other) = (world.Join("Ada", "den"), world.Join("Bob", "den"));
        List<byte[]> messages = [];
        guest.Client.Arriving = (from, message) => messages.AddRange(from.IsNone ? [message] : []);
        guest.IsOffline = true;
        world.Advance(seconds: 0.1);
        guest.IsOffline = false;
        var input = new byte[guest.ClientCore.World.Motion!.InputSizeBytes];
        foreach (var level in (PredictionLevel[])[PredictionLevel.Full, PredictionLevel.None, PredictionLevel.Full])
        {
            guest.Prediction.Fixed = level;
            for (var i = 0; i < 8; i++)
            {
                input[0] += 40;
                guest.Move(input);
                other.Move(input);
                if (guest.ClientCore.World.FindReducer("place") is not null)
                    other.BeginCall(i % 2 == 0 ? Rink.Calls.Place(i) : Rink.Calls.Travel(i));
                world.Advance(seconds: 0.1);
            }
        }

        guest.ClientCore.Rollback?.Replica.Differed = null;
        guest.ClientCore.Cache.PredictionFailed = null;
        guest.Client.Filter = (_, _, _) => { };
        return (guest, messages);
    }

    private static Kind KindOf(byte[] message)
    {
        EnvelopeCodec.TryRead(message, out var envelope);
        return envelope.Header.Kind == Kind.Part ? (Kind)envelope.Payload[0] : envelope.Header.Kind;
    }

    private static byte[] Mutate(byte[] message, SeededRandom random)
    {
        byte[] bytes = [.. message, .. new byte[sizeof(long)]];
        var at = random.Next(random.Next(2) == 0 ? message.Length : Math.Min(24, message.Length));
        var extreme = Extremes[random.Next(Extremes.Length)];
        switch (random.Next(6))
        {
            case 0:
                return message[..at];
            case 1:
                BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(at & ~7), extreme);
                break;
            case 2:
                BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(at), extreme);
                break;
            case 3:
                BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(at & ~3), (int)extreme);
                break;
            case 4:
                var from = random.Next(message.Length);
                return [.. message[..at], .. message[from..]];
            default:
                bytes[at] = (byte)random.Next(256);
                break;
        }

        return bytes[..message.Length];
    }

    public sealed partial class Blank : Game
    {
        public record struct Box(long A, long B, long C, long D, long E, long F);

        public record struct Rack(Box A, Box B, Box C, Box D, Box E, Box F);

        [Table(BytesMax = 1_000_000)]
        public partial record Canvas([Key] int Id, ReadOnlyMemory<byte> Pixels);

        [Table]
        public partial record Store([Key] int Id, Rack A, Rack B, Rack C, Rack D);

        [Reducer]
        private void Clear(ReducerContext ctx, int length) => Canvases.Put(new(0, new byte[length]));

        [Reducer]
        private void Stock(ReducerContext ctx, int count)
        {
            for (var id = 0; id < count; id++)
                Stores.Put(new(id, default, default, default, default));
        }
    }
}
