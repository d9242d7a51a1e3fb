namespace Egregore.Hosts;

/// <summary>All that a device's server stores, and its changes since the last commit.</summary>
internal sealed class DeviceFiles(IEnumerable<KeyValuePair<string, byte[]>> stored)
{
    private readonly Dictionary<string, byte[]> _files = new(stored);
    private readonly Dictionary<string, byte[]?> _writes = [];

    public long NextCommit { get; private set; } = 1;

    public bool HasChanges => _writes.Count > 0;

    /// <summary>Null stands for a missing file.</summary>
    public byte[]? this[string key]
    {
        get => _files.GetValueOrDefault(key);
        set
        {
            _writes[key] = value;
            if (value is null)
                _files.Remove(key);
            else
                _files[key] = value;
        }
    }

    /// <summary>The files whose keys begin with a prefix, in order. A name is the rest of a key.</summary>
    public List<DeviceFile> Under(string prefix)
    {
        List<DeviceFile> found = [];
        foreach (var (key, bytes) in _files)
        {
            if (key.StartsWith(prefix, StringComparison.Ordinal))
                found.Add(new(key[prefix.Length..], bytes));
        }

        found.Sort((one, other) => string.CompareOrdinal(one.Name, other.Name));
        return found;
    }

    public void DeleteUnder(string prefix) => Under(prefix).ForEach(file => this[prefix + file.Name] = null);

    public Commit TakeCommit(long timeMs)
    {
        var commit = new Commit(NextCommit++, timeMs, [.. _writes]);
        _writes.Clear();
        return commit;
    }
}

internal sealed record DeviceFile(string Name, byte[] Bytes);
