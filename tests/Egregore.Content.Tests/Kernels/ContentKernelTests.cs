using Egregore.Content.Kernels;
using Egregore.Content.Sharing;
using Egregore.Content.Tests.Sharing;
using Egregore.Sandbox;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Content.Tests.Kernels;

/// <summary>
/// Generators and validators that a game adds: the examples of docs/guides/content-kernels.md, in Wasmtime.
/// </summary>
public sealed class ContentKernelTests : IDisposable
{
    private static readonly ReadOnlyMemory<byte> Spoon = Example("spoon");
    private static readonly ReadOnlyMemory<byte> ShortNames = Example("short-names");

    private readonly KernelSandbox _sandbox = new(null, TimeProvider.System);

    [Fact]
    public void The_example_makes_spoons_that_everybody_accepts_and_nothing_else()
    {
        var names = new HashSet<string>();
        for (ulong seed = 0; seed < 500; seed++)
        {
            var recipe = new Recipe(ThingType.Item, seed * 0x9E3779B97F4A7C15)
            {
                Theme = "sea",
                Level = 1 + (int)(seed % 20),
            };
            var input = ContentKernel.InputOf(recipe);
            Assert.Null(ContentKernel.TryTake(input, Run(Spoon, input)!, out var made));
            Assert.Equal(("sea", recipe.Level, recipe.Seed), (made!.Theme, made.Level, made.Seed));
            names.Add(((Item)made.Thing.Value).Name);
        }

        Assert.Equal(32, names.Count);
        var quest = ContentKernel.InputOf(new Recipe(ThingType.Quest, 1));
        Assert.Equal("It does not make such things.", ContentKernel.TryTake(quest, Run(Spoon, quest)!, out _));
    }

    [Fact]
    public void The_example_refuses_long_names_and_none_that_the_engine_makes()
    {
        foreach (var kind in Enum.GetValues<ThingType>().Where(kind => (byte)kind is > 0 and <= 5))
        {
            for (ulong seed = 0; seed < 300; seed++)
            {
                var made = ContentGenerator.Make(
                    new Recipe(kind, seed) { Theme = ContentGenerator.Themes[(int)(seed % 6)] }
                );
                Assert.Null(ContentKernel.ReadVerdict(Run(ShortNames, made.ToArray())!));
            }
        }

        Assert.Equal(
            "The name has more than 40 letters; here it has to fit over a head.",
            ContentKernel.ReadVerdict(Run(ShortNames, LongName().ToArray())!)
        );
    }

    [Fact]
    public void What_a_generator_gives_passes_the_usual_rules_whatever_it_is()
    {
        var input = ContentKernel.InputOf(new Recipe(ThingType.Item, 7) { Theme = "sea" });
        var item = ContentGenerator.Make(new Recipe(ThingType.Item, 7));
        var strong = (Item)item.Thing.Value with { Stats = new ItemStats(999, 0, 0, 0) };
        Assert.Contains("999", Take(item with { Thing = Thing.Item(strong) }), StringComparison.Ordinal);
        Assert.Contains(
            "something else",
            Take(ContentGenerator.Make(new Recipe(ThingType.Map, 7))),
            StringComparison.Ordinal
        );
        Assert.NotNull(ContentKernel.TryTake(input, new byte[ContentKernel.OutputBytesMax + 1], out _));
        var random = new Random(5);
        var bytes = item.ToArray();
        for (var i = 0; i < 2_000; i++)
        {
            var broken = bytes.ToArray();
            broken[random.Next(broken.Length)] = (byte)random.Next(256);
            if (ContentKernel.TryTake(input, broken, out var made) is null)
                Assert.Null(ContentValidator.Check(made!.ToArray(), out _));
        }

        string Take(Creation creation) => ContentKernel.TryTake(input, creation.ToArray(), out _)!;
    }

    [Fact]
    public void A_games_validator_decides_votes_and_its_generator_adds_to_what_players_make()
    {
        var town = new Town();
        var options = new ContentOptions { Generators = [Spoon], Validators = [ShortNames] };
        var villagers = ((string[])["Ada", "Bob", "Eve"])
            .Select(name => town.Add(name, options, kernels: Run))
            .ToArray();
        // One more whose machine runs no kernels: it says nothing.
        town.Add("Max", options);

        var answer = Ask(
            villagers[0],
            Request.Make(
                new Make
                {
                    Kind = "item",
                    Level = 3,
                    Seed = 5,
                    Count = 4,
                }
            )
        );
        Assert.Equal(5, answer.Listed.Length);
        Assert.EndsWith(" spoon", answer.Listed[4].Texts[0], StringComparison.Ordinal);

        Assert.Null(villagers[0].Part.Share(answer.Listed[4].Creation));
        town.Run(1_000);
        Assert.All(villagers, villager => Assert.Equal(1, villager.Part.Count));

        // A client that is modified to skip the rule is refused by the others.
        villagers[0].Kernels = (_, _) => [];
        Assert.Null(villagers[0].Part.Share(LongName().ToArray()));
        town.Run(15_000);
        Assert.All(villagers, villager => Assert.Equal(1, villager.Part.Count));
        Assert.Contains(villagers[0].Told, told =>
            told.Reasons.Any(reason => reason.Contains("40 letters", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Machines_that_run_no_kernels_are_not_drawn_but_can_share()
    {
        var town = new Town();
        var options = new ContentOptions { Validators = [ShortNames] };
        var (native, _) = (town.Add("Max", options), town.Add("Ned", options));
        var (_, tab) = (town.Add("Ada", options, kernels: Run), town.Add("Bob", options, kernels: Run));
        Assert.Null(tab.Part.Share(ContentGenerator.Make(new Recipe(ThingType.Item, 1)).ToArray()));
        Assert.Null(native.Part.Share(ContentGenerator.Make(new Recipe(ThingType.Item, 2)).ToArray()));
        town.Run(200);
        Assert.All(town.Villagers, villager => Assert.Equal(2, villager.Part.Count));
    }

    public void Dispose() => _sandbox.Dispose();

    private byte[]? Run(ReadOnlyMemory<byte> kernel, byte[] input)
    {
        var hash = KernelHash.Of(kernel.Span);
        _sandbox.Load(hash, kernel.Span);
        var run = _sandbox.Run(hash, [], input, (ulong)ContentKernel.FuelMax, ContentKernel.OutputBytesMax);
        return run.Fault == WorkFault.None ? run.Output : null;
    }

    private static Answer Ask(Villager villager, Request request)
    {
        var bytes = villager.Part.HandleRequest(new Question { Request = request }.ToArray());
        Assert.Equal(VerifyError.None, Answer.TryRead(bytes, out var answer));
        return answer!;
    }

    private static Creation LongName()
    {
        var made = ContentGenerator.Make(new Recipe(ThingType.Character, 7));
        var name = string.Join(' ', Enumerable.Repeat("Ada", 11));
        return made with { Thing = Thing.Character((Character)made.Thing.Value with { Name = name }) };
    }

    private static byte[] Example(string name)
    {
        DirectoryInfo? at = new(AppContext.BaseDirectory);
        while (at is not null && !File.Exists(Path.Combine(at.FullName, "egregore.slnx")))
            at = at.Parent;
        return File.ReadAllBytes(Path.Combine(at!.FullName, "games/VoxelArena/Kernels", name + ".wasm"));
    }
}
