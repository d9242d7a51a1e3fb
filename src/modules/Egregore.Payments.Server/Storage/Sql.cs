using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using Egregore.Payments.Server.Accounting;

namespace Egregore.Payments.Server.Storage;

/// <summary>
/// One connection and its prepared statements. The holes of an interpolated statement become parameters.
/// </summary>
[SuppressMessage("Security", "CA2100", Justification = "Statements are constants; values are parameters.")]
internal sealed class Sql(DbConnection connection) : IDisposable
{
    // Formats are literals, so comparing references saves hashing them.
    private readonly Dictionary<string, DbCommand> _commands = new(ReferenceEqualityComparer.Instance);

    /// <summary>The time of the current transaction, in milliseconds since the Unix epoch.</summary>
    public long NowMs { get; set; }

    /// <returns>The number of rows that it has changed.</returns>
    public int Run(FormattableString statement) => Bind(statement).ExecuteNonQuery();

    public void RunScript(string script)
    {
        using var command = connection.CreateCommand();
        command.CommandText = script;
        command.ExecuteNonQuery();
    }

    /// <summary>Reads rows lazily. No other statement may run meanwhile.</summary>
    /// <typeparam name="T">One value, or a record or tuple whose constructor takes the first columns.</typeparam>
    public IEnumerable<T> Stream<T>(FormattableString query)
    {
        using var reader = Bind(query).ExecuteReader();
        while (reader.Read())
            yield return Shape<T>.Read(reader);
    }

    public List<T> Rows<T>(FormattableString query) => [.. Stream<T>(query)];

    /// <summary>The first row, or the default value. A NULL number is read as 0.</summary>
    public T? Find<T>(FormattableString query) => Stream<T>(query).FirstOrDefault();

    public bool Exists(FormattableString query) => Stream<long>(query).Any();

    public void Dispose()
    {
        foreach (var command in _commands.Values)
            command.Dispose();
        connection.Dispose();
    }

    private DbCommand Bind(FormattableString statement)
    {
        if (!_commands.TryGetValue(statement.Format, out var command))
        {
            _commands[statement.Format] = command = connection.CreateCommand();
            var names = new object[statement.ArgumentCount];
            for (var i = 0; i < names.Length; i++)
            {
                var parameter = command.CreateParameter();
                names[i] = parameter.ParameterName = $"@p{i}";
                command.Parameters.Add(parameter);
            }
            command.CommandText = string.Format(CultureInfo.InvariantCulture, statement.Format, names);
        }

        for (var i = 0; i < statement.ArgumentCount; i++)
        {
            command.Parameters[i].Value = statement.GetArgument(i) switch
            {
                bool flag => flag ? 1L : 0L,
                var value => value is PeerId or Account or Enum ? value.ToString() : value,
            };
        }
        return command;
    }

    /// <summary>Null for a type that is not one column.</summary>
    private static Func<DbDataReader, int, object>? ReaderOf(Type type) =>
        type == typeof(long) ? (row, i) => row.IsDBNull(i) ? 0 : row.GetInt64(i)
        : type == typeof(bool) ? (row, i) => row.GetInt64(i) != 0
        : type == typeof(string) ? (row, i) => row.GetString(i)
        : type == typeof(PeerId) ? (row, i) => Account.ParsePlayer(row.GetString(i))
        : type == typeof(Account) ? (row, i) => Account.Parse(row.GetString(i))
        : type.IsEnum ? (row, i) => Enum.Parse(type, row.GetString(i))
        : null;

    private static class Shape<T>
    {
        public static readonly Func<DbDataReader, T> Read = Create();

        private static Func<DbDataReader, T> Create()
        {
            if (ReaderOf(typeof(T)) is { } single)
                return row => (T)single(row, 0);
            var constructor = typeof(T).GetConstructors().Single();
            var columns = Array.ConvertAll(constructor.GetParameters(), column => ReaderOf(column.ParameterType)!);
            var invoker = ConstructorInvoker.Create(constructor);
            return row =>
            {
                var values = new object?[columns.Length];
                for (var i = 0; i < values.Length; i++)
                    values[i] = columns[i](row, i);
                return (T)invoker.Invoke(values.AsSpan());
            };
        }
    }
}
