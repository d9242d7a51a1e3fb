using Egregore.Content.Agents;
using Egregore.Content.Preferences;
using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Tests;

public sealed class AgentTests
{
    private const long DayMs = 24 * 3_600_000;

    private static readonly PeerId Player = new(1, 2);

    [Fact]
    public void Recall_ranks_by_relevance_recency_and_importance()
    {
        var memories = new Memories();
        memories.Add(Remember(5, 0, "kind:item", "item:bow"));
        memories.Add(Remember(5, 0, "kind:item", "theme:sea", "item:axe"));
        memories.Add(Remember(5, 30 * DayMs, "kind:item", "item:cloak"));
        memories.Add(Remember(10, 30 * DayMs, "kind:item", "item:staff"));
        memories.Add(Remember(10, 30 * DayMs, "kind:quest"));
        var recalled = memories.Recall(["kind:item", "theme:sea"], 30 * DayMs, 3);
        Assert.Equal(["item:staff", "item:cloak", "item:axe"], recalled.Select(memory => memory.Tags[^1]));
        // A recalled memory counts as recent again.
        Assert.Equal("item:axe", memories.Recall(["theme:sea"], 60 * DayMs, 1)[0].Tags[^1]);
        Assert.Equal(30 * DayMs, memories.Recall(["item:cloak"], 60 * DayMs, 1)[0].Recalled);
    }

    [Fact]
    public void The_least_important_memories_are_forgotten()
    {
        var memories = new Memories();
        for (var i = 0; i < 2_000; i++)
            memories.Add(Remember(i % 200 == 0 ? 10 : 1, i, "kind:item", $"item:{i}"));
        Assert.Equal(Memories.CountMax, memories.Count);
        Assert.Equal(10, memories.Recall(["kind:item"], 2_000, 100).Count(memory => memory.Importance == 10));
    }

    [Fact]
    public void An_agent_remembers_the_tags_that_the_finished_asset_has()
    {
        for (var seed = 0u; seed < 100; seed++)
        {
            var memories = new Memories();
            var recipe = new Recipe((AssetDataType)(1 + (seed % 5)), seed) { Theme = seed % 2 == 0 ? "" : "sea" };
            var agent = new ContentAgent(recipe, Player, memories, new PreferenceModel(), 0);
            var generated = agent.Make();
            agent.Learn(5, 0);
            Assert.Equal<string>(ContentTags.Of(generated), memories.Recall(ContentTags.Of(generated), 0, 1)[0].Tags);
        }
    }

    [Fact]
    public void An_agent_makes_what_the_player_likes()
    {
        var preferences = new PreferenceModel();
        for (var i = 0; i < 60; i++)
        {
            var generated = ContentGenerator.Make(new(AssetDataType.Item, (ulong)i));
            var tags = ContentTags.Of(generated);
            preferences.Rate(Player, 1, ContentId.Of(generated.ToArray()), tags, tags.Contains("item:staff") ? 5 : 2);
        }
        var memories = new Memories();
        var staffs = 0;
        for (var i = 0; i < 100; i++)
        {
            var agent = new ContentAgent(
                new(AssetDataType.Item, (ulong)i) { Theme = "sea" },
                Player,
                memories,
                preferences,
                i
            );
            var generated = agent.Make();
            staffs += ContentTags.Of(generated).Contains("item:staff") ? 1 : 0;
            Assert.Equal("sea", generated.Theme);
            Assert.Null(ContentValidator.Check(generated.ToArray(), out _));
        }
        // Without ratings, one draft in ten would be a staff.
        Assert.InRange(staffs, 35, 60);
    }

    [Theory]
    [MemberData(nameof(GeneratorTests.Kinds), MemberType = typeof(GeneratorTests))]
    public void Agents_make_assets_of_each_kind(AssetDataType kind)
    {
        var memories = new Memories();
        for (var i = 0; i < 3; i++)
        {
            var agent = new ContentAgent(new(kind, (ulong)i) { Level = 3 }, Player, memories, new PreferenceModel(), i);
            Assert.Null(ContentValidator.Check(agent.Make().ToArray(), out _));
            agent.Learn(5, i);
        }
    }

    [Fact]
    public void Agents_of_neighbouring_seeds_make_different_assets()
    {
        var generated = Enumerable
            .Range(0, 100)
            .Select(i => new ContentAgent(new(AssetDataType.Item, (ulong)i), Player, new(), new(), 0).Make())
            .Select(asset => ContentId.Of(asset.ToArray()));
        Assert.Equal(100, generated.Distinct().Count());
    }

    [Fact]
    public void Agents_learn_from_earlier_agents()
    {
        var (preferences, memories) = (new PreferenceModel(), new Memories());
        Assert.Throws<InvalidOperationException>(() => Start(0).Learn(5, 0));
        var swords = 0;
        for (var i = 0; i < 100; i++)
        {
            var agent = Start(i);
            var isSword = ContentTags.Of(agent.Make()).Contains("item:sword");
            agent.Learn(isSword ? 5 : 1, i);
            swords += isSword && i >= 50 ? 1 : 0;
        }
        Assert.Equal(100, memories.Count);
        // Without memories, one draft in ten would be a sword. About half of the drafts explore.
        Assert.InRange(swords, 18, 30);

        ContentAgent Start(int i) => new(new(AssetDataType.Item, (ulong)i * 100), Player, memories, preferences, i);
    }

    [Fact]
    public void A_full_memory_book_can_be_serialized_and_read_back()
    {
        var (memories, others) = (new Memories(), new Memories());
        for (var i = 0; i < Memories.CountMax; i++)
            memories.Add(Remember(1, i, [.. Enumerable.Repeat(new string('x', 40), PreferenceModel.TagsMax)]));
        Assert.Null(others.Import(memories.Export()));
        Assert.Equal(Memories.CountMax, others.Count);
    }

    [Fact]
    public void Memories_travel_as_bytes_and_hostile_ones_are_refused()
    {
        var memories = new Memories();
        for (var i = 0; i < 50; i++)
            memories.Add(Remember(1 + (i % 10), i, "kind:item", $"item:{i}"));
        var exported = memories.Export();
        var others = new Memories();
        Assert.Null(others.Import(exported));
        Assert.Equal(exported, others.Export());

        var random = new Random(1);
        for (var i = 0; i < 5_000; i++)
        {
            var broken = exported.AsSpan(0, random.Next(exported.Length + 1)).ToArray();
            for (var j = random.Next(4); j > 0 && broken.Length > 0; j--)
                broken[random.Next(broken.Length)] = (byte)random.Next(256);
            if (others.Import(broken) is { } reason)
                Assert.EndsWith(".", reason, StringComparison.Ordinal);
        }
        Assert.InRange(others.Count, 50, Memories.CountMax);
        others.Recall(["kind:item"], long.MinValue, 50);
        others.Recall(["kind:item"], long.MaxValue, 50);
        var tooMany = new MemoryBook { Memories = [.. Enumerable.Repeat(Remember(1, 0), Memories.CountMax + 1)] };
        Assert.Contains("1000", others.Import(tooMany.ToArray())!);
        Assert.Contains("bytes", others.Import(new byte[Memories.BookBytesMax + 1])!);
    }

    private static Memory Remember(int importance, long atMs, params string[] tags) =>
        new()
        {
            Tags = [.. tags],
            Stars = 4,
            Importance = (byte)importance,
            Recalled = atMs,
        };
}
