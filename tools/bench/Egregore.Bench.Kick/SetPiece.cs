using System.Numerics;
using Egregore;
using static Movement;

// Every measured kick starts from the same scene.
public partial class Football
{
    /// <summary>A central server that sends every tick needs no more interpolation delay than two of them.</summary>
    public override int SmoothDelayMs => 2_000 / TicksPerSecond;

    /// <summary>Lays the ball on the centre spot, within reach of seat 0. All other discs go home.</summary>
    [Reducer]
    private void PlaceBall(ReducerContext ctx)
    {
        foreach (var disc in Discs.Rows)
            Discs.Put(AtHome(disc.Id, disc.Player));
        Discs.Put(DiscOf(0) with { At = new Vector2(-1.5f, 0) });
    }
}
