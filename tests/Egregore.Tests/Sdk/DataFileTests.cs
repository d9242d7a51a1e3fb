using System.Globalization;
using Egregore.Internal;
using Egregore.World;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Egregore.Tests;

public sealed class DataFileTests
{
    private const string Code = """
        public enum Kind { Axe, LongBow }
        public abstract record Effect;
        public record Burn(float Heat) : Effect;
        public record Weapon(byte Damage, Effect? Effect, string Name = "stick")
        {
            public int Price { get; init; } = 7;
            public Position Grip { get; init; }
        }
        public partial class G : Game
        {
            [Data("rules/weapons.json")]
            public static partial ImmutableSortedDictionary<Kind, Weapon> Weapons { get; }

            public override string ToString() => string.Join("; ", Weapons.Values);
        }
        """;

    [Fact]
    public void A_file_becomes_typed_data_with_the_defaults_of_its_records()
    {
        const string Text = """
            {
              // Comments and trailing commas are allowed.
              "long_bow": { "Damage": 1e1, "name": "\u00e9\/\"", "price": -3, "grip": { "x": 1.5, "y": 2 } },
              "Axe": { "damage": 255, /* hot */ "effect": { "heat": 2, "$type": "Burn" }, },
            }
            """;
        Assert.Equal(
            "Weapon { Damage = 255, Effect = Burn { Heat = 2 }, Name = stick, Price = 7, "
                + $"Grip = {default(Position)} }}; "
                + $"Weapon {{ Damage = 10, Effect = , Name = é/\", Price = -3, Grip = {Position.At(1.5, 2)} }}",
            GameCompilation.Load(Code, With(Text)).ToString()
        );
    }

    [Theory]
    [InlineData("a whole number from 0 to 255", "{ 'Axe': { 'damage': |256 } }")]
    [InlineData("a whole number", "{ 'Axe': { 'damage': |1.5 } }")]
    [InlineData("a string, but found null", "{ 'Axe': { 'damage': 1, 'name': |null } }")]
    [InlineData("one of \"damage\", \"effect\"", "{ 'Axe': { |'dammage': 1 } }")]
    [InlineData("lacks \"damage\"", "{ 'Axe': |{} }")]
    [InlineData("one of \"Axe\", \"LongBow\"", "{ |'Sword': {} }")]
    [InlineData("key appears twice", "{ 'Axe': { 'damage': 1 }, |'axe': { 'damage': 2 } }")]
    [InlineData("member appears twice", "{ 'Axe': { 'damage': 1, |'damage': 2 } }")]
    [InlineData("\"$type\": \"Burn\"", "{ 'Axe': { 'effect': |{ 'heat': 1 } } }")]
    [InlineData("fits a float", "{ 'Axe': { 'effect': { '$type': 'Burn', 'heat': |1e39 } } }")]
    [InlineData("a comma or }", "{ 'Axe': { 'damage': 1 |'name': 'a' } }")]
    [InlineData("a string that ends", "{ 'Axe': { 'name': |'a } }")]
    [InlineData("the end of the file", "{ 'Axe': |")]
    [InlineData("the end of the file", "{} |}")]
    [InlineData("an object", "|[]")]
    public void An_error_names_its_line(string says, string json)
    {
        var error = ErrorOf(With(json.Replace('\'', '"').Replace("|", "\n\n ", StringComparison.Ordinal)), Code);
        Assert.StartsWith("/game/rules/weapons.json(3,2): error EGGAME022", error.ToString(), StringComparison.Ordinal);
        Assert.Contains(says, error.GetMessage(CultureInfo.InvariantCulture), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("has no file Rules/weapons.json", "rules/", "Rules/")]
    [InlineData("rename your folder", "rules/", "Data/")]
    [InlineData("public static partial", "static partial", "static")]
    public void A_wrong_declaration_gets_advice(string says, string from, string to) =>
        Assert.Contains(
            says,
            ErrorOf(With("{}"), Code.Replace(from, to, StringComparison.Ordinal)).ToString(),
            StringComparison.Ordinal
        );

    [Fact]
    public void Its_values_identify_the_rules_but_its_layout_does_not()
    {
        var first = FingerprintOf("""{"Axe":{"damage":1}}""");
        Assert.Equal(first, FingerprintOf("{ // sharp\r\n \"Axe\": { \"damage\": 1 } }"));
        Assert.NotEqual(first, FingerprintOf("""{"Axe":{"damage":2}}"""));

        static ushort FingerprintOf(string json) =>
            WorldDefinition.Of(GameCompilation.Load(Code, With(json))).Fingerprint;
    }

    private static Diagnostic ErrorOf(GeneratorDriver driver, string code) =>
        Assert.Single(driver.RunGenerators(GameCompilation.Of(code)).GetRunResult().Diagnostics);

    private static GeneratorDriver With(string json) => GameCompilation.Driver().AddAdditionalTexts([new File(json)]);

    private sealed class File(string text) : AdditionalText
    {
        public override string Path => "/game/rules/weapons.json";

        public override SourceText GetText(CancellationToken cancellationToken = default) => SourceText.From(text);
    }
}
