using System.Reflection;
using System.Text;

namespace Egregore.Architecture.Tests;

/// <summary>
/// Prints the public surface of an assembly, one member per line, in an order that does not depend on the compiler.
/// </summary>
internal static class PublicApi
{
    private const BindingFlags Declared =
        BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.Instance
        | BindingFlags.Static
        | BindingFlags.DeclaredOnly;

    public static string Print(Assembly assembly)
    {
        var text = new StringBuilder();
        foreach (
            var type in assembly
                .GetExportedTypes()
                .Where(t => !t.Name.Contains('<'))
                .OrderBy(Name, StringComparer.Ordinal)
        )
        {
            var bases =
                type.BaseType is { } b && b != typeof(object) && b != typeof(ValueType) && b != typeof(Enum)
                    ? $" : {Name(b)}"
                    : "";
            text.Append(KindOf(type)).Append(' ').Append(Name(type)).Append(bases).Append('\n');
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

        foreach (var field in type.GetFields(Declared).Where(f => f.IsPublic || f.IsFamily))
            yield return $"{Name(field.FieldType)} {field.Name}";
        foreach (var property in type.GetProperties(Declared).Where(p => p.GetAccessors().Length > 0))
        {
            var get = property.GetMethod?.IsPublic == true ? " get;" : "";
            var set = property.SetMethod?.IsPublic == true ? " set;" : "";
            yield return $"{Name(property.PropertyType)} {property.Name} {{{get}{set} }}";
        }
        foreach (var @event in type.GetEvents(Declared).Where(e => e.AddMethod?.IsPublic == true))
            yield return $"event {Name(@event.EventHandlerType!)} {@event.Name}";
        foreach (var constructor in type.GetConstructors(Declared).Where(c => c.IsPublic))
            yield return $"new({Parameters(constructor)})";
        foreach (
            var method in type.GetMethods(Declared)
                .Where(m => (m.IsPublic || m.IsFamily) && !m.IsSpecialName && !m.Name.Contains('<'))
        )
        {
            yield return (method.IsStatic ? "static " : "")
                + $"{Name(method.ReturnType)} {method.Name}({Parameters(method)})";
        }
    }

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
