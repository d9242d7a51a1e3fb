using Egregore.Client;
using Godot;

/// <summary>Keeps one instance of a scene for each row, as its child. Derive a class for each table.</summary>
/// <typeparam name="TRow">The table's record.</typeparam>
/// <typeparam name="TKey">The type of its key.</typeparam>
public abstract partial class RowSpawner<TRow, TKey> : Node
    where TKey : notnull
{
    private readonly Dictionary<TKey, Node> _instances = [];
    private readonly HashSet<TKey> _present = [];

    /// <summary>Where the rows come from. While it has no client, there are no instances.</summary>
    [Export]
    public EgregoreConnection Connection { get; set; } = null!;

    /// <summary>What stands for one row.</summary>
    [Export]
    public PackedScene Scene { get; set; } = null!;

    public override void _Process(double delta)
    {
        _present.Clear();
        if (Connection.Client is { } client)
            ShowRows(client);
        FreeAbsent();
    }

    /// <summary>The rows of this frame, usually from the client's <c>Smoothed</c>.</summary>
    protected abstract IEnumerable<TRow> RowsOf(GameClient client);

    /// <summary>What identifies a row from frame to frame.</summary>
    protected abstract TKey KeyOf(TRow row);

    /// <summary>Makes an instance show its row. It is called in each frame, after the instance is ready.</summary>
    protected abstract void Place(Node instance, TRow row);

    private void ShowRows(GameClient client)
    {
        foreach (var row in RowsOf(client))
        {
            var key = KeyOf(row);
            _present.Add(key);
            Place(_instances.GetValueOrDefault(key) ?? Spawn(key), row);
        }
    }

    private Node Spawn(TKey key)
    {
        var instance = Scene.Instantiate();
        _instances[key] = instance;
        AddChild(instance);
        return instance;
    }

    private void FreeAbsent()
    {
        // A dictionary may lose items while it is enumerated.
        foreach (var (key, instance) in _instances)
        {
            if (_present.Contains(key))
                continue;
            _instances.Remove(key);
            instance.QueueFree();
        }
    }
}
