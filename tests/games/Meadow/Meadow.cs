using Egregore.Modules;
using Egregore.Npcs;

// The package Egregore.Helpers adds this attribute to a game.
[assembly: ServerModule("Egregore.Helpers.HelpersServer, Egregore.Helpers")]

namespace Egregore.Games;

/// <summary>A sheep that walks from tuft to tuft, and whose mind any player may run.</summary>
public sealed partial class Meadow : Game
{
    [Table]
    public partial record Meal([Key(Auto = true)] int Id);

    public override IReadOnlyList<Module> Modules => [new NpcsModule(new Sheep()) { HostTimeoutMs = 3_000 }];

    protected override IMotion Motion => new TopDown { Width = 20, Height = 20 };

    protected override void OnCreate(ReducerContext ctx) => ctx.Spawn<Sheep>("Dolly", at: Position.At(10, 10));

    [Reducer]
    private void Graze(ReducerContext ctx) => Meals.Insert(new(0));

    [Query]
    private string MathHashes() => MathSamples.Deterministic() + "\n" + MathSamples.Allowed();

    private sealed class Sheep : NpcKind
    {
        public Sheep()
        {
            Hosts = NpcHosts.Anyone;
            Allow(nameof(Calls.Graze), perMinute: 600);
            Goal("graze", npc => npc.Wander(npc.Home, 3) && npc.Call(Calls.Graze()));
        }
    }
}
