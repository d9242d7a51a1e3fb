using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using Microsoft.Data.Sqlite;

namespace Egregore.Server.Sqlite;

/// <summary>
/// A transaction of a <see cref="SqlDatabase"/>. The holes of an interpolated statement become parameters, and
/// statements stay prepared.
/// </summary>
/// <remarks>
/// A column holds a <c>long</c>, a <c>bool</c> as 0 or 1, or text: a string, a <see cref="PeerId"/>, the name of an
/// enum value, or a value whose type has a static <c>Parse(string)</c> for what its <c>ToString</c> returns.
/// </remarks>
[SuppressMessage("Security", "CA2100", Justification = "Statements are constants; values are parameters.")]
public sealed class Sql
{
    private readonly DbConnection _connection;

    // Formats are literals, so comparing references saves hashing them.
    private readonly Dictionary<string, DbCommand> _commands = new(ReferenceEqualityComparer.Instance);

    internal Sql(DbConnection connection) => _connection = connection;

    /// <summary>The time of the current transaction, in milliseconds since the Unix epoch.</summary>
    public long NowMs { get; internal set; }

    /// <summary>If it is set, it receives each statement that may change something.</summary>
    internal List<SqlStatement>? Changes { get; set; }

    internal DbConnection Connection => _connection;

    /// <summary>Runs a statement, and returns the number of rows that it has changed.</summary>
    public int Run(FormattableString statement) => Bind(statement).ExecuteNonQuery();

    /// <summary>Runs statements without parameters, such as those that create tables.</summary>
    public void RunScript(string script)
    {
        using var command = _connection.CreateCommand();
        command.CommandText = script;
        Record(command);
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

    /// <summary>All rows, read as by <see cref="Stream{T}"/>.</summary>
    public List<T> Rows<T>(FormattableString query) => [.. Stream<T>(query)];

    /// <summary>The first row, or the default value. A NULL number is read as 0.</summary>
    public T? Find<T>(FormattableString query) => Stream<T>(query).FirstOrDefault();

    /// <summary>Whether a query of the form <c>SELECT 1</c> has a row.</summary>
    public bool Exists(FormattableString query) => Stream<long>(query).Any();

    /// <summary>Runs a step without a timeout, since it may rewrite a large table.</summary>
    internal void RunStep(SqlStep step)
    {
        using var command = _connection.CreateCommand();
        command.CommandText = _connection is SqliteConnection ? step.Sqlite : step.Postgres;
        command.CommandTimeout = 0;
        Record(command);
        command.ExecuteNonQuery();
    }

    internal void Close()
    {
        foreach (var command in _commands.Values)
            command.Dispose();
        _connection.Dispose();
    }

    private DbCommand Bind(FormattableString statement)
    {
        if (!_commands.TryGetValue(statement.Format, out var command))
        {
            _commands[statement.Format] = command = _connection.CreateCommand();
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
                var value => value is long or int ? value : value!.ToString(),
            };
        }
        if (Changes is not null && !command.CommandText.StartsWith("SELECT", StringComparison.Ordinal))
            Record(command);
        return command;
    }

    private void Record(DbCommand command) =>
        Changes?.Add(
            new SqlStatement(
                command.CommandText,
                command.Parameters.Cast<DbParameter>().ToDictionary(one => one.ParameterName, one => one.Value)
            )
        );

    /// <summary>Null for a type that is not one column.</summary>
    private static Func<DbDataReader, int, object>? ReaderOf(Type type) =>
        type == typeof(long) ? (row, i) => row.IsDBNull(i) ? 0 : row.GetInt64(i)
        : type == typeof(bool) ? (row, i) => row.GetInt64(i) != 0
        : type == typeof(string) ? (row, i) => row.GetString(i)
        : type == typeof(PeerId) ? (row, i) => ParseId(row.GetString(i))
        : type.IsEnum ? (row, i) => Enum.Parse(type, row.GetString(i))
        : type.GetMethod("Parse", [typeof(string)]) is { } parse
            ? (row, i) => parse.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [row.GetString(i)], null)!
        : null;

    private static PeerId ParseId(string text) =>
        PeerId.TryParse(text, out var id) ? id : throw new InvalidDataException($"'{text}' is not a player id");

    private static class Shape<T>
    {
        public static readonly Func<DbDataReader, T> Read = Create();

        private static Func<DbDataReader, T> Create()
        {
            if (ReaderOf(Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T)) is { } single)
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
