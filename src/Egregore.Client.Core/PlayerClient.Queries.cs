namespace Egregore.Client;

// Queries.
public abstract partial class PlayerClient
{
    /// <summary>Runs a <c>[Query]</c> of the game or of a module on the rows that this player has.</summary>
    /// <typeparam name="TResult">The method's return type.</typeparam>
    /// <param name="name">The method's name, such as <c>Winner</c>.</param>
    /// <param name="arguments">One for each parameter, of exactly its type.</param>
    /// <exception cref="ArgumentException">There is no such query, or it has other types.</exception>
    public TResult Query<TResult>(string name, params object?[] arguments)
    {
        var query = ClientCore.World.Queries.FirstOrDefault(query => Plain(query.Name) == Plain(name))
            ?? throw new ArgumentException($"{ClientCore.World.Name} has no query {name}.", nameof(name));
        var types = query.GetType().GenericTypeArguments;
        var parameters = types[0].GetConstructors()[0].GetParameters().Select(one => one.ParameterType).ToArray();
        var value = types[1].GetProperty("Value")!;
        if (parameters.Length != arguments.Length || !parameters.Zip(arguments, Accepts).All(fits => fits))
        {
            var expected = string.Join(", ", parameters.AsEnumerable());
            throw new ArgumentException($"The query {name} takes ({expected}).", nameof(arguments));
        }

        if (!value.PropertyType.IsAssignableTo(typeof(TResult)))
            throw new ArgumentException($"The query {name} returns {value.PropertyType}, not {typeof(TResult)}.");
        return (TResult)
            value.GetValue(query.AskRecord(ClientCore.Cache.Db, Activator.CreateInstance(types[0], arguments)!))!;

        static string Plain(string name) => name.Replace("_", "", StringComparison.Ordinal).ToUpperInvariant();

        static bool Accepts(Type type, object? argument) =>
            argument is null
                ? !type.IsValueType || Nullable.GetUnderlyingType(type) is not null
                : type.IsInstanceOfType(argument);
    }
}
