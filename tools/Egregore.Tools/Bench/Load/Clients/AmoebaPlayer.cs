using System.Numerics;

namespace Egregore.Tools.Bench.Load;

/// <summary>Swims about with a mouse, which it moves five times a second, and splits now and then.</summary>
internal sealed class AmoebaPlayer(LightSocket socket, string ticket, int index)
    : LightPlayer<Amoeba.Pad>(socket, ticket, index, Amoeba.TicksPerSecond)
{
    private const int SplitMs = 5_000;

    private readonly Random _random = new(index);
    private float _heading = index;
    private long _decidesAtMs;
    private long _splitsAtMs;

    protected override void Decide(long nowMs)
    {
        if (nowMs < _decidesAtMs)
            return;
        if (_decidesAtMs == 0)
            Call(Amoeba.Calls.Resize(Drawing.AmoebaScreen.Aspect), Tick);
        _decidesAtMs = nowMs + _random.Next(150, 250);
        _heading += (2 * _random.NextSingle()) - 1;
        var direction = new Vector2(MathF.Cos(_heading), MathF.Sin(_heading));
        Input = new(FineStick.Of(direction));
        if (nowMs < _splitsAtMs)
            return;
        _splitsAtMs = nowMs + SplitMs;
        Call(Bodies.Calls.Split(Aim.Of(direction)), Tick);
    }

    protected override void OnAnswer(long nowMs) => ServedMs = nowMs;
}
