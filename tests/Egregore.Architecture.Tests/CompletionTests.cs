using System.ComponentModel;
using System.Reflection;

namespace Egregore.Architecture.Tests;

/// <summary>
/// What an editor's completion offers in a game. Everything else in the assemblies that a game refers to is internal,
/// or has <c>[EditorBrowsable(EditorBrowsableState.Never)]</c>.
/// </summary>
public sealed class CompletionTests
{
    private const int MembersMax = 490;

    private const BindingFlags All =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    internal static readonly Assembly[] Assemblies =
    [
        .. new[] { "Egregore.Game", "Egregore.Effects", "Egregore.World", "Egregore.Protocol" }.Select(Assembly.Load),
    ];

    private static readonly Type[] Shown =
    [
        .. Assemblies.SelectMany(one => one.GetExportedTypes()).Where(type => !type.IsNested && !IsHidden(type)),
    ];

    /// <summary>What the compiler writes for every record, delegate and enum.</summary>
    private static readonly string[] Boilerplate =
    [
        "Equals",
        "GetHashCode",
        "ToString",
        "Deconstruct",
        "PrintMembers",
        "EqualityContract",
        "<Clone>$",
        "BeginInvoke",
        "EndInvoke",
        "value__",
    ];

    [Fact]
    public void Completion_shows_the_pinned_types_and_members() =>
        PublicApiTests.AssertPinned(
            "completion",
            string.Concat(
                from type in Shown.OrderBy(type => type.FullName, StringComparer.Ordinal)
                let names = MembersOf(type).Select(member => " " + member.Name).Order(StringComparer.Ordinal)
                select $"{type.FullName}:{string.Concat(names)}\n"
            )
        );

    /// <summary>Each overload and constructor counts. A member that several types inherit counts once.</summary>
    [Fact]
    public void A_game_is_offered_few_members() =>
        Assert.InRange(
            Shown
                .Where(type => type.Namespace == "Egregore")
                .SelectMany(MembersOf)
                .DistinctBy(member => (member.Module, member.MetadataToken))
                .Count(),
            1,
            MembersMax
        );

    [Fact]
    public void A_game_needs_one_using_and_a_module_two() =>
        Assert.DoesNotContain(Shown, type => type.Namespace is not ("Egregore" or "Egregore.Modules"));

    /// <summary>It includes the members of a hidden base class, since completion does.</summary>
    private static IEnumerable<MemberInfo> MembersOf(Type type)
    {
        return type.GetMembers(All)
            .Where(member => Assemblies.Contains(member.Module.Assembly))
            .Where(member => !IsHidden(member) && !Boilerplate.Contains(member.Name))
            .Where(member =>
                member switch
                {
                    FieldInfo field => field.IsPublic,
                    PropertyInfo property => property.GetAccessors(nonPublic: true).Any(IsAccessible),
                    EventInfo @event => IsAccessible(@event.AddMethod!),
                    ConstructorInfo constructor => IsAccessible(constructor),
                    MethodInfo method => !method.IsSpecialName && IsAccessible(method),
                    _ => false,
                }
            );

        bool IsAccessible(MethodBase method) =>
            method.IsPublic || (!type.IsSealed && (method.IsFamily || method.IsFamilyOrAssembly));
    }

    private static bool IsHidden(MemberInfo member) =>
        member.GetCustomAttribute<EditorBrowsableAttribute>(inherit: false)?.State == EditorBrowsableState.Never;
}
