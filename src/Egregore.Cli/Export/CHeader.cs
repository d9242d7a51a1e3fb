using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Egregore.Server.Pages;
using static Egregore.Cli.Export.SourceText;

namespace Egregore.Cli.Export;

/// <summary>Writes a game's C header: its types, and inline functions that add them to those of egregore.h.</summary>
internal sealed class CHeader(GameApi api)
{
    /// <summary>Keywords of C and C++, and lower-case macros of common platforms.</summary>
    private static readonly string[] Reserved = """
        alignas alignof and and_eq asm auto bitand bitor bool break case catch char class co_await co_return co_yield
        compl complex concept const const_cast consteval constexpr constinit continue decltype default delete do double
        dynamic_cast else enum errno explicit export extern false far float for friend goto if inline int interface
        linux long mutable namespace near new noexcept not not_eq nullptr operator or or_eq private protected public
        register reinterpret_cast requires restrict return short signed sizeof small static static_assert static_cast
        stderr stdin stdout struct switch template this thread_local throw true try typedef typeid typename typeof union
        unix unsigned using virtual void volatile while xor xor_eq
        """.Split();

    private readonly string _game = Snake(api.Class.Name);

    public string FileName => _game + ".h";

    /// <summary>A literal that identifies every layout and index. The library refuses a join with another.</summary>
    public string Abi
    {
        get
        {
            byte[] headers = [.. EngineFiles.Of("c")["egregore.h"], .. Encoding.UTF8.GetBytes(Tidy(Declarations()))];
            return "0x" + Convert.ToHexString(SHA256.HashData(headers), 0, 8);
        }
    }

    private string Macro => _game.ToUpperInvariant();

    public string Write() =>
        $$"""
            /* The C API of {{api.Class.Name}}. {{Notice}}
             * egregore.h states the rules for ownership, threads and errors. An optional value is a pointer or null. */
            #ifndef EGREGORE_{{Macro}}_H
            #define EGREGORE_{{Macro}}_H

            #include "egregore.h"

            #define {{Macro}}_ABI UINT64_C({{Abi}})

            {{Declarations()}}

            #endif
            """;

    private string Declarations()
    {
        // Types may refer to each other through pointers, so all names come first, and the structs last.
        var structs = api.Types.OfType<StructType>().SelectMany(WithContents).Distinct().ToArray();
        var items = api
            .Types.OfType<ListType>()
            .Select(list => list.Item)
            .Concat(api.Tables.Select(table => table.Row));
        string[] types =
        [
            Lines(0, structs, type => $"typedef struct {Name(type)} {Name(type)};"),
            .. api.Types.OfType<EnumType>().Select(Declare),
            .. items.Select(DeclareList).Distinct(),
            .. structs.Select(type =>
                $"{(type.IsUnion ? "/* Exactly one is not null. */\n" : "")}struct {Name(type)} {Body(type.Fields)};"
            ),
        ];
        return $$"""
            struct egregore_state {{Body(api.State)}};

            struct egregore_input {{Body(api.Input)}};

            {{Lines(0, types, text => text + "\n")}}

            {{Join()}}

            {{Listing()}}

            /* Sets the player's input until the next call. */
            static inline egregore_status {{_game}}_move(egregore_client client, egregore_input input) {
              return egregore_move(client, &input, sizeof input);
            }

            {{Lines(0, api.Tables, Table)}}

            {{Lines(0, api.Reducers, Reducer)}}

            {{Lines(0, api.Queries, Query)}}

            {{Lines(0, api.Events, Event)}}
            """;
    }

    /// <summary>A struct, after those that it holds by value.</summary>
    private static IEnumerable<StructType> WithContents(StructType type) =>
        type.Fields.Select(field => field.Type).OfType<StructType>().SelectMany(WithContents).Append(type);

    private string Declare(EnumType values) =>
        $"typedef {values.Base.C} {Name(values)};\n"
        + Lines(0, values.Members, member =>
            $"#define {$"{_game}_{Snake(values.Name)}_{Snake(member.Name)}".ToUpperInvariant()} "
            + $"(({Name(values)}){Literal(member.Value)})"
        );

    private static string Literal(decimal value) =>
        value == long.MinValue
            ? "INT64_MIN"
            : value.ToString(CultureInfo.InvariantCulture) + (value > long.MaxValue ? "u" : "");

    private string DeclareList(ApiType item)
    {
        var items = item is OptionalType ? Variable(item, "const *items") : $"const {Name(item)} *items";
        return $"typedef struct {ListOf(item)} {{\n  {items};\n  size_t count;\n}} {ListOf(item)};";
    }

    private string Body(ApiField[] fields) =>
        fields is []
            ? "{\n  uint8_t unused;\n}"
            : $"{{\n  {Lines(2, fields, field => Variable(field.Type, Name(field)) + ";")}\n}}";

    private string Join() =>
        api.RoomOptions is not { } options
            ? $$"""
                /* Begins to join, and returns at once. egregore_update reports the outcome. */
                static inline egregore_status {{_game}}_join(const egregore_options *options, egregore_client *client) {
                  return egregore_join({{Macro}}_ABI, options, NULL, 0, client);
                }
                """
            : $$"""
                /* Begins to join, and returns at once. egregore_update reports the outcome. `room` may be null. */
                static inline egregore_status {{_game}}_join(
                    const egregore_options *options, const {{Name(options)}} *room, egregore_client *client) {
                  return egregore_join({{Macro}}_ABI, options, room, sizeof *room, client);
                }

                /* The game's defaults. Their strings are valid until this thread calls it again or ends. */
                static inline egregore_status {{_game}}_default_room_options({{Name(options)}} *room) {
                  return egregore_default_room_options(room, sizeof *room);
                }
                """;

    private string Listing() =>
        api.Listing is not { } listing
            ? ""
            : $$"""
                /* The game's description of a listed room. */
                static inline const {{Name(listing)}} *{{_game}}_listing_of(const egregore_room *room) {
                  return (const {{Name(listing)}} *)room->listing;
                }
                """;

    private string Table(ApiTable table)
    {
        var (name, row, index, key) = (table.Name, Name(table.Row), table.Index, table.Key);
        return $$"""
            /* Copies all rows, in key order. */
            {{Rows("get", "rows")}}

            {{(table.IsSmooth ? "/* The same, interpolated for drawing. */\n" + Rows("smooth", "smoothed_rows") : "")}}

            /* Finds a row by its `{{Commas(table.Row.Key, Name)}}`. `*row` is null if there is none. */
            static inline egregore_status {{_game}}_find_in_{{name}}(
                egregore_client client, {{Parameter(key, "key")}}, const {{row}} **row) {
              {{Name(key)}} value = {{Argument(key, "key")}};
              return egregore_find(client, {{index}}, &value, sizeof value, sizeof **row, (void *)row);
            }

            /* Asks for a message for each existing row, and then for each change. Also works while joining. */
            static inline egregore_status {{_game}}_watch_{{name}}(egregore_client client) {
              return egregore_watch(client, {{index}});
            }

            /* Whether a message is such a change. `*before` is null for an insert, and `*after` for a delete. */
            static inline bool {{_game}}_change_in_{{name}}(
                const egregore_message *message, const {{row}} **before, const {{row}} **after) {
              if (!message || message->kind != EGREGORE_MESSAGE_ROW || message->index != {{index}}) return false;
              if (before) *before = (const {{row}} *)message->before;
              if (after) *after = (const {{row}} *)message->value;
              return true;
            }

            """;

        string Rows(string verb, string function) =>
            $$"""
                static inline egregore_status {{_game}}_{{verb}}_{{name}}(
                    egregore_client client, {{ListOf(table.Row)}} *rows) {
                  return egregore_{{function}}(client, {{index}}, sizeof *rows->items, rows);
                }
                """;
    }

    private string Reducer(ApiMethod reducer) =>
        "/* Sends a call. `call` may be null, or receives the number that its answer will have. */\n"
        + Method("call", reducer, "uint64_t *call", "call")
        + (
            reducer.Result is { } result
                ? "\n/* The return value, if the message is a successful answer of this reducer; otherwise null. */\n"
                    + Cast($"result_of_{reducer.Name}", result, "ANSWER", reducer.Index)
                : ""
        );

    private string Query(ApiMethod query) =>
        "/* Runs a query on the client's rows. */\n"
        + Method("query", query, Variable(query.Result!.Fields[0].Type, "*result"), "(void *)result, sizeof *result");

    private string Event(ApiEvent declared) =>
        "/* The event, if the message is one of this type; otherwise null. */\n"
        + Cast($"as_{declared.Name}", declared.Record, "EVENT", declared.Index)
        + "\n/* The same for a predicted event that a rollback has undone. */\n"
        + Cast($"cancelled_{declared.Name}", declared.Record, "CANCELLED", declared.Index);

    private string Method(string verb, ApiMethod method, string output, string passOutput)
    {
        var fields = method.Arguments.Fields;
        var parameters = string.Concat(fields.Select(field => Parameter(field.Type, Local(field)) + ", "));
        var values = fields is [] ? "0" : Commas(fields, field => Argument(field.Type, Local(field)));
        return $$"""
            static inline egregore_status {{_game}}_{{verb}}_{{method.Name}}(
                egregore_client client, {{parameters}}{{output}}) {
              {{Name(method.Arguments)}} arguments = {{{values}}};
              return egregore_{{verb}}(client, {{method.Index}}, &arguments, sizeof arguments, {{passOutput}});
            }

            """;

        static string Local(ApiField field) =>
            Name(field) + (Name(field) is "client" or "call" or "result" or "arguments" ? "_" : "");
    }

    private string Cast(string function, StructType type, string kind, int index) =>
        $$"""
            static inline const {{Name(type)}} *{{_game}}_{{function}}(const egregore_message *message) {
              if (!message || message->kind != EGREGORE_MESSAGE_{{kind}} || message->index != {{index}}) return NULL;
              return (const {{Name(type)}} *)message->value;
            }

            """;

    private string Parameter(ApiType type, string name) =>
        type is StringType ? $"const char *{name}" : Variable(type, name);

    private static string Argument(ApiType type, string name) => type is StringType ? $"egregore_str({name})" : name;

    private string Variable(ApiType type, string name) =>
        type is OptionalType optional ? $"const {Name(optional.Value)} *{name}" : $"{Name(type)} {name}";

    private static string Name(ApiField field) => Snake(field.Name) + (Reserved.Contains(Snake(field.Name)) ? "_" : "");

    private string Name(ApiType type) =>
        type switch
        {
            ScalarType scalar => scalar.C,
            StringType => "egregore_string",
            PeerType => "egregore_peer",
            PositionType => "egregore_position",
            ListType list => ListOf(list.Item),
            NamedType named => $"{_game}_{Snake(named.Name)}_t",
            _ => throw new UnreachableException(),
        };

    private string ListOf(ApiType item) =>
        item switch
        {
            NamedType named => $"{_game}_{Snake(named.Name)}_list",
            OptionalType optional => ListOf(optional.Value) + "_of_optional",
            ScalarType scalar => $"egregore_{scalar.C.Split('_')[0]}_list",
            _ => Name(item) + "_list",
        };
}
