namespace Egregore.Simulator;

/// <summary>Removes steps and features from a failing script, for as long as it fails in the same way.</summary>
internal sealed class Shrinker(Script failing, Failure failure, int runsMax)
{
    private Script _smallest = failing;
    private int _runs;

    public Script Shrink(CancellationToken cancel)
    {
        for (var before = int.MaxValue; _smallest.Steps.Length < before; )
        {
            before = _smallest.Steps.Length;
            foreach (var action in _smallest.Steps.Select(step => step.Action).Distinct().ToArray())
                Try(_smallest with { Steps = [.. _smallest.Steps.Where(step => step.Action != action)] }, cancel);
            foreach (var feature in Matrix.Each.Where(feature => _smallest.Features.Has(feature)))
                Try(Without(feature), cancel);
            for (var count = _smallest.Steps.Length / 2; count > 0; count /= 2)
                RemoveRuns(count, cancel);
        }

        return _smallest;
    }

    private void RemoveRuns(int count, CancellationToken cancel)
    {
        for (var end = _smallest.Steps.Length; end > 0; end -= count)
        {
            var steps = _smallest.Steps;
            Try(_smallest with { Steps = [.. steps[..Math.Max(0, end - count)], .. steps[end..]] }, cancel);
        }
    }

    private Script Without(Features feature)
    {
        var features = Matrix.Allowed(_smallest.Features & ~feature);
        return new(_smallest.Seed, features, [.. _smallest.Steps.Where(step => features.Has(step.Action.Needs))]);
    }

    private void Try(Script script, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        if (_runs++ < runsMax && Run.Play(script).Failure?.Title == failure.Title)
            _smallest = script;
    }
}
