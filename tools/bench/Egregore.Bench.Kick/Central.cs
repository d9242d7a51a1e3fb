/// <summary>Football on a central server. It needs a class: a page creates its game without arguments.</summary>
public sealed class CentralFootball : Football
{
    /// <summary>Creates the game.</summary>
    public CentralFootball() => IsReplicated = true;

    /// <inheritdoc/>
    public override string Name => "football";

    /// <summary>With this override, the generator leaves the class alone, and it has the tables of its base.</summary>
    protected override void Register(Egregore.World.WorldBuilder world) => base.Register(world);
}
