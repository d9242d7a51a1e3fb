using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>Tables with <c>[Key(Auto = true)]</c>.</summary>
public sealed partial class AutoKeyTests
{
    private readonly TestWorld<Archery> _world = new();

    [Fact]
    public void Keys_increase_skip_existing_keys_and_are_not_reused_after_a_delete_or_a_restart()
    {
        foreach (var id in (long[])[0, 3, 0, 0])
            _world.Call(Archery.Calls.Post(id));
        _world.Call(Archery.Calls.Clear());
        _world.Restart();
        _world.Call(Archery.Calls.Post(0));
        Assert.Equal(5, Assert.Single(_world.Rows<Archery.Target>()).Id);
    }

    [Fact]
    public void The_counter_of_a_non_durable_table_is_not_stored_and_replays_still_match()
    {
        var bytes = _world.Journal("").SizeBytes;
        _world.Call(Archery.Calls.Shoot(isScored: false));
        Assert.Equal(bytes, _world.Journal("").SizeBytes);
        _world.Call(Archery.Calls.Shoot(isScored: true));
        _world.Restart();
        _world.Call(Archery.Calls.Shoot(isScored: true));
        Assert.Equal([2, 1], _world.Rows<Archery.Target>().Select(target => target.Arrow));
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Archery()), _world.Journal("")).IsEqual);
    }

    [Fact]
    public void The_servers_key_replaces_a_predicted_one()
    {
        var ada = _world.Join("Ada");
        ada.Call(Archery.Calls.Post(0));
        ada.Call(Archery.Calls.Clear());
        var call = ada.BeginCall(Archery.Calls.Post(0));
        Assert.Single(ada.Rows<Archery.Target>());
        call.Wait();
        Assert.Equal(2, Assert.Single(ada.Rows<Archery.Target>()).Id);
    }

    [Fact]
    public void A_game_with_zones_is_refused()
    {
        var error = Assert.Throws<EgregoreEnvironmentException>(() => new TestWorld(() => new Archery { Cells = 32 }));
        Assert.Contains("would repeat in each zone", error.Message, StringComparison.Ordinal);
    }

    internal sealed partial class Archery : Game
    {
        [Table]
        public partial record Target([Key(Auto = true)] long Id, int Arrow);

        [Table(Durable = false)]
        public partial record Arrow([Key(Auto = true)] int Id);

        public int Cells { get; init; }

        public override int ZoneCells => Cells;

        [Reducer(Predicted = true)]
        private void Post(ReducerContext ctx, long id) => Targets.Insert(new(id, 0));

        [Reducer]
        private void Clear(ReducerContext ctx)
        {
            foreach (var target in Targets.Rows)
                Targets.Delete(target.Id);
        }

        [Reducer]
        private void Shoot(ReducerContext ctx, bool isScored)
        {
            var arrow = Arrows.Insert(new(0));
            if (isScored)
                Targets.Insert(new(0, arrow.Id));
        }
    }
}
