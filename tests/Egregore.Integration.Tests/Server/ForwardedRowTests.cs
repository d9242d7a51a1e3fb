using Egregore.Internal;
using Egregore.Server.Pages;
using Egregore.Server.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Tests.Pond;

namespace Egregore.Server.Tests;

/// <summary>In a browser, the page decodes and moves the rows that no C# code reads.</summary>
public sealed class ForwardedRowTests
{
    private readonly TestWorld<Pond> _world = new();
    private readonly List<byte[]> _deltas = [];
    private readonly List<string> _ended = [];
    private readonly List<bool> _watched = [];

    [Fact]
    [Trait("Suite", "Full")]
    public async Task On_a_bad_line_the_page_computes_the_same_rows_as_the_client_core()
    {
        var ada = Join(
            new TestNetwork
            {
                LatencyMs = 40,
                JitterMs = 60,
                Loss = 0.1,
            }
        );
        for (var id = 0; id < 30; id++)
        {
            _world.Call(Calls.Catch(id));
            _world.Call(Calls.Release(id % 2 == 0 ? 100 + id : 30 + id, $"fish {id}"));
            _world.Advance(seconds: 0.3);
        }

        Assert.True(ada.ClientCore.UsesDatagrams);
        Assert.Empty(_watched);
        var game = GameDescription.Of(new Pond(), WorldDefinition.Of(new Pond()), "", [], [], [], "");
        var onPage = await NodeScript.RunAsync<Carp[]>("test/forwarded-rows.mjs", new { game, deltas = _deltas });
        Assert.Equal(ada.Rows<Carp>(), onPage.OrderBy(carp => carp.Id));
    }

    [Fact]
    public void Rows_that_keep_their_course_are_not_forwarded_again()
    {
        Join(new TestNetwork());
        _deltas.Clear();
        _world.Advance(seconds: 1);
        // A row takes more than 50 bytes.
        Assert.InRange(_deltas.Average(delta => delta.Length), 1, 500);
        Assert.Empty(_watched);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(-1)]
    public void A_prediction_that_opens_the_table_finds_all_rows_and_reports_only_its_own_change(int id)
    {
        var ada = Join(new TestNetwork { LatencyMs = 100 });
        ada.BeginCall(Calls.Catch(id));
        Assert.Equal(["carps"], _ended);
        Assert.Equal(id < 0 ? [] : [false], _watched);

        _deltas.Clear();
        var before = ada.Rows<Carp>();
        _world.Advance(seconds: 1);
        Assert.Empty(_deltas);
        Assert.Equal(_world.Rows<Carp>().Select(carp => carp.Id), ada.Rows<Carp>().Select(carp => carp.Id));
        Assert.All(before.Zip(ada.Rows<Carp>()), pair => Assert.True(pair.Second.X > pair.First.X));
    }

    private TestPlayer Join(TestNetwork network)
    {
        var ada = _world.Join("Ada", network: network);
        var cache = ada.ClientCore.Cache;
        cache.Forward(delta => _deltas.Add(delta.ToArray()), table => _ended.Add(table.Name));
        cache.Watch(cache.Db.Definition.Tables.First(table => table.Name == "carps"), (_, exists) =>
            _watched.Add(exists)
        );
        // Forwarding has to begin with a connection's first delta.
        _world.Restart();
        _world.Advance(seconds: 15);
        for (var id = 0; id < 100; id++)
            _world.Call(Calls.Release(id, ""));
        _world.Advance(seconds: 2);
        return ada;
    }
}

internal sealed partial class Pond : Game
{
    [Table(Durable = false, Fast = true)]
    public partial record Carp([Key] int Id, [Smooth, Precision(0.25)] float X, int Speed, string Name);

    protected override IMotion Motion => new TopDown();

    [Reducer]
    private void Release(ReducerContext ctx, int id, string name) => Carps.Put(new Carp(id, -id, 1, name));

    [Reducer(Predicted = true)]
    private void Catch(ReducerContext ctx, int id)
    {
        if (!Carps.Delete(id))
            throw ctx.Reject("It is gone.");
    }

    [Reducer(EveryMs = 50)]
    private void Swim(ReducerContext ctx)
    {
        foreach (var carp in Carps)
        {
            var speed = ctx.Random.Next(100) == 0 ? ctx.Random.Next(1, 5) : carp.Speed;
            Carps.Put(carp with { X = carp.X + speed, Speed = speed });
        }
    }
}
