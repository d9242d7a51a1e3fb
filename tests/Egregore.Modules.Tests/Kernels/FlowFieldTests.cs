using System.Numerics;

namespace Egregore.Kernels.Tests;

/// <summary>
/// Compares <c>flow-field</c> with relaxation to a fixed point, and checks that falsified fields are rejected.
/// </summary>
public sealed class FlowFieldTests
{
    [Fact]
    public void Costs_match_the_reference_and_directions_lead_to_a_goal()
    {
        for (var seed = 0; seed < 60; seed++)
        {
            var input = Scenes.FlowField(new Random(seed), 0).Input;
            var task = new FlowFieldInput(input);
            var answer = new FlowFieldOutput(KernelRun.Of("flow-field", input).Output, task.Weights.Length);
            var costs = Relax(task);
            for (var cell = 0; cell < task.Weights.Length; cell++)
            {
                Assert.Equal(
                    costs[cell] == long.MaxValue ? FlowFieldOutput.Unreachable : (uint)costs[cell],
                    answer.Costs[cell]
                );
                var direction = answer.Directions[cell];
                if (direction < 8)
                    Assert.True(answer.Costs[cell + Step(direction, task.Width)] < answer.Costs[cell]);
                else
                    Assert.Equal(answer.Costs[cell] == 0 ? FlowFieldOutput.AtGoal : FlowFieldOutput.Nowhere, direction);
            }
            for (var agent = 0; agent < task.Agents.Length; agent++)
            {
                var (x, z) = (answer.Agents[agent].X, answer.Agents[agent].Y);
                var length = Math.Sqrt((x * x) + (z * z));
                Assert.True(length < 1e-9 || Math.Abs(length - 1) < 1e-5, $"{length}");
            }
        }
    }

    [Theory]
    [InlineData("cost")]
    [InlineData("direction")]
    [InlineData("goal")]
    [InlineData("agent")]
    [InlineData("wall")]
    public void Wrong_outputs_are_rejected(string lie)
    {
        const int width = 32;
        var weights = new byte[width * width];
        weights.AsSpan().Fill(1);
        weights.AsSpan(0, width).Clear();
        var agents = new Vector2[256];
        for (var i = 0; i < agents.Length; i++)
            agents[i] = new(1 + i / 16, 2 + i % 16);
        var input = FlowFieldInput.Encode(width, width, weights, [16 * width + 16], agents);
        var output = KernelRun.Of("flow-field", input).Output;
        Assert.True(KernelCase.Invariant("flow-field").Check([], input, output).Holds);
        var directionsOffset = 4 * width * width;
        var positionsOffset = directionsOffset + width * width;
        switch (lie)
        {
            case "cost":
                for (var i = 20 * width; i < 32 * width; i++)
                    output.AsSpan().U32(4 * i, ((ReadOnlySpan<byte>)output).U32(4 * i) + 7);
                break;
            case "direction":
                for (var i = 0; i < width * width; i++)
                {
                    output[directionsOffset + i] =
                        output[directionsOffset + i] < 8
                            ? (byte)(output[directionsOffset + i] ^ 1)
                            : output[directionsOffset + i];
                }
                break;
            case "goal":
                output.AsSpan().U32(4 * (16 * width + 16), 10);
                break;
            case "agent":
                for (var i = 0; i < agents.Length; i++)
                    output[positionsOffset + 8 * i + 3] ^= 0x80;
                break;
            default:
                for (var i = 0; i < width; i++)
                    output.AsSpan().U32(4 * i, 300);
                break;
        }
        Assert.Contains(Enumerable.Range(0, 4), salt =>
            !KernelCase.Invariant("flow-field", salt).Check([], input, output).Holds
        );
    }

    private static int Step(byte direction, int width) =>
        direction switch
        {
            0 => 1,
            1 => -1,
            2 => width,
            3 => -width,
            4 => width + 1,
            5 => width - 1,
            6 => 1 - width,
            _ => -width - 1,
        };

    private static long[] Relax(FlowFieldInput task)
    {
        var costs = new long[task.Weights.Length];
        Array.Fill(costs, long.MaxValue);
        for (var i = 0; i < task.Goals.Length; i++)
        {
            if (task.Weights[task.Goals[i]] != 0)
                costs[task.Goals[i]] = 0;
        }
        for (var changed = true; changed; )
        {
            changed = false;
            for (var cell = 0; cell < task.Weights.Length; cell++)
            {
                if (task.Weights[cell] == 0)
                    continue;
                for (var dz = -1; dz <= 1; dz++)
                {
                    for (var dx = -1; dx <= 1; dx++)
                    {
                        (var x, var z) = (cell % task.Width + dx, cell / task.Width + dz);
                        if ((dx == 0 && dz == 0) || x < 0 || x >= task.Width || z < 0 || z >= task.Depth)
                            continue;
                        var next = z * task.Width + x;
                        if (task.Weights[next] == 0 || costs[next] == long.MaxValue)
                            continue;
                        if (
                            dx != 0
                            && dz != 0
                            && (task.Weights[cell + dx] == 0 || task.Weights[cell + dz * task.Width] == 0)
                        )
                        {
                            continue;
                        }

                        var cost = costs[next] + task.Weights[next] * (dx != 0 && dz != 0 ? 14 : 10);
                        if (cost >= costs[cell])
                            continue;
                        costs[cell] = cost;
                        changed = true;
                    }
                }
            }
        }
        return costs;
    }
}
