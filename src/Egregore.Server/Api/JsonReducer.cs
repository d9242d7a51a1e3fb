using System.Reflection;
using System.Text.Json;
using Egregore.Server.Pages;
using Egregore.World;
using static Egregore.Server.Pages.ApiTypes;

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

    private ApiField[] Fields => field ??= new ApiTypes().OfDefinition(definition).Fields;

    private ApiType Result => field ??= new ApiTypes().OfRecord(definition.ResultType!).Fields[0].Type;

    public string Name => definition.Name;

    public bool IsWebhook => definition.IsWebhook;

    /// <summary>As in <c>grant(PeerId player, Int32 coins)</c>.</summary>
    private string Signature =>
        $"{Name}({string.Join(", ", _parameters.Select(one => $"{TypeName(Fields[one.Position].Type)} {one.Name}"))})";

    /// <summary>The reducers that have a generated call, without effects and those of the engine.</summary>
    public static IEnumerable<JsonReducer> Of(WorldDefinition world) =>
        from reducer in world.Reducers
        let calls = reducer.GetType().GenericTypeArguments.FirstOrDefault()?.DeclaringType
        where calls?.Name == "Calls" && reducer.Effect is null
        from factory in calls.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
        where IsSameName(factory.Name, reducer.Name)
        select new JsonReducer(reducer, factory);

    public ReducerInfo Describe() =>
        new(
            Name,
            definition.IsInternal,
            typeof(Module).IsAssignableFrom(factory.DeclaringType!.DeclaringType),
            [
                .. from one in _parameters
                let type = Nullable.GetUnderlyingType(one.ParameterType) ?? one.ParameterType
                let choices = type.IsEnum ? Enum.GetNames(type) : null
                select new ReducerParameter(
                    one.Name!,
                    TypeName(Fields[one.Position].Type),
                    one.HasDefaultValue,
                    choices
                ),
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
        var typed = Encode([.. _parameters.Select(parameter => ValueOf(parameter, members, body))]);
        var call = typed as ReducerCall? ?? (ReducerCall)Invoke("op_Implicit", typed)!;
        var arguments = definition.ReadArguments(call.Arguments.Span);
        if ((arguments is null ? "The arguments are too large." : definition.Validate(arguments)) is { } problem)
            throw new FormatException(problem);
        return (
            call,
            typed is ReducerCall ? null : bytes => JsonValues.ToPlain(Result, Invoke(nameof(ReducerCall<>.Read), bytes))
        );

        object? Invoke(string method, params object[] values) =>
            typed.GetType().GetMethod(method)!.Invoke(typed, values);
    }

    private object Encode(object?[] arguments)
    {
        try
        {
            return factory.Invoke(null, arguments)!;
        }
        catch (TargetInvocationException e)
        {
            throw new FormatException($"The arguments of {Signature} are incomplete: {e.InnerException!.Message}", e);
        }
    }

    private object? ValueOf(ParameterInfo parameter, JsonProperty[] members, string? body)
    {
        var (type, name) = (Fields[parameter.Position].Type, parameter.Name!);
        if (body is not null && name == BodyParameter && type is StringType)
            return body;
        var value = members
            .Where(member => IsSameName(member.Name, name))
            .Select(member => member.Value)
            .LastOrDefault();
        if (value.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null)
        {
            return value.ValueKind == JsonValueKind.Null && type is OptionalType ? null
                : parameter.HasDefaultValue ? Type.Missing
                : throw new FormatException($"{Signature} needs the argument {name}.");
        }

        try
        {
            return new JsonValues(ignoresUnknown: body is not null).Read(type, value, name);
        }
        catch (FormatException e)
        {
            var detail = type is ScalarType or EnumType or PeerType ? "" : $": {e.Message}";
            throw new FormatException(
                $"The argument {name} of {Signature} is not a valid {TypeName(type)}{detail}.",
                e
            );
        }
    }

    private static string TypeName(ApiType type) =>
        type switch
        {
            OptionalType optional => TypeName(optional.Value) + "?",
            ListType { IsDictionary: true, Item: StructType entry } =>
                $"Dictionary<{string.Join(", ", entry.Fields.Select(one => TypeName(one.Type)))}>",
            ListType list => TypeName(list.Item) + "[]",
            _ => type.Clr.Name.Split('`')[0],
        };
}
