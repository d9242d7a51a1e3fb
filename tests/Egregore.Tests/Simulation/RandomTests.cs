using System.Numerics;
using Egregore.Protocol;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

/// <summary>Players cannot predict <c>ctx.Random</c>, and replays can.</summary>
public sealed class RandomTests
{
    [Fact]
    public void Session_ids_do_not_reveal_the_generator()
    {
        var world = new World();
        var ids = Enumerable.Range(1, 6).Select(peer => world.Open((ulong)peer)).ToArray();

        // The outputs of xoshiro256** are linear in its state once the scrambler is undone: 257 of them are dependent.
        ulong[] outputs = [.. ids, .. Enumerable.Range(7, 600).Select(peer => world.Open((ulong)peer))];
        Assert.InRange(LinearComplexity([.. outputs.Select(id => (Unscramble(id) & 1) != 0)]), 280, 330);
    }

    [Fact]
    public void Numbers_of_one_transaction_do_not_reveal_the_next_ones()
    {
        var game = new DiceGame();
        var transactor = new Transactor(game.Build(), new TransactorOptions(), new Output());
        Roll(transactor, count: 600);
        Assert.InRange(LinearComplexity([.. game.Drawn.Select(number => (Unscramble(number) & 1) != 0)]), 280, 330);
    }

    /// <summary>A player sees one number of each call, and can step ahead with calls that are rejected.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void First_numbers_do_not_reveal_the_seeds_of_later_calls(bool areRejected)
    {
        var game = new DiceGame();
        var transactor = new Transactor(game.Build(), new TransactorOptions(), new Output());
        for (var i = 0; i < 600; i++)
            Roll(transactor, count: 1, areRejected);
        Assert.InRange(
            LinearComplexity([.. game.Drawn.Select(first => (Unscramble(SeedOf(first)) & 1) != 0)]),
            280,
            330
        );
    }

    [Fact]
    public void The_first_number_reveals_the_seed_of_a_seeded_generator() =>
        Assert.Equal(0xDEADBEEFul, SeedOf(new DeterministicRandom(0xDEADBEEF).NextUInt64()));

    [Fact]
    public void A_rejected_call_shows_numbers_that_no_other_call_gets()
    {
        var game = new DiceGame();
        var transactor = new Transactor(game.Build(), new TransactorOptions(), new Output());
        for (var i = 0; i < 10; i++)
            Assert.Equal(i < 9 ? RefusalCode.Rejected : RefusalCode.None, Roll(transactor, 20, isRejected: i < 9).Code);
        Assert.Equal(200, game.Drawn.Distinct().Count());
    }

    /// <summary>RFC 8439, appendix A.1, vectors 1 to 4.</summary>
    [Theory]
    [InlineData(0, 0, 0, "76b8e0ada0f13d90405d6ae55386bd28bdd219b8a08ded1aa836efcc8b770dc7")]
    [InlineData(0, 0, 1, "9f07e7be5551387a98ba977c732d080dcb0f29a048e3656912c6533e32ee7aed")]
    [InlineData(31, 1, 1, "3aeb5224ecf849929b9d828db1ced4dd832025e8018b8160b82284f3c949aa5a")]
    [InlineData(1, 255, 2, "72d54dfbf12ec44b362692df94137f328fea8da73990265ec1bbbea1ae9af0ca")]
    public void The_stream_is_chacha20(int keyIndex, byte keyByte, int block, string start)
    {
        var key = new byte[32];
        key[keyIndex] = keyByte;
        var stream = new ChaCha20();
        stream.Reset(key);
        var bytes = Enumerable.Range(0, 24).SelectMany(_ => BitConverter.GetBytes(stream.NextUInt64())).ToArray();
        Assert.Equal(start, Convert.ToHexStringLower(bytes.AsSpan(64 * block, 32)));
    }

    private static CallOutcome Roll(Transactor transactor, int count, bool isRejected = false) =>
        transactor.Run("draw", new Roll { Id = isRejected ? 0ul : 1, Sides = count }, default, 1_000_000);

    /// <summary>Undoes the output function of xoshiro256**: the factors are the inverses of 9 and 5.</summary>
    private static ulong Unscramble(ulong output) =>
        BitOperations.RotateRight(output * 0x8E38E38E38E38E39, 7) * 0xCCCCCCCCCCCCCCCD;

    /// <summary>Undoes the seeding: the first output comes from the second step of SplitMix64.</summary>
    private static ulong SeedOf(ulong first)
    {
        var z = Unshift(Unscramble(first), 31) * 0x319642B2D24D8EC3;
        z = Unshift(z, 27) * 0x96DE1B173F119089;
        return Unshift(z, 30) - unchecked(2 * 0x9E3779B97F4A7C15);

        static ulong Unshift(ulong value, int bits) => value ^ (value >> bits) ^ (value >> (2 * bits));
    }

    /// <summary>
    /// Length of the shortest linear recurrence that predicts the bits (Berlekamp-Massey): about half their number if
    /// they are random, and at most 256 for xoshiro256.
    /// </summary>
    private static int LinearComplexity(bool[] bits)
    {
        var (current, before) = (BigInteger.One, BigInteger.One);
        var (length, shift) = (0, 1);
        for (var n = 0; n < bits.Length; n++, shift++)
        {
            var differs = false;
            for (var i = 0; i <= length; i++)
                differs ^= bits[n - i] && !(current >> i).IsEven;
            if (!differs)
                continue;
            var next = current ^ (before << shift);
            if (2 * length <= n)
                (length, before, shift) = (n + 1 - length, current, 0);
            current = next;
        }
        return length;
    }

    /// <summary>Draws <c>Sides</c> numbers and keeps their sum; rejects the id 0 after it has drawn.</summary>
    private sealed class DiceGame
    {
        public List<ulong> Drawn { get; } = [];

        public WorldDefinition Build() => WorldBuilder.Define("dice", 1, Define);

        private void Define(WorldBuilder world)
        {
            var items = world.Table<Item, ulong>("items", item => item.Id);
            world.Reducer<Roll>("draw", (ctx, args) =>
            {
                var sum = 0ul;
                for (var i = 0; i < args.Sides; i++)
                {
                    Drawn.Add(ctx.Random.NextUInt64());
                    sum += Drawn[^1];
                }
                if (args.Id == 0)
                    ctx.Reject("no");
                ctx.Db.Table(items).Put(new Item { Id = sum });
            });
        }
    }
}
