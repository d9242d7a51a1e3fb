namespace Egregore.Kernels.Tests;

/// <summary>
/// Compares <c>npc-decide</c> with floating-point scores, and checks that falsified decisions are rejected.
/// </summary>
public sealed class NpcDecideTests
{
    [Fact]
    public void The_pick_has_the_best_score_and_the_runner_up_the_second_best()
    {
        var decided = 0;
        for (var seed = 0; seed < 120; seed++)
        {
            var input = Scenes.NpcDecide(new Random(seed), seed % 2).Input;
            var task = new NpcDecideInput(input);
            var answer = Decision.Decode(KernelRun.Of("npc-decide", input).Output);
            for (var npc = 0; npc < task.Npcs; npc++)
            {
                var scores = new double[task.Actions.Length];
                for (var action = 0; action < task.Actions.Length; action++)
                    scores[action] = Score(task, npc, task.Actions[action]);
                double[] order = [.. scores.OrderDescending()];
                Assert.Equal(order[0], answer[npc].Score, 1e-4);
                Assert.Equal(order[0], answer[npc].Action == -1 ? 0 : scores[answer[npc].Action], 1e-4);
                Assert.Equal(
                    order.Length > 1 ? order[1] : 0,
                    answer[npc].Second == -1 ? 0 : scores[answer[npc].Second],
                    1e-4
                );
                decided += answer[npc].Action != -1 ? 1 : 0;
            }
        }
        Assert.True(decided > 300, $"only {decided} decided");
    }

    [Theory]
    [InlineData("score", "a score is impossible for its action")]
    [InlineData("second", "a score is impossible for its action")]
    [InlineData("nothing", "a score is impossible for its action")]
    [InlineData("action", "the output is malformed")]
    [InlineData("pick", "a decision is wrong")]
    [InlineData("idle", "a decision is wrong")]
    public void Wrong_outputs_are_rejected(string lie, string reason)
    {
        var actions = new DecideAction[] { new(0, 1, 1), new(1, 1, 2), new(0, 2, 1.5f) };
        var considerations = new DecideConsideration[] { new(0, 0, 1, 0, 0, 1, 0.1f), new(1, 0, 1, 0, 0, -1, 1) };
        var random = new Random(1);
        var facts = new float[200];
        for (var i = 0; i < facts.Length; i++)
            facts[i] = 0.1f + random.NextSingle() * 0.8f;
        var input = NpcDecideInput.Encode(actions, considerations, 2, facts);
        var output = KernelRun.Of("npc-decide", input).Output;
        Assert.True(KernelCase.Invariant("npc-decide").Check([], input, output).Holds);
        for (var at = 0; at < output.Length; at += 8)
        {
            var npc = output.AsSpan(at, 8);
            switch (lie)
            {
                case "score":
                    npc.F32(4, float.NaN);
                    break;
                case "second":
                    npc[..2].CopyTo(npc[2..]);
                    break;
                case "nothing":
                    npc.U16(0, -1);
                    break;
                case "action":
                    npc.U16(0, 3);
                    break;
                case "pick":
                    var pick = ((ReadOnlySpan<byte>)npc).U16(0);
                    npc.U16(0, ((ReadOnlySpan<byte>)npc).U16(2));
                    npc.U16(2, pick);
                    npc.F32(4, 0.001f);
                    break;
                default:
                    npc.U16(0, -1);
                    npc.U16(2, -1);
                    npc.F32(4, 0);
                    break;
            }
        }
        Assert.Equal(reason, KernelCase.Invariant("npc-decide").Check([], input, output).Reason);
    }

    private static double Score(NpcDecideInput task, int npc, DecideAction action)
    {
        double score = 1;
        for (var i = 0; i < action.Considerations; i++)
        {
            var each = task.Considerations[action.FirstConsideration + i];
            var t = Math.Clamp((task.Fact(npc, each.Fact) - (double)each.Low) / (each.High - (double)each.Low), 0, 1);
            var y = Math.Clamp(each.A * t * t * t + each.B * t * t + each.C * t + each.D, 0, 1);
            score *= y + (1 - y) * (1 - 1.0 / action.Considerations) * y;
        }
        return score * action.Weight;
    }
}
