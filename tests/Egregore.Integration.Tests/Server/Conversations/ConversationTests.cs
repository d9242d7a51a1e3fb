using System.Numerics;
using System.Text.Json;
using Egregore.EndToEnd.Tests;
using Egregore.Internal;
using Egregore.Server.Pages;
using Egregore.Server.Tests.Support;
using Egregore.World;
using static Egregore.Server.Tests.Conversations.Bazaar;

namespace Egregore.Server.Tests.Conversations;

/// <summary>Holds the C# client and the TypeScript client to the same behaviour.</summary>
public sealed class ConversationTests
{
    private static readonly GameDescription Description = GameDescription.Of(
        new Bazaar(),
        WorldDefinition.Of(new Bazaar()),
        "",
        [],
        [],
        [],
        ""
    );

    /// <summary>web/test/conversations.test.ts reads the same file. EGREGORE_UPDATE_GOLDEN=1 regenerates it.</summary>
    [Fact]
    public void The_client_behaves_as_recorded()
    {
        var path = Path.Combine(Guide.Root(), "web/test/golden/conversations.json");
        if (Environment.GetEnvironmentVariable("EGREGORE_UPDATE_GOLDEN") == "1")
        {
            var json = JsonSerializer.Serialize(new Suite(Description, [.. Scripted()]), GameFiles.Json);
            File.WriteAllText(path, json.Replace("{\"atMs", "\n{\"atMs", StringComparison.Ordinal) + "\n");
        }

        var suite = JsonSerializer.Deserialize<Suite>(File.ReadAllText(path), GameFiles.Json)!;
        foreach (var recorded in suite.Conversations)
            AssertRest(new Replay(recorded.Key, recorded.Steps[0].AtMs), recorded, from: 0);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task Both_clients_agree_on_random_conversations_even_if_one_takes_over_from_the_other()
    {
        var conversations = Enumerable.Range(1, 40).Select(Randomized).Append(WithLargeCall()).ToArray();

        var switches = await NodeScript.RunAsync<Switch[]>(
            "test/replay-all.mjs",
            new Suite(Description, conversations)
        );

        Assert.InRange(switches.Count(one => one.Calls > 0), 100, int.MaxValue);
        foreach (var one in switches)
        {
            var conversation = conversations[one.Conversation];
            var replay = new Replay(conversation.Key, conversation.Steps[one.Step].AtMs);
            replay.TakeOver(one.Session, one.Known, conversation.Steps[one.Step].AtMs);
            AssertRest(replay, conversation, one.Step + 1);
        }
    }

    private static void AssertRest(Replay replay, Conversation conversation, int from)
    {
        foreach (var (index, step) in conversation.Steps.Index().Skip(from))
        {
            var (expected, actual) = (string.Join('\n', step.Then), string.Join('\n', replay.Run(step)));
            Assert.True(
                expected == actual,
                $"{conversation.Name} from {from}, step {index}:\n{expected}\nbut\n{actual}"
            );
        }
    }

    private static IEnumerable<Conversation> Scripted()
    {
        yield return Script("rows, refusals, chat and movement", run =>
        {
            run.Call(Calls.Close(2));
            run.Bob.Move(new TopDownInput(127, -40));
            run.Bob.Say("Hello\tAda");
            run.World.Advance(0.3);
            run.Bob.Stop();
        });
        yield return Script("rotations that omit each part, and other quaternions", run =>
        {
            Quaternion[] turns = [new(1, 2, 3, 9), new(1, 2, -9, 3), new(-1, 9, 2, 3), new(-9, 1, 2, -3)];
            foreach (var turn in turns.Select(Quaternion.Normalize).Concat([turns[0], default, Quaternion.Identity]))
            {
                run.Bob.Call(Calls.Swing(turn));
            }
        });
        yield return Script("a resumed session", run => run.Disconnect(1));
        yield return Script("an expired session", run => run.Disconnect(40));
        yield return Script("a restart that loses a return value", run =>
        {
            run.Disconnect(0.5);
            run.World.Restart();
        });

        static Conversation Script(string name, Action<Recorder> interrupt)
        {
            var run = new Recorder(seed: 1);
            run.Call(Calls.Open(-1, "figs"));
            interrupt(run);
            run.Call(Calls.Close(-1));
            return run.Finish(name);
        }
    }

    private static Conversation WithLargeCall()
    {
        var run = new Recorder(seed: 1);
        run.Call(Calls.Echo(string.Join(' ', Enumerable.Range(0, 20_000))));
        run.Call(Calls.Open(-1, "figs"));
        run.World.Advance(1);
        run.Disconnect(0.5);
        return run.Finish("a large call and its result");
    }

    private static Conversation Randomized(int seed)
    {
        var (run, random) = (new Recorder((ulong)seed), new Random(seed));
        for (var i = 0; i < 80; i++)
        {
            Action act = random.Next(40) switch
            {
                0 => () => run.Disconnect(random.Next(4) == 0 ? 40 : 0.5),
                1 => () => run.World.Restart(),
                2 => () => run.Call(Calls.Open(0, new string('x', 5_000))),
                3 => () => run.Bob.ClientCore.Say("Figs!", run.World.NowMs),
                < 8 => () => run.Ada.Move(Input()),
                < 12 => () => run.Bob.Move(Input()),
                < 24 => () => run.Bob.BeginCall(Call()),
                _ => () => run.Call(Call()),
            };
            act();
            run.World.Advance(random.NextDouble() * 0.3);
        }

        return run.Finish($"seed {seed}");

        TopDownInput Input() => new((sbyte)random.Next(-127, 128), (sbyte)random.Next(-127, 128));
        ReducerCall Call() =>
            random.Next(2) == 0 ? Calls.Close(random.Next(-3, 4)) : Calls.Open(random.Next(-3, 4), $"{random.Next(3)}");
    }

    private sealed record Suite(object Game, Conversation[] Conversations);

    /// <summary>The TypeScript client's session after a step, and the number of its pending calls.</summary>
    private sealed record Switch(int Conversation, int Step, int Calls, byte[] Session, byte[] Known);
}
