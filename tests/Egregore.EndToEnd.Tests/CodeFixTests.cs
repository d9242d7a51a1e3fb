namespace Egregore.EndToEnd.Tests;

/// <summary>The package's code fix, as <c>dotnet format</c> applies it.</summary>
[Trait("Suite", "Full")]
public sealed class CodeFixTests
{
    [Fact]
    public async Task Mutable_collections_in_rows_become_immutable()
    {
        using var maker = new Maker { Name = "Bags" };
        await maker.NewGameAsync();
        var file = Path.Combine(maker.Folder, "Bags", "Items.cs");
        await File.WriteAllTextAsync(file, Code("List<Item>", "Dictionary<string, int[]>?"));

        await maker.RunAsync(
            "format",
            "analyzers",
            "Bags/Bags.csproj",
            "--diagnostics",
            "EGGAME021",
            "--severity",
            "info"
        );

        Assert.Equal(
            Code("ImmutableArray<Item>", "ImmutableSortedDictionary<string, ImmutableArray<int>>?"),
            await File.ReadAllTextAsync(file)
        );

        static string Code(string items, string stats) =>
            $$"""
                partial class Bags { [Table] public partial record Bag([Key] int Id, {{items}} Items); }
                public record Item(string Name) { public {{stats}} Stats { get; init; } }
                public record Unstored(List<int> Numbers);
                """;
    }
}
