using System.Collections.Immutable;
using System.Text;
using Egregore.World;

namespace Egregore.Content.Maps.Levels;

/// <summary><c>sokoban-v0</c>: 5 by 5 tiles, where a player pushes boxes onto targets in ten steps or more.</summary>
internal sealed class Sokoban : LevelProblem
{
    private const byte Empty = 1;
    private const byte Player = 2;
    private const byte Box = 3;
    private const byte Target = 4;

    private const int StepsMin = 10;
    private const int PullsMax = 300;

    private static readonly Area _s_area = new(5, 5);

    // The first two find nearly all solutions; a generator need not wait for the others.
    private static readonly int[] _s_ways =
    [
        PlanSearch<SokobanState>.Breadth,
        PlanSearch<SokobanState>.Full,
        PlanSearch<SokobanState>.Half,
        PlanSearch<SokobanState>.Greedy,
    ];

    private readonly SokobanGame _game = new(_s_area);
    private readonly PlanSearch<SokobanState> _search;

    public Sokoban()
        : base("sokoban", _s_area.Width, _s_area.Height, new LevelControl("crates", 1, 6)) =>
        _search = new PlanSearch<SokobanState>(_game);

    public override LevelJudgement Judge(Level level)
    {
        var tiles = level.Tiles.AsSpan();
        var (players, boxes, targets) = (tiles.Count(Player), tiles.Count(Box), tiles.Count(Target));
        var isSolved = players == 1 && boxes > 0 && boxes == targets && _search.TrySolve(_game.Begin(tiles), _s_ways);
        var error = Math.Abs(boxes - level.Control[0]);
        return new LevelJudgement(
            isSolved && _search.Plan.Count >= StepsMin,
            error <= 1 && boxes > 0,
            isSolved ? Course(tiles) : ""
        );
    }

    internal override bool Differ(Level one, string course, Level other, string otherCourse) =>
        Likeness.Compare(course, otherCourse) is var (common, of) && 2 * common <= of;

    private protected override byte[] Make(ImmutableArray<int> control, DeterministicRandom random)
    {
        var tiles = new byte[_s_area.Count];
        do Pull(tiles, control[0], random);
        while (!_search.TrySolve(_game.Begin(tiles), _s_ways.AsSpan(0, 2)) || _search.Plan.Count < StepsMin);
        return tiles;
    }

    // With few boxes, courses are short and often alike, but quick to try.
    private protected override int TriesFor(ImmutableArray<int> control) =>
        60 + (12_000 / (control[0] * control[0] * control[0]));

    private protected override byte[] Vary(Level level, DeterministicRandom random)
    {
        var varied = level.Tiles.ToArray();
        for (var swaps = random.Next(1, 3); swaps > 0; swaps--)
        {
            var (one, other) = (random.Next(varied.Length), random.Next(varied.Length));
            (varied[one], varied[other]) = (varied[other], varied[one]);
            if (varied[one] <= Empty)
                varied[one] ^= Empty;
        }
        return varied;
    }

    /// <summary>Plays backwards: boxes begin on their targets, and the player pulls them away.</summary>
    private static void Pull(byte[] tiles, int boxes, DeterministicRandom random)
    {
        Span<bool> isBox = stackalloc bool[tiles.Length];
        while (true)
        {
            tiles.AsSpan().Fill(Empty);
            isBox.Clear();
            for (var walls = random.Next(8 - boxes); walls > 0; walls--)
                tiles[random.Next(tiles.Length)] = 0;
            for (var left = boxes; left > 0; )
            {
                var place = random.Next(tiles.Length);
                if (tiles[place] == Empty)
                {
                    tiles[place] = Target;
                    isBox[place] = true;
                    left--;
                }
            }
            var player = random.Next(tiles.Length);
            if (tiles[player] != Empty)
                continue;
            for (var i = 0; i < PullsMax; i++)
            {
                var direction = random.Next(4);
                var next = _s_area.Next(player, direction);
                if (next < 0 || tiles[next] == 0 || isBox[next])
                    continue;
                var behind = _s_area.Next(player, direction ^ 1);
                if (behind >= 0 && isBox[behind] && random.Chance(2, 3))
                    (isBox[behind], isBox[player]) = (false, true);
                player = next;
            }
            var isApart = tiles[player] == Empty;
            for (var place = 0; place < tiles.Length; place++)
                isApart &= !isBox[place] || tiles[place] == Empty;
            if (!isApart)
                continue;
            for (var place = 0; place < tiles.Length; place++)
                tiles[place] = isBox[place] ? Box : tiles[place];
            tiles[player] = Player;
            return;
        }
    }

    /// <summary>
    /// The turns of the solution, with other letters for pushes than for steps, as if it began to the right and then
    /// turned down.
    /// </summary>
    private string Course(ReadOnlySpan<byte> tiles)
    {
        var plan = _search.Plan;
        var swap = plan[0] >= 2 ? 2 : 0;
        var flip = plan[0] % 2 == 0 ? 1 : 0;
        var across = plan.FirstOrDefault(direction => (direction ^ swap) >= 2, 3) % 2 == 0 ? 1 : 0;
        var state = _game.Begin(tiles);
        var text = new StringBuilder();
        foreach (var direction in plan)
        {
            _game.TryStep(state, direction, out var next);
            var turned = direction ^ swap;
            turned ^= turned >= 2 ? across : flip;
            var letter = (next.Boxes == state.Boxes ? "lrud" : "keys")[turned];
            if (text.Length == 0 || text[^1] != letter)
                text.Append(letter);
            state = next;
        }
        return text.ToString();
    }
}
