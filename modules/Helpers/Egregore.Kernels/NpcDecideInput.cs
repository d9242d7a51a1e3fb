using System.Runtime.InteropServices;
using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>An action that a character can choose.</summary>
/// <param name="FirstConsideration">The index of its first consideration.</param>
/// <param name="Considerations">
/// The number of its considerations, at most 16. With none, its score is its weight.
/// </param>
/// <param name="Weight">Its score if every consideration is 1; finite and not negative.</param>
public readonly record struct DecideAction(ushort FirstConsideration, ushort Considerations, float Weight);

/// <summary>
/// A response curve. It maps a fact to t from 0 to 1, and scores it as ((a t + b) t + c) t + d, clamped to 0 to 1. All
/// numbers are finite.
/// </summary>
/// <param name="Fact">The index of the fact.</param>
/// <param name="Low">The value for which t is 0.</param>
/// <param name="High">The value for which t is 1; above <paramref name="Low"/>.</param>
/// <param name="A">The coefficient of t³.</param>
/// <param name="B">The coefficient of t².</param>
/// <param name="C">The coefficient of t.</param>
/// <param name="D">The constant term.</param>
public readonly record struct DecideConsideration(int Fact, float Low, float High, float A, float B, float C, float D);

/// <summary>A character's next action, in the output of <c>npc-decide</c>.</summary>
/// <param name="Action">The index of the best action; -1 if none scores above 0.</param>
/// <param name="Second">The index of the next best, or -1.</param>
/// <param name="Score">The best action's score, 0 to its weight.</param>
public readonly record struct Decision(short Action, short Second, float Score)
{
    /// <summary>Returns the decisions of an output that has passed its invariant.</summary>
    public static ReadOnlySpan<Decision> Decode(ReadOnlySpan<byte> output) =>
        MemoryMarshal.Cast<byte, Decision>(output);
}

/// <summary>The input of <c>npc-decide</c>, which chooses the actions of many characters by utility.</summary>
public readonly ref struct NpcDecideInput
{
    private const int NpcsMax = 16_384;
    private const int ActionsMax = 64;
    private const int FactsEachMax = 32;
    private const int FactsMax = 131_072;
    private const int ConsiderationsMax = 512;
    private const int PerActionMax = 16;

    private readonly ReadOnlySpan<float> _facts;
    private readonly int _factsEach;

    /// <summary>Parses an input.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public NpcDecideInput(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        Npcs = reader.U16("number of characters", 0, NpcsMax);
        var actions = reader.U16("number of actions", 1, ActionsMax);
        _factsEach = reader.U16("number of facts per character", 1, FactsEachMax);
        var considerations = reader.U16("number of considerations", 0, ConsiderationsMax);
        Actions = reader.Array<DecideAction>(actions);
        Considerations = reader.Array<DecideConsideration>(considerations);
        _facts = reader.Array<float>(LayoutReader.InRange("number of facts", Npcs * _factsEach, 0, FactsMax));
        reader.End();
        RequireFinite(_facts);
        foreach (var (first, count, weight) in Actions)
        {
            LayoutReader.InRange("number of an action's considerations", (int)count, 0, PerActionMax);
            LayoutReader.InRange("end of an action's considerations", first + count, 0, considerations);
            LayoutReader.InRange("weight", weight, 0, float.MaxValue);
        }

        foreach (var each in Considerations)
        {
            LayoutReader.InRange("index of a fact", each.Fact, 0, _factsEach - 1);
            RequireFinite([each.Low, each.High, each.A, each.B, each.C, each.D]);
            LayoutReader.Require(each.Low < each.High, "A consideration's Low must be below its High.");
        }
    }

    /// <summary>The number of characters, at most 16,384.</summary>
    public int Npcs { get; }

    /// <summary>The actions, 1 to 64.</summary>
    public ReadOnlySpan<DecideAction> Actions { get; }

    /// <summary>The considerations, at most 512.</summary>
    public ReadOnlySpan<DecideConsideration> Considerations { get; }

    /// <summary>An upper bound on the task's fuel.</summary>
    public ulong FuelMax =>
        FuelOf(
            Npcs,
            Actions.Length,
            _factsEach,
            Considerations.Length,
            Actions.ToArray().Sum(one => one.Considerations)
        );

    /// <summary>Encodes an input, with 1 to 32 finite facts for each character and at most 131,072 in all.</summary>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] Encode(
        ReadOnlySpan<DecideAction> actions,
        ReadOnlySpan<DecideConsideration> considerations,
        int factsEach,
        ReadOnlySpan<float> facts
    ) =>
        new LayoutWriter()
            .U16(facts.Length / Math.Max(1, factsEach), actions.Length, factsEach, considerations.Length)
            .Write(actions)
            .Write(considerations)
            .Write(facts)
            .ToArray(bytes => new NpcDecideInput(bytes));

    public float Fact(int npc, int fact) => _facts[(npc * _factsEach) + fact];

    internal static KernelManifest Manifest(ulong salt) =>
        StandardKernels.Manifest("npc-decide", Check, salt) with
        {
            FuelMax = FuelOf(NpcsMax, ActionsMax, FactsEachMax, ConsiderationsMax, ActionsMax * PerActionMax),
            InputBytesMax = 8 + (8 * ActionsMax) + (28 * ConsiderationsMax) + (4 * FactsMax),
            OutputBytesMax = 8 * NpcsMax,
            MemoryPagesMax = 64,
        };

    private static ulong FuelOf(long npcs, int actions, int facts, int considerations, int evaluations) =>
        (ulong)(
            2_000
            + (npcs * (60 + (facts * 20) + (actions * 70) + (evaluations * 130)))
            + (considerations * 200)
            + (actions * 60)
        );

    // Infinities and NaNs have all bits of the exponent set. These searches are vectorized.
    private static void RequireFinite(ReadOnlySpan<float> numbers)
    {
        var bits = MemoryMarshal.Cast<float, uint>(numbers);
        var isFinite =
            !bits.ContainsAnyInRange(0x7F80_0000u, 0x7FFF_FFFFu)
            && !bits.ContainsAnyInRange(0xFF80_0000u, uint.MaxValue);
        LayoutReader.Require(isFinite, "All numbers must be finite.");
    }

    /// <summary>Every score is possible for its action. Sampled characters are recomputed bit for bit.</summary>
    private static string? Check(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    )
    {
        var task = new NpcDecideInput(input);
        if (output.Length != 8 * task.Npcs)
            return StandardKernels.MalformedOutput;
        var decisions = Decision.Decode(output);
        foreach (var (action, second, score) in decisions)
        {
            if (Math.Min(action, second) < -1 || Math.Max(action, second) >= task.Actions.Length)
                return StandardKernels.MalformedOutput;
            var isPossible =
                action < 0
                    ? BitConverter.SingleToInt32Bits(score) == 0 && second < 0
                    : score > 0 && score <= task.Actions[action].Weight && second != action;
            if (!isPossible)
                return "a score is impossible for its action";
        }

        var sample = Sample.Of(shared, input, salt);
        for (var i = 0; i < 4 + (task.Npcs / 128) && task.Npcs > 0; i++)
        {
            var npc = sample.Next(task.Npcs);
            if (!Sample.HasSameBits(task.Decide(npc), decisions[npc]))
                return "a decision is wrong";
        }

        return null;
    }

    // The kernel's operations in the kernel's order, so that the bits agree.
    private Decision Decide(int npc)
    {
        var (best, secondScore) = (new Decision(-1, -1, 0), 0f);
        for (short i = 0; i < Actions.Length; i++)
        {
            var (first, count, weight) = Actions[i];
            var (score, compensation) = (1f, 1 - (1 / (float)Math.Max((int)count, 1)));
            foreach (var each in Considerations.Slice(first, count))
            {
                var t = Clamp((Fact(npc, each.Fact) - each.Low) / (each.High - each.Low));
                var y = Clamp((((((each.A * t) + each.B) * t) + each.C) * t) + each.D);
                score *= y + ((1 - y) * compensation * y);
            }

            score *= weight;
            if (score > best.Score)
                (secondScore, best) = (best.Score, new Decision(i, best.Action, score));
            else if (score > secondScore)
                (secondScore, best) = (score, best with { Second = i });
        }

        return best;

        static float Clamp(float value) => value > 0 ? (value < 1 ? value : 1) : 0;
    }
}
