using Egregore.Content.Kernels;
using Egregore.Content.Sharing;
using Egregore.Content.Tests.Sharing;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Sandbox;

namespace Egregore.Content.Tests.Kernels;

/// <summary>
/// Generators and validators that a game adds: the examples of docs/guides/content-kernels.md, in Wasmtime.
/// </summary>
public sealed class ContentKernelTests : IDisposable
{
    private static readonly ReadOnlyMemory<byte> Spoon = Example("spoon");
    private static readonly ReadOnlyMemory<byte> ShortNames = Example("short-names");

    private static readonly ContentCatalog Catalog = new(StandardContent.All, new());

    private readonly KernelSandbox _sandbox = new(null, TimeProvider.System);

    [Fact]
    public void The_example_makes_spoons_that_everybody_accepts_and_nothing_else()
    {
        var names = new HashSet<string>();
        for (ulong seed = 0; seed < 500; seed++)
        {
            var recipe = new Recipe(AssetDataType.Item, seed * 0x9E3779B97F4A7C15)
            {
                Theme = "sea",
                Level = 1 + (int)(seed % 20),
            };
            var input = ContentKernel.InputOf(recipe);
            Assert.Null(ContentKernel.ReadAsset(Catalog, input, Run(Spoon, input)!, out var generated));
            Assert.Equal(("sea", recipe.Level, recipe.Seed), (generated!.Theme, generated.Level, generated.Seed));
            names.Add(((Item)generated.Data.Value).Name);
        }

        Assert.Equal(32, names.Count);
        var quest = ContentKernel.InputOf(new Recipe(AssetDataType.Quest, 1));
        Assert.Equal(
            "It does not generate this kind.",
            ContentKernel.ReadAsset(Catalog, quest, Run(Spoon, quest)!, out _)
        );
    }

    [Fact]
    public void The_example_refuses_long_names_and_none_that_the_engine_makes()
    {
        foreach (var kind in Enum.GetValues<AssetDataType>().Where(kind => (byte)kind is > 0 and <= 5))
        {
            for (ulong seed = 0; seed < 300; seed++)
            {
                var generated = ContentGenerator.Make(
                    new Recipe(kind, seed) { Theme = ContentGenerator.Themes[(int)(seed % 6)] }
                );
                Assert.Null(ContentKernel.ReadVerdict(Run(ShortNames, generated.ToArray())!));
            }
        }

        Assert.Equal(
            "The name has more than 40 letters; here it has to fit over a head.",
            ContentKernel.ReadVerdict(Run(ShortNames, LongName().ToArray())!)
        );
    }

    [Fact]
    public void A_generators_output_must_pass_the_usual_rules()
    {
        var input = ContentKernel.InputOf(new Recipe(AssetDataType.Item, 7) { Theme = "sea" });
        var item = ContentGenerator.Make(new Recipe(AssetDataType.Item, 7));
        var strong = (Item)item.Data.Value with { Kind = ItemKind.Bow, Stats = new ItemStats(999, 0, 0, 0) };
        Assert.Contains("999", ProblemOf(item with { Data = AssetData.Item(strong) }), StringComparison.Ordinal);
        Assert.Contains(
            "a different kind",
            ProblemOf(ContentGenerator.Make(new Recipe(AssetDataType.Map, 7))),
            StringComparison.Ordinal
        );
        Assert.NotNull(ContentKernel.ReadAsset(Catalog, input, new byte[ContentKernel.OutputBytesMax + 1], out _));
        var random = new Random(5);
        var bytes = item.ToArray();
        for (var i = 0; i < 2_000; i++)
        {
            var broken = bytes.ToArray();
            broken[random.Next(broken.Length)] = (byte)random.Next(256);
            if (ContentKernel.ReadAsset(Catalog, input, broken, out var generated) is null)
                Assert.Null(ContentValidator.Check(generated!.ToArray(), out _));
        }

        string ProblemOf(Asset asset) => ContentKernel.ReadAsset(Catalog, input, asset.ToArray(), out _)!;
    }

    [Fact]
    public void A_games_validator_decides_votes_and_its_generator_adds_to_what_players_make()
    {
        var mesh = new TestMesh();
        var options = new ContentOptions { Kernels = [(ModRole.Generator, Spoon), (ModRole.Validator, ShortNames)] };
        var peers = ((string[])["Ada", "Bob", "Cid", "Eve"])
            .Select(name => mesh.Add(name, options, kernels: Run))
            .ToArray();
        // This client runs no kernels, and does not vote.
        mesh.Add("Max", options);

        var answer = peers[0]
            .AskStudio(
                Request.Generate(
                    new Generate
                    {
                        Kind = "item",
                        Level = 3,
                        Seed = 5,
                        Count = 4,
                    }
                )
            );
        Assert.Equal(5, answer.Assets.Length);
        Assert.EndsWith(" spoon", answer.Assets[4].Texts[0], StringComparison.Ordinal);

        Assert.Null(peers[0].Client.Share(answer.Assets[4].Asset));
        mesh.Run(1_000);
        Assert.All(peers, peer => Assert.Equal(1, peer.Client.Count));

        // A client that is modified to skip the rule is refused by the others.
        peers[0].Kernels = (_, _) => [];
        Assert.Null(peers[0].Client.Share(LongName().ToArray()));
        mesh.Run(15_000);
        Assert.All(peers, peer => Assert.Equal(1, peer.Client.Count));
        Assert.Contains(peers[0].Events, shown =>
            shown.Reasons.Any(reason => reason.Contains("40 letters", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Clients_that_run_no_kernels_are_not_drawn_as_electors_but_can_share()
    {
        var mesh = new TestMesh();
        var options = new ContentOptions { Kernels = [(ModRole.Validator, ShortNames)] };
        var (native, _) = (mesh.Add("Max", options), mesh.Add("Ned", options));
        var tab = Enumerable.Range(0, 4).Select(_ => mesh.Add("Tab", options, kernels: Run)).ToArray()[^1];
        Assert.Null(tab.Client.Share(ContentGenerator.Make(new Recipe(AssetDataType.Item, 1)).ToArray()));
        Assert.Null(native.Client.Share(ContentGenerator.Make(new Recipe(AssetDataType.Item, 2)).ToArray()));
        mesh.Run(200);
        Assert.All(mesh.Peers, peer => Assert.Equal(2, peer.Client.Count));
    }

    public void Dispose() => _sandbox.Dispose();

    private byte[]? Run(ReadOnlyMemory<byte> kernel, byte[] input)
    {
        var hash = KernelHash.Of(kernel.Span);
        _sandbox.Load(hash, kernel.Span);
        var run = _sandbox.Run(hash, [], input, (ulong)ContentKernel.FuelMax, ContentKernel.OutputBytesMax);
        return run.Fault == WorkFault.None ? run.Output : null;
    }

    private static Asset LongName()
    {
        var generated = ContentGenerator.Make(new Recipe(AssetDataType.Character, 7));
        var name = string.Join(' ', Enumerable.Repeat("Ada", 11));
        return generated with { Data = AssetData.Character((Character)generated.Data.Value with { Name = name }) };
    }

    private static byte[] Example(string name)
    {
        DirectoryInfo? at = new(AppContext.BaseDirectory);
        while (at is not null && !File.Exists(Path.Combine(at.FullName, "egregore.slnx")))
            at = at.Parent;
        return File.ReadAllBytes(Path.Combine(at!.FullName, "samples/VoxelArena/Kernels", name + ".wasm"));
    }
}
