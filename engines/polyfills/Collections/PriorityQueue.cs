using System.Diagnostics.CodeAnalysis;

namespace Egregore.Polyfills;

/// <summary>A heap with four children to a node, so that equal priorities leave it in .NET's order.</summary>
[Replaces("System.Collections.Generic.PriorityQueue`2")]
public class PriorityQueue<TElement, TPriority>(int capacity, IComparer<TPriority>? comparer)
{
    private const int Children = 4;

    private readonly List<(TElement Element, TPriority Priority)> _nodes = new(capacity);

    public PriorityQueue()
        : this(0, null) { }

    public PriorityQueue(int capacity)
        : this(capacity, null) { }

    public PriorityQueue(IComparer<TPriority>? comparer)
        : this(0, comparer) { }

    public PriorityQueue(IEnumerable<(TElement, TPriority)> items)
        : this(items, null) { }

    public PriorityQueue(IEnumerable<(TElement, TPriority)> items, IComparer<TPriority>? comparer)
        : this(0, comparer) => EnqueueRange(items);

    public int Count => _nodes.Count;

    public IComparer<TPriority> Comparer { get; } = comparer ?? Comparer<TPriority>.Default;

    public void Clear() => _nodes.Clear();

    public void Enqueue(TElement element, TPriority priority)
    {
        _nodes.Add(default);
        var index = Count - 1;
        while (index > 0 && Comparer.Compare(priority, _nodes[(index - 1) / Children].Priority) < 0)
        {
            _nodes[index] = _nodes[(index - 1) / Children];
            index = (index - 1) / Children;
        }

        _nodes[index] = (element, priority);
    }

    public void EnqueueRange(IEnumerable<(TElement, TPriority)> items)
    {
        if (Count > 0)
        {
            foreach (var (element, priority) in items)
                Enqueue(element, priority);
            return;
        }

        _nodes.AddRange(items);
        for (var index = (Count - 2) / Children; index >= 0 && Count > 1; index--)
            Sink(_nodes[index], index);
    }

    public TElement Peek() => TryPeek(out var element, out _) ? element : throw Empty();

    public TElement Dequeue() => TryDequeue(out var element, out _) ? element : throw Empty();

    public TElement EnqueueDequeue(TElement element, TPriority priority) =>
        Count > 0 && Comparer.Compare(priority, _nodes[0].Priority) > 0 ? DequeueEnqueue(element, priority) : element;

    public TElement DequeueEnqueue(TElement element, TPriority priority)
    {
        var first = Peek();
        Sink((element, priority), 0);
        return first;
    }

    public bool TryPeek([MaybeNullWhen(false)] out TElement element, [MaybeNullWhen(false)] out TPriority priority)
    {
        (element, priority) = Count > 0 ? _nodes[0] : default;
        return Count > 0;
    }

    public bool TryDequeue([MaybeNullWhen(false)] out TElement element, [MaybeNullWhen(false)] out TPriority priority)
    {
        if (!TryPeek(out element, out priority))
            return false;
        var last = _nodes[^1];
        _nodes.RemoveAt(Count - 1);
        if (Count > 0)
            Sink(last, 0);
        return true;
    }

    private static InvalidOperationException Empty() => new("Queue empty.");

    private void Sink((TElement Element, TPriority Priority) node, int index)
    {
        for (var first = (Children * index) + 1; first < Count; first = (Children * index) + 1)
        {
            var least = first;
            for (var child = first + 1; child < Math.Min(first + Children, Count); child++)
            {
                if (Comparer.Compare(_nodes[child].Priority, _nodes[least].Priority) < 0)
                    least = child;
            }

            if (Comparer.Compare(node.Priority, _nodes[least].Priority) <= 0)
                break;
            _nodes[index] = _nodes[least];
            index = least;
        }

        _nodes[index] = node;
    }
}
