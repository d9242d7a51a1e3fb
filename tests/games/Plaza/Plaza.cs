using Egregore.Voice;

namespace Egregore.Games;

/// <summary>Voices carry 20 units. A border between zones runs along x = 256.</summary>
public sealed partial class Plaza : Game
{
    /// <summary>Only other ghosts see a ghost.</summary>
    [Table]
    public partial record Ghost([Key] PeerId Player);

    public bool HasFog { get; init; }

    public bool IsAnonymous { get; init; }

    public Func<PeerId, int?> Team { get; init; } = static _ => 0;

    public override int ZoneCells => 32;

    public override bool HidesAddresses => IsAnonymous;

    public override IReadOnlyList<Module> Modules => [new VoiceModule { Range = 20, Team = Team }];

    protected override IMotion Motion => new TopDown { Width = 400, Height = 100 };

    protected override VisibilityRule? Visibility =>
        HasFog ? (viewer, _, target, _) => Ghosts.Contains(viewer) || !Ghosts.Contains(target) : null;

    [Reducer]
    private void Go(ReducerContext ctx, int x) => ctx.Teleport(ctx.Sender, Position.At(x, 50));

    [Reducer]
    private void Vanish(ReducerContext ctx) => Ghosts.Put(new(ctx.Sender));

    [Reducer]
    private void Silence(ReducerContext ctx) => ctx.Mute(ctx.Sender, minutes: 1);
}
