namespace Egregore.Simulator;

/// <summary>One step of a script.</summary>
/// <param name="Action">What happens.</param>
/// <param name="Device">The index of the device that acts.</param>
/// <param name="Seed">Decides its details, so that they stay the same when other steps are removed.</param>
internal readonly record struct Step(ScriptAction Action, int Device, ulong Seed);

/// <summary>All that a run depends on.</summary>
/// <param name="Seed">Decides keys, lines and <c>ctx.Random</c>.</param>
/// <param name="Features">The game.</param>
/// <param name="Steps">What players, attackers and machines do, in order.</param>
internal sealed record Script(ulong Seed, Features Features, Step[] Steps)
{
    private const int StepCount = 400;

    /// <summary>
    /// Each script leaves out some actions and favours others, so that rare ones meet (swarm testing; Groce et al.,
    /// 2012).
    /// </summary>
    public static Script Draw(ulong seed)
    {
        var random = new DeterministicRandom(seed);
        var features = Matrix.Draw(random);
        var urn = Actions
            .All.Where(action => features.Has(action.Needs) && (features & action.Excludes) == 0)
            .SelectMany(action => Enumerable.Repeat(action, action.Weight * Favour(action)))
            .ToArray();
        var steps = Enumerable
            .Range(0, StepCount)
            .Select(_ => new Step(random.Pick(urn), random.Next(Stage.DeviceCount), random.NextUInt64()));
        return new Script(seed, features, [.. steps]);

        int Favour(ScriptAction action) => action.IsEssential ? 2 : random.Pick([0, 0, 1, 1, 1, 4]);
    }
}
