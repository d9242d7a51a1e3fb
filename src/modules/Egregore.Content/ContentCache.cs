using System.Collections.Immutable;

namespace Egregore.Content;

/// <summary>Makes things, and remembers the most recently used ones. For one thread.</summary>
/// <param name="capacity">How many things are remembered.</param>
public sealed class ContentCache(int capacity = ContentCache.DefaultCapacity)
{
    /// <summary>How many things are remembered if nothing else is said.</summary>
    public const int DefaultCapacity = 1_000;

    private readonly Dictionary<Recipe, LinkedListNode<(Recipe Recipe, Creation Made)>> _known = new(new SameRecipe());
    private readonly LinkedList<(Recipe Recipe, Creation Made)> _recent = [];

    /// <summary>Does as <see cref="ContentGenerator.Make"/>, or gives what it made before.</summary>
    public Creation Make(Recipe recipe)
    {
        if (_known.TryGetValue(recipe, out var node))
        {
            _recent.Remove(node);
            _recent.AddFirst(node);
            return node.Value.Made;
        }
        var made = ContentGenerator.Make(recipe);
        if (_known.Count >= capacity && _recent.Last is { } oldest)
        {
            _known.Remove(oldest.Value.Recipe);
            _recent.RemoveLast();
        }
        _known[recipe] = _recent.AddFirst((recipe, made));
        return made;
    }

    /// <summary>Makes several things, in the order of their recipes.</summary>
    public ImmutableArray<Creation> MakeMany(IEnumerable<Recipe> recipes) => [.. recipes.Select(Make)];

    /// <summary>By value, wishes included, which a record would compare by reference.</summary>
    private sealed class SameRecipe : IEqualityComparer<Recipe>
    {
        public bool Equals(Recipe? x, Recipe? y) =>
            x is not null
            && y is not null
            && (x.Kind, x.Seed, x.Theme, x.Level) == (y.Kind, y.Seed, y.Theme, y.Level)
            && x.Wanted.AsSpan().SequenceEqual(y.Wanted.AsSpan());

        public int GetHashCode(Recipe recipe) => HashCode.Combine(recipe.Kind, recipe.Seed, recipe.Theme, recipe.Level);
    }
}
