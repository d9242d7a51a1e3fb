using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text;

namespace Egregore.Architecture.Tests;

/// <summary>
/// Prints the public and protected members of an assembly, one per line, in an order that no compiler changes.
/// </summary>
internal static class PublicApi
{
    private const BindingFlags Declared =
        BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.Instance
        | BindingFlags.Static
        | BindingFlags.DeclaredOnly;

    public static string Print(Assembly assembly, Func<Type, bool> isIncluded)
    {
        var text = new StringBuilder();
        foreach (
            var type in assembly
                .GetTypes()
                .Where(t => IsVisible(t) && !t.Name.Contains('<') && isIncluded(t))
                .OrderBy(Name, StringComparer.Ordinal)
        )
        {
            var bases =
                type.BaseType is { } b && b != typeof(object) && b != typeof(ValueType) && b != typeof(Enum)
                    ? $" : {Name(b)}"
                    : "";
            text.Append(KindOf(type)).Append(' ').Append(Name(type)).Append(bases);
            if (type.GetCustomAttribute<ExperimentalAttribute>() is { } preview)
                text.Append(" (preview ").Append(preview.DiagnosticId).Append(')');
            text.Append('\n');
            foreach (var line in Members(type).Order(StringComparer.Ordinal).Distinct(StringComparer.Ordinal))
                text.Append("  ").Append(line).Append('\n');
        }

        return text.ToString();
    }

    private static string KindOf(Type type) =>
        type switch
        {
            { IsEnum: true } => "enum",
            { IsInterface: true } => "interface",
            { IsValueType: true } => type.IsByRefLike ? "ref struct" : "struct",
            _ when typeof(Delegate).IsAssignableFrom(type) => "delegate",
            { IsAbstract: true, IsSealed: true } => "static class",
            { IsSealed: true } => "sealed class",
            _ => "class",
        };

    private static IEnumerable<string> Members(Type type)
    {
        if (type.IsEnum)
        {
            foreach (var field in type.GetFields(BindingFlags.Public | BindingFlags.Static))
                yield return $"{field.Name} = {Convert.ToInt64(field.GetRawConstantValue())}";
            yield break;
        }

        foreach (var field in type.GetFields(Declared).Where(f => f.IsPublic || f.IsFamily || f.IsFamilyOrAssembly))
            yield return $"{Access(field.IsPublic)}{Name(field.FieldType)} {field.Name}";
        foreach (
            var property in type.GetProperties(Declared).Where(p => p.GetAccessors(nonPublic: true).Any(IsVisible))
        )
        {
            var get = IsVisible(property.GetMethod) ? $" {Access(property.GetMethod.IsPublic)}get;" : "";
            var set = IsVisible(property.SetMethod) ? $" {Access(property.SetMethod.IsPublic)}set;" : "";
            yield return $"{Name(property.PropertyType)} {property.Name} {{{get}{set} }}";
        }
        foreach (var @event in type.GetEvents(Declared).Where(e => IsVisible(e.AddMethod)))
            yield return $"{Access(@event.AddMethod!.IsPublic)}event {Name(@event.EventHandlerType!)} {@event.Name}";
        foreach (var constructor in type.GetConstructors(Declared).Where(IsVisible))
            yield return $"{Access(constructor.IsPublic)}new({Parameters(constructor)})";
        foreach (
            var method in type.GetMethods(Declared)
                .Where(m => IsVisible(m) && !m.IsSpecialName && !m.Name.Contains('<'))
        )
        {
            yield return Access(method.IsPublic)
                + (method.IsStatic ? "static " : "")
                + $"{Name(method.ReturnType)} {method.Name}({Parameters(method)})";
        }
    }

    private static bool IsVisible(Type type) =>
        type.IsPublic
        || ((type.IsNestedPublic || type.IsNestedFamily || type.IsNestedFamORAssem) && IsVisible(type.DeclaringType!));

    private static bool IsVisible([NotNullWhen(true)] MethodBase? method) =>
        method is { IsPublic: true } or { IsFamily: true } or { IsFamilyOrAssembly: true };

    private static string Access(bool isPublic) => isPublic ? "" : "protected ";

    private static string Parameters(MethodBase method) =>
        string.Join(", ", method.GetParameters().Select(p => Name(p.ParameterType)));

    private static string Name(Type type)
    {
        if (type.IsGenericParameter)
            return type.Name;
        if (type.IsByRef)
            return "ref " + Name(type.GetElementType()!);
        if (type.IsArray)
            return Name(type.GetElementType()!) + "[]";
        var name =
            type.IsNested ? Name(type.DeclaringType!) + "." + type.Name
            : type.Namespace is { } n && n.StartsWith("Egregore", StringComparison.Ordinal) ? n + "." + type.Name
            : type.Name;
        var tick = name.IndexOf('`', StringComparison.Ordinal);
        return tick < 0 ? name : name[..tick] + "<" + string.Join(", ", type.GetGenericArguments().Select(Name)) + ">";
    }
}
