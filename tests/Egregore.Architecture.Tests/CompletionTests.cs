using System.ComponentModel;
using System.Reflection;

namespace Egregore.Architecture.Tests;

/// <summary>
/// The types that an editor's completion offers in a game. Every other type of the assemblies that a game refers to is
/// internal, or has <c>[EditorBrowsable(EditorBrowsableState.Never)]</c>.
/// </summary>
public sealed class CompletionTests
{
    private static readonly Type[] Shown =
    [
        .. new[] { "Egregore.Game", "Egregore.Effects", "Egregore.World", "Egregore.Wire" }
            .SelectMany(name => Assembly.Load(name).GetExportedTypes())
            .Where(type => !type.IsNested)
            .Where(type =>
                type.GetCustomAttribute<EditorBrowsableAttribute>(inherit: false)?.State != EditorBrowsableState.Never
            ),
    ];

    [Fact]
    public void Completion_shows_the_pinned_types() =>
        PublicApiTests.AssertPinned(
            "completion",
            string.Concat(Shown.Select(type => type.FullName + "\n").Order(StringComparer.Ordinal))
        );

    [Fact]
    public void A_game_needs_one_using_and_a_module_two() =>
        Assert.DoesNotContain(Shown, type => type.Namespace is not ("Egregore" or "Egregore.Modules"));
}
