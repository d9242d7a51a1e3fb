namespace Egregore.Server.Core.Routing;

/// <summary>
/// The allowances of the keys that have left last, so that coming back refills nothing. The main world and its zones
/// share one, so neither does crossing a border. Thread-safe.
/// </summary>
/// <param name="countMax">Evicting one takes this many other keys, each with an allowance of its own anyway.</param>
internal sealed class DepartedAllowances(int countMax)
{
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<PeerId, Allowance> _byKey = [];

    public Allowance? Find(PeerId key)
    {
        lock (_lock)
            return _byKey.GetValueOrDefault(key);
    }

    public void Add(PeerId key, Allowance allowance)
    {
        lock (_lock)
        {
            _byKey.Remove(key);
            _byKey.Add(key, allowance);
            if (_byKey.Count > countMax)
                _byKey.RemoveAt(0);
        }
    }
}
