using Egregore.Content.Agents;
using Egregore.Content.Sharing;
using Egregore.Content.Taste;
using Egregore.Wire;

namespace Egregore.Content.Tests;

public sealed class AgentTests
{
    private const long DayMs = 24 * 3_600_000;

    private static readonly PeerId _s_player = new(1, 2);

    [Fact]
    public void What_matters_comes_to_mind()
    {
        var memories = new Memories();
        memories.Add(Remember(5, 0, "kind:item", "item:bow"));
        memories.Add(Remember(5, 0, "kind:item", "theme:sea", "item:axe"));
        memories.Add(Remember(5, 30 * DayMs, "kind:item", "item:cloak"));
        memories.Add(Remember(10, 30 * DayMs, "kind:item", "item:staff"));
        memories.Add(Remember(10, 30 * DayMs, "kind:quest"));
        var recalled = memories.Recall(["kind:item", "theme:sea"], 30 * DayMs, 3);
        Assert.Equal(["item:staff", "item:cloak", "item:axe"], recalled.Select(memory => memory.Tags[^1]));
        // Whatever came to mind is fresh again.
        Assert.Equal("item:axe", memories.Recall(["theme:sea"], 60 * DayMs, 1)[0].Tags[^1]);
        Assert.Equal(30 * DayMs, memories.Recall(["item:cloak"], 60 * DayMs, 1)[0].Recalled);
    }

    [Fact]
    public void The_least_important_memories_are_forgotten()
    {
        var memories = new Memories(100);
        for (var i = 0; i < 1_000; i++)
            memories.Add(Remember(i % 100 == 0 ? 10 : 1, i, "kind:item", $"item:{i}"));
        Assert.Equal(100, memories.Count);
        Assert.Equal(10, memories.Recall(["kind:item"], 1_000, 100).Count(memory => memory.Importance == 10));
    }

    [Fact]
    public void An_agent_remembers_the_tags_that_the_finished_thing_has()
    {
        for (var seed = 0u; seed < 100; seed++)
        {
            var memories = new Memories();
            var task = new AgentTask((ThingType)(1 + (seed % 5)), _s_player, seed)
            {
                Theme = seed % 2 == 0 ? "" : "sea",
            };
            var agent = new ContentAgent(task, memories, new PreferenceModel(), 0);
            var made = agent.Make();
            agent.Learn(5, 0);
            Assert.Equal<string>(ContentTags.Of(made), memories.Recall(ContentTags.Of(made), 0, 1)[0].Tags);
        }
    }

    [Fact]
    public void An_agent_makes_what_the_player_likes()
    {
        var taste = new PreferenceModel();
        for (var i = 0; i < 60; i++)
        {
            var made = ContentGenerator.Make(new(ThingType.Item, (ulong)i));
            var tags = ContentTags.Of(made);
            taste.Rate(_s_player, 1, ContentId.Of(made.ToArray()), tags, tags.Contains("item:staff") ? 5 : 2);
        }
        var memories = new Memories();
        var staffs = 0;
        for (var i = 0; i < 100; i++)
        {
            var agent = new ContentAgent(
                new(ThingType.Item, _s_player, (ulong)i) { Theme = "sea" },
                memories,
                taste,
                i
            );
            var made = agent.Make();
            staffs += ContentTags.Of(made).Contains("item:staff") ? 1 : 0;
            Assert.Equal("sea", made.Theme);
            Assert.Null(ContentValidator.Check(made.ToArray(), out _));
        }
        // Without ratings, it would be one of ten.
        Assert.InRange(staffs, 35, 60);
    }

    [Theory]
    [MemberData(nameof(GeneratorTests.Kinds), MemberType = typeof(GeneratorTests))]
    public void Agents_make_things_of_each_kind(ThingType kind)
    {
        var memories = new Memories();
        for (var i = 0; i < 3; i++)
        {
            var agent = new ContentAgent(
                new(kind, _s_player, (ulong)i) { Level = 3 },
                memories,
                new PreferenceModel(),
                i
            );
            Assert.Null(ContentValidator.Check(agent.Make().ToArray(), out _));
            agent.Learn(5, i);
        }
    }

    [Fact]
    public void Agents_of_neighbouring_seeds_make_different_things()
    {
        var made = Enumerable
            .Range(0, 100)
            .Select(i => new ContentAgent(new(ThingType.Item, _s_player, (ulong)i), new(), new(), 0).Make())
            .Select(creation => ContentId.Of(creation.ToArray()));
        Assert.Equal(100, made.Distinct().Count());
    }

    [Fact]
    public void Agents_learn_from_those_before_them()
    {
        var (taste, memories) = (new PreferenceModel(), new Memories());
        Assert.Throws<InvalidOperationException>(() => Start(0).Learn(5, 0));
        var swords = 0;
        for (var i = 0; i < 100; i++)
        {
            var agent = Start(i);
            Assert.InRange(agent.Recalled.Length, 0, ContentAgent.RecalledMax);
            var isSword = ContentTags.Of(agent.Make()).Contains("item:sword");
            agent.Learn(isSword ? 5 : 1, i);
            swords += isSword && i >= 50 ? 1 : 0;
        }
        Assert.Equal(100, memories.Count);
        // Without memories, it would be one of ten. About half of the drafts explore.
        Assert.InRange(swords, 18, 30);

        ContentAgent Start(int i) => new(new(ThingType.Item, _s_player, (ulong)i * 100), memories, taste, i);
    }

    [Fact]
    public void A_full_book_can_be_read_again()
    {
        var (memories, others) = (new Memories(), new Memories());
        for (var i = 0; i < Memories.DefaultCapacity; i++)
            memories.Add(Remember(1, i, [.. Enumerable.Repeat(new string('x', 40), PreferenceModel.TagsMax)]));
        Assert.Null(others.Import(memories.Export()));
        Assert.Equal(Memories.DefaultCapacity, others.Count);
    }

    [Fact]
    public void Memories_travel_as_bytes_and_hostile_ones_are_refused()
    {
        var memories = new Memories(50);
        for (var i = 0; i < 50; i++)
            memories.Add(Remember(1 + (i % 10), i, "kind:item", $"item:{i}"));
        var book = memories.Export();
        var others = new Memories(50);
        Assert.Null(others.Import(book));
        Assert.Equal(book, others.Export());

        var random = new Random(1);
        for (var i = 0; i < 5_000; i++)
        {
            var broken = book.AsSpan(0, random.Next(book.Length + 1)).ToArray();
            for (var j = random.Next(4); j > 0 && broken.Length > 0; j--)
                broken[random.Next(broken.Length)] = (byte)random.Next(256);
            if (others.Import(broken) is { } reason)
                Assert.EndsWith(".", reason, StringComparison.Ordinal);
        }
        Assert.Equal(50, others.Count);
        others.Recall(["kind:item"], long.MinValue, 50);
        others.Recall(["kind:item"], long.MaxValue, 50);
        Assert.Contains("50", new Memories(10).Import(book)!);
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
