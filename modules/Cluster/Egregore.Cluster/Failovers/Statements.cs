using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Egregore.Server.Sqlite;
using Npgsql;

namespace Egregore.Cluster.Failovers;

/// <summary>Makes, runs and serializes the statements that a node keeps for a failover.</summary>
[SuppressMessage("Security", "CA2100", Justification = "Statements are constants; values are parameters.")]
internal static class Statements
{
    private const int ValueBytes = 64;

    /// <summary>As the first statement of a change, it lets that fit any state.</summary>
    public static SqlStatement Always { get; } = Of("SELECT 1", new { });

    /// <param name="text">Its SQL.</param>
    /// <param name="values">An object with a property for each parameter.</param>
    public static SqlStatement Of(string text, object values) =>
        new(text, values.GetType().GetProperties().ToDictionary(one => one.Name, one => one.GetValue(values)));

    public static void Add(this NpgsqlBatch batch, SqlStatement statement)
    {
        var command = new NpgsqlBatchCommand(statement.Text);
        Bind(command.Parameters, statement);
        batch.BatchCommands.Add(command);
    }

    /// <summary>Returns whether the statement has a row.</summary>
    public static bool Run(this NpgsqlConnection connection, SqlStatement statement)
    {
        using var command = new NpgsqlCommand(statement.Text, connection);
        Bind(command.Parameters, statement);
        return command.ExecuteScalar() is not null;
    }

    /// <summary>About how much memory they hold.</summary>
    public static long BytesOf(SqlStatement[] statements) => statements.Sum(one => one.Values.Values.Sum(SizeOf));

    public static byte[] Serialize(SqlStatement[] statements) =>
        JsonSerializer.SerializeToUtf8Bytes(
            statements.Select(one => new Stored(one.Text, [.. one.Values.Select(StoredValue.Of)]))
        );

    public static SqlStatement[] Deserialize(byte[] json) =>
        Array.ConvertAll(JsonSerializer.Deserialize<Stored[]>(json)!, one => new SqlStatement(
            one.Text,
            one.Values.ToDictionary(value => value.Name, value => value.Read())
        ));

    private static void Bind(NpgsqlParameterCollection parameters, SqlStatement statement)
    {
        foreach (var (name, value) in statement.Values)
            parameters.AddWithValue(name, value ?? DBNull.Value);
    }

    private static long SizeOf(object? value) =>
        ValueBytes
        + value switch
        {
            byte[] bytes => bytes.Length,
            string text => 2L * text.Length,
            IEnumerable items => items.Cast<object>().Sum(SizeOf),
            _ => 0,
        };

    private sealed record Stored(string Text, StoredValue[] Values);

    /// <summary>A number, a text, a <see cref="Guid"/>, an array of those, or null.</summary>
    private sealed record StoredValue(string Name, string? Type, JsonElement Json)
    {
        public static StoredValue Of(KeyValuePair<string, object?> value) =>
            new(value.Key, value.Value?.GetType().FullName, JsonSerializer.SerializeToElement(value.Value));

        public object? Read() =>
            Type is null ? null : Json.Deserialize(typeof(object).Assembly.GetType(Type, throwOnError: true)!);
    }
}
