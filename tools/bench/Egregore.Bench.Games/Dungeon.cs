using System.Collections.Immutable;

#if WOVEN
namespace Egregore.Bench.Budget;

#else
namespace Egregore.Tools.Bench.Games;

#endif

/// <summary>Typical game reducers, and two that do only what the step budget counts.</summary>
internal sealed partial class Dungeon : Game
{
    private const int Side = 32;

    /// <summary>A monster.</summary>
    [Table]
    public partial record Monster([Key] int Id, int X, int Y);

    /// <summary>A knight.</summary>
    [Table]
    public partial record Knight([Key] int Id, int X, int Y, int Score, ImmutableArray<int> Cards);

    [Reducer]
    private void Fill(ReducerContext ctx)
    {
        for (var id = 0; id < 100; id++)
            Monsters.Put(new(id, id * 7 % Side, id * 13 % Side));
        for (var id = 0; id < 8; id++)
            Knights.Put(new(id, id * 4, id * 3, 0, []));
    }

    /// <summary>Updates one row.</summary>
    [Reducer]
    private void Score(ReducerContext ctx) => Knights.Put(Knights.Find(0)! with { Score = (int)ctx.Transaction });

    /// <summary>A card game's turn, in LINQ.</summary>
    [Reducer]
    private void Deal(ReducerContext ctx)
    {
        var deck = ctx.Random.Shuffle(Enumerable.Range(0, 52).ToArray());
        foreach (var knight in Knights.Rows.ToList())
        {
            var hand = deck.Skip(knight.Id * 6).Take(6).OrderBy(card => card % 13).ToImmutableArray();
            Knights.Put(knight with { Cards = hand, Score = hand.Where(card => card % 13 > 8).Sum(card => card / 13) });
        }
    }

    /// <summary>A game loop: each of 100 monsters moves towards the nearest knight.</summary>
    [Reducer]
    private void Chase(ReducerContext ctx)
    {
        foreach (var monster in Monsters.Rows.ToList())
        {
            var knight = Knights.Rows.MinBy(knight => Math.Abs(knight.X - monster.X) + Math.Abs(knight.Y - monster.Y))!;
            var x = (monster.X + Math.Sign(knight.X - monster.X) + 3) % Side;
            Monsters.Put(monster with { X = x, Y = monster.Y + Math.Sign(knight.Y - monster.Y) });
        }
    }

    /// <summary>A breadth-first search over a grid of 32 by 32 tiles.</summary>
    [Reducer]
    private void Search(ReducerContext ctx)
    {
        var distances = new int[Side * Side];
        var open = new Queue<int>([0]);
        distances[0] = 1;
        while (open.TryDequeue(out var tile))
        {
            foreach (var next in (ReadOnlySpan<int>)[tile - Side, tile - 1, tile + 1, tile + Side])
            {
                if (next is < 0 or >= Side * Side || next % 11 == 5 || distances[next] != 0)
                    continue;
                distances[next] = distances[tile] + 1;
                open.Enqueue(next);
            }
        }
        Knights.Put(Knights.Find(0)! with { Score = distances[^1] });
    }

    /// <summary>An addition in a loop.</summary>
    [Reducer]
    private void Add(ReducerContext ctx, int count)
    {
        var sum = 0;
        for (var i = 0; i < count; i++)
            sum += i ^ count;
        Knights.Put(Knights.Find(0)! with { Score = sum });
    }

    /// <summary>An addition in a recursion.</summary>
    [Reducer]
    private void Recurse(ReducerContext ctx, int depth) =>
        Knights.Put(Knights.Find(0)! with { Score = Fibonacci(depth) });

    private static int Fibonacci(int n) => n < 2 ? n : Fibonacci(n - 1) + Fibonacci(n - 2);
}
