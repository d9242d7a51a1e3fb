using Egregore.Internal;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Tests;

/// <summary>The server compares the layouts in a client's hello, which may be hostile.</summary>
public sealed class GameLayoutsTests
{
    private const string Purse = "table|P|;0|id|int||k|;1|gold|int|||";

    private readonly GameLayouts _server = new(WorldDefinition.Of(new MigrationTests.V1()));

    [Theory]
    [InlineData(Purse, true)]
    [InlineData(Purse + ";2|more|P|null||", true)]
    [InlineData(Purse + ";2|more|P||r|", false)]
    [InlineData("table|P|;0|id|[B]|||;table|B|box;0|value|[B]|||", false)]
    [InlineData("table|P|;0|id|[B]|||;table|B|box", false)]
    [InlineData("table|P|;0|id|[E]|||;table|E|entry;0|key|[E]|||;1|value|[E]|||", false)]
    [InlineData("struct|ValueTuple|;0|id|ValueTuple|||;1|gold|ValueTuple|||", false)]
    [InlineData("table||;0|||||;-1|_|[]|+|k|", false)]
    [InlineData("0|id|int|||", false)]
    [InlineData("", false)]
    public void Cyclic_and_malformed_layouts_get_a_verdict(string layout, bool fits) =>
        Assert.Equal(fits ? null : "table purses", _server.FindMismatch(Encode("table purses", layout)));

    [Fact]
    public void A_much_larger_layout_and_a_repeated_one_are_refused()
    {
        var fields = string.Concat(Enumerable.Range(2, 300).Select(id => $";{id}|f{id}|int|||"));
        foreach (var more in (string[])[fields, $";2|{new string('a', 9_000)}|int|||"])
            Assert.Equal("table purses", _server.FindMismatch(Encode("table purses", Purse + more)));
        var once = Encode("table purses", Purse);
        Assert.Equal("the schema", _server.FindMismatch([.. once, .. once]));
    }

    [Fact]
    public void No_damage_makes_the_comparison_throw()
    {
        var random = new Random(1);
        var entries = TypeLayout.EntriesOf(MigrationTests.V1.Sample.Schema);
        string[] words = [.. entries.SelectMany(entry => entry.Split('|')), "box", "entry", "union", "flags", "r", "d"];
        for (var round = 0; round < 3_000; round++)
        {
            var parts = Array.ConvertAll(entries, entry => entry.Split('|'));
            foreach (var entry in random.GetItems(parts, 2))
                entry[random.Next(entry.Length)] = words[random.Next(words.Length)];
            var bytes = Encode("table samples", string.Join(';', parts.Select(entry => string.Join('|', entry))));
            _server.FindMismatch(bytes);
            bytes[random.Next(bytes.Length)] = (byte)random.Next();
            _server.FindMismatch(bytes);
        }
    }

    [Fact]
    public void A_huge_game_sends_hashes_for_the_layouts_that_do_not_fit()
    {
        var client = Define<MigrationTests.V1.Sample>(0, 3_000).Bytes;

        Assert.InRange(client.Length, 1, GameLayouts.BytesMax);
        Assert.Null(Define<MigrationTests.V1.Sample>(1_200, 1).FindMismatch(client.Span));
        Assert.Equal("reducer r1200", Define<MigrationTests.V2.Sample>(1_200, 1).FindMismatch(client.Span));

        static GameLayouts Define<T>(int first, int count)
            where T : class, Protocol.IFlatTable<T> => new(WorldBuilder.Define("huge", 1, world =>
                {
                    foreach (var number in Enumerable.Range(first, count))
                        world.Reducer<T>($"r{number}", (_, _) => { });
                }));
    }

    private static byte[] Encode(string name, string layout)
    {
        var (writer, entries) = (new PartWriter(), layout.Split(';'));
        writer.Text(name);
        writer.UInt32(0);
        writer.Varint(1);
        writer.Varint((ulong)entries.Length);
        foreach (var (number, entry) in entries.Index())
        {
            writer.Varint((ulong)number);
            writer.Text(entry);
        }
        return writer.Written.ToArray();
    }
}
