using Egregore.Testing;
using Egregore.World;

namespace Egregore.Content.Tests;

/// <summary>Assets migrate like rows: a version that cannot read one does not start.</summary>
public sealed partial class AssetMigrationTests
{
    private readonly TestWorld _world;
    private readonly string _axe;
    private ContentKind _kind = new Content<First> { Kind = "tool" };

    public AssetMigrationTests()
    {
        _world = new TestWorld(() => new Smithy(_kind));
        // A start looks at only a sample of a table's rows.
        for (var i = 0; i < 100; i++)
            Add(new First($"Pick {i}", 1, Metal.Tin));
        _axe = Add(new First("Axe", 9, Metal.Iron));

        string Add(First tool) => _world.Call(ContentModule.Calls.AddAsset(((Content<First>)_kind).Encode(tool)));
    }

    public enum Metal
    {
        Tin,
        Iron,
    }

    public enum Alloy
    {
        Tin,

        [RenamedFrom("Iron")]
        Steel,
    }

    [Fact]
    public void A_declared_rename_keeps_the_values()
    {
        Deploy(new Content<Renamed> { Kind = "tool" });

        Assert.Equal($"{new Renamed("Axe", 9, Alloy.Steel)}", _world.Call(Smithy.Calls.Show(_axe)));
    }

    [Fact]
    public void A_migration_converts_old_assets_under_their_ids_and_leaves_new_ones_alone()
    {
        var kind = new Content<Second>
        {
            Kind = "tool",
            Version = 2,
            Migrations = [AssetMigration.From(1, (First old) => new Second(old.Name, 10 * old.Power))],
        };
        Deploy(kind);
        var saw = _world.Call(ContentModule.Calls.AddAsset(kind.Encode(new("Saw", 20))));

        Assert.Equal($"{new Second("Axe", 90)}", _world.Call(Smithy.Calls.Show(_axe)));
        Assert.Equal($"{new Second("Saw", 20)}", _world.Call(Smithy.Calls.Show(saw)));
        Assert.Contains("No migration takes it from version 2", Refusal(new Content<First> { Kind = "tool" }));
    }

    [Fact]
    public void An_undeclared_change_is_refused_and_the_old_version_still_starts()
    {
        var first = _kind;

        Assert.Contains("Second no longer reads 101 of the", Refusal(new Content<Second> { Kind = "tool" }));
        Assert.Contains("reads 1 of the stored assets", Refusal(new Content<Weaker> { Kind = "tool" }));
        Assert.Contains("write Kind = \"tool\"", Refusal(new Content<First>()));

        Deploy(first);
        Assert.Equal($"{new First("Axe", 9, Metal.Iron)}", _world.Call(Smithy.Calls.Show(_axe)));
    }

    [Fact]
    public void A_game_can_retire_what_no_longer_fits()
    {
        Deploy(new Content<Weaker> { Kind = "tool", Migrations = [AssetMigration.Retire<Weaker>(1)] });

        Assert.Equal("", _world.Call(Smithy.Calls.Show(_axe)));
    }

    private void Deploy(ContentKind kind)
    {
        if (_world.Server is not null)
            _world.StopServer();
        _kind = kind;
        _world.StartServer();
    }

    private string Refusal(ContentKind kind) => Assert.Throws<SchemaRefusedException>(() => Deploy(kind)).Message;

    public sealed record First(string Name, [Between(1, 10)] int Power, Metal Metal);

    public sealed record Renamed(string Name, [RenamedFrom("Power")] int Force, Alloy Metal);

    public sealed record Weaker(string Name, [Between(1, 5)] int Power, Metal Metal);

    public sealed record Second(string Name, [Between(10, 100)] int Power);

    public sealed partial class Smithy(ContentKind kind) : Game
    {
        public Smithy()
            : this(new Content<First>()) { }

        public override IReadOnlyList<Module> Modules => [kind];

        [Reducer]
        private string Show(ReducerContext ctx, string id) =>
            kind switch
            {
                Content<First> => $"{ctx.FindAsset<First>(id)}",
                Content<Renamed> => $"{ctx.FindAsset<Renamed>(id)}",
                Content<Weaker> => $"{ctx.FindAsset<Weaker>(id)}",
                _ => $"{ctx.FindAsset<Second>(id)}",
            };
    }
}
