using System.Reflection;
using System.Text.Json;
using Egregore.World;

namespace Egregore.Server.Api;

/// <summary>A reducer that an operator can call.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsInternal">Whether players cannot call it.</param>
/// <param name="IsFromModule">Whether a module declares it, and not the game.</param>
/// <param name="Parameters">Its parameters.</param>
internal sealed record ReducerInfo(
    string Name,
    bool IsInternal,
    bool IsFromModule,
    IReadOnlyList<ReducerParameter> Parameters
);

/// <summary>A parameter of a reducer.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Type">Its type in C#, such as <c>Int32</c>, <c>PeerId?</c> or <c>String[]</c>.</param>
/// <param name="IsOptional">Whether it has a default value.</param>
/// <param name="Choices">The values of an enum.</param>
internal sealed record ReducerParameter(string Name, string Type, bool IsOptional, IReadOnlyList<string>? Choices);

/// <summary>A reducer of the game or of a module, for callers that send and receive JSON.</summary>
/// <param name="definition">The reducer.</param>
/// <param name="factory">Its method in the generated class <c>Calls</c>.</param>
internal sealed class JsonReducer(ReducerDefinition definition, MethodInfo factory)
{
    private const string BodyParameter = "body";

    private readonly ParameterInfo[] _parameters = factory.GetParameters();

    public string Name => definition.Name;

    public bool IsWebhook => definition.IsWebhook;

    /// <summary>As in <c>grant(PeerId player, Int32 coins)</c>.</summary>
    private string Signature =>
        $"{Name}({string.Join(", ", _parameters.Select(one => $"{TypeName(one.ParameterType)} {one.Name}"))})";

    /// <summary>The reducers that have a generated call, without effects and those of the engine.</summary>
    public static IEnumerable<JsonReducer> Of(WorldDefinition world) =>
        from reducer in world.Reducers
        let calls = reducer.GetType().GenericTypeArguments.FirstOrDefault()?.DeclaringType
        where calls?.Name == "Calls" && reducer.Effect is null
        from factory in calls.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
        where IsSameName(factory.Name, reducer.Name)
        select new JsonReducer(reducer, factory);

    /// <summary><c>take_coin</c>, <c>takeCoin</c> and <c>TakeCoin</c> are the same.</summary>
    public static bool IsSameName(string one, string other) =>
        one.Replace("_", "", StringComparison.Ordinal)
            .Equals(other.Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase);

    public ReducerInfo Describe() =>
        new(
            Name,
            definition.IsInternal,
            !typeof(Game).IsAssignableFrom(factory.DeclaringType!.DeclaringType),
            [
                .. from one in _parameters
                let type = Nullable.GetUnderlyingType(one.ParameterType) ?? one.ParameterType
                let choices = type.IsEnum ? Enum.GetNames(type) : null
                select new ReducerParameter(one.Name!, TypeName(one.ParameterType), one.HasDefaultValue, choices),
            ]
        );

    /// <summary>Encodes a call.</summary>
    /// <param name="members">The arguments by name.</param>
    /// <param name="body">
    /// The text of a webhook, whose unknown members are ignored. Null for another call, where they are an error.
    /// </param>
    /// <returns>The call, and a function that decodes its return value.</returns>
    /// <exception cref="FormatException">The arguments are wrong. The message is for the caller.</exception>
    public (ReducerCall Call, Func<ReadOnlyMemory<byte>, object?>? Read) Bind(JsonProperty[] members, string? body)
    {
        var unknown = members
            .Select(member => member.Name)
            .FirstOrDefault(name => !_parameters.Any(parameter => IsSameName(parameter.Name!, name)));
        if (body is null && unknown is not null)
            throw new FormatException($"{Signature} has no parameter {unknown[..Math.Min(unknown.Length, 64)]}.");
        var typed = factory.Invoke(null, [.. _parameters.Select(parameter => ValueOf(parameter, members, body))])!;
        var call = typed as ReducerCall? ?? (ReducerCall)Invoke(nameof(ReducerCall<>.ToReducerCall))!;
        var arguments = definition.ReadArguments(call.Arguments.Span);
        if ((arguments is null ? "The arguments are too large." : definition.Validate(arguments)) is { } problem)
            throw new FormatException(problem);
        return (call, typed is ReducerCall ? null : bytes => Invoke(nameof(ReducerCall<>.Read), bytes));

        object? Invoke(string method, params object[] values) =>
            typed.GetType().GetMethod(method)!.Invoke(typed, values);
    }

    private object? ValueOf(ParameterInfo parameter, JsonProperty[] members, string? body)
    {
        var (type, name) = (parameter.ParameterType, parameter.Name!);
        if (body is not null && name == BodyParameter && type == typeof(string))
            return body;
        var value = members
            .Where(member => IsSameName(member.Name, name))
            .Select(member => member.Value)
            .LastOrDefault();
        if (value.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null)
        {
            return value.ValueKind == JsonValueKind.Null && Nullable.GetUnderlyingType(type) is not null ? null
                : parameter.HasDefaultValue ? Type.Missing
                : throw new FormatException($"{Signature} needs the argument {name}.");
        }

        // A form and the command line have only text, and a service's ids may be numbers.
        if (type == typeof(string))
            return value.ValueKind == JsonValueKind.String ? value.GetString() : value.GetRawText();
        return
            TryRead(value.GetRawText(), type, out var result)
            || (value.ValueKind == JsonValueKind.String && TryRead(value.GetString()!, type, out result))
            ? result
            : throw new FormatException($"The argument {name} of {Signature} is not a valid {TypeName(type)}.");
    }

    private static bool TryRead(string json, Type type, out object? value)
    {
        try
        {
            value = JsonSerializer.Deserialize(json, type, GameJson.Options);
            return value is not IEnumerable<string?> texts || !texts.Contains(null);
        }
        catch (Exception e) when (e is JsonException or ArgumentException or OverflowException)
        {
            value = null;
            return false;
        }
    }

    private static string TypeName(Type type) =>
        Nullable.GetUnderlyingType(type) is { } inner ? TypeName(inner) + "?"
        : type.IsGenericType ? TypeName(type.GenericTypeArguments[0]) + "[]"
        : type.Name;
}
