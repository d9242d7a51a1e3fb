using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Tests.Support;

/// <summary>Passes for a game's motion of 8 units a second on a square of 40, but is three times as fast.</summary>
internal sealed class FastMotion(Game honest) : Motion<TopDownState, TopDownInput>
{
    private const int Side = 40 * 256;

    public override ushort Fingerprint { get; } = WorldDefinition.Of(honest).Motion!.Fingerprint;

    public override int TickRateHz { get; init; } = WorldDefinition.Of(honest).Motion!.TickRateHz;

    protected override double ReachPerTick => 24.0 / TickRateHz;

    protected override TopDownState Start(PeerId peer) => new(Side / 2, Side / 2);

    protected override TopDownState Step(TopDownState state, TopDownInput input) =>
        state with
        {
            RawX = Math.Clamp(state.RawX + (Math.Sign(input.X) * (24 * 256 / TickRateHz)), 0, Side),
        };

    protected override Position Position(in TopDownState state) => Egregore.Position.FromRaw(state.RawX, state.RawY, 0);
}
