using System.Collections.Immutable;
using System.Reflection;
using System.Text;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Server.Pages;

/// <summary>
/// A game's rows, calls and motion as TypeScript declarations, for editors and <c>tsc</c>: with them,
/// <c>world.coins</c> completes, and a wrong argument is an error. docs/guides/client.md shows how a page gets them.
/// </summary>
public static class PageTypes
{
    /// <summary>The declarations common to all games: web/npm/api.d.ts.</summary>
    private const string Common = "api.d.ts";

    /// <summary>Declares the module <c>egregore</c>, and <c>/egregore.js</c> as the same.</summary>
    public static string Write(Game game)
    {
        ArgumentNullException.ThrowIfNull(game);
        var world = WorldDefinition.Of(game);
        var motion = (IMotion)world.Motion!;
        var types = new GameTypes();
        // The engine's tables of names and positions reach a page as players.
        var tables = world.Tables.Where(table => !table.IsHidden && RowOf(table).Assembly != typeof(Game).Assembly);
        var text = new StringBuilder();
        Interface("Tables", [.. tables.Select(table => DeclareTable(table, types))]);
        var reducers = world.Reducers.Where(reducer =>
            reducer is { IsInternal: false, Name: not LeaderboardViews.ReducerName }
        );
        Interface("Reducers", [.. reducers.Select(reducer => DeclareCall(reducer, types))]);
        Interface("Leaderboards", [.. LeaderboardViews.Of(world).Select(board => $"'{CamelCase(board.Name)}': true;")]);
        Interface("Queries", [.. world.Queries.Select(query => DeclareQuery(query, types))]);
        Interface("Events", [.. world.Events.Select(declared => DeclareEvent(declared, types))]);
        Interface(
            "Player",
            [
                .. motion.IsFlat ? Array.Empty<string>() : ["readonly z: number;"],
                .. motion
                    .StateFields.Concat(motion.InputFields)
                    .DistinctBy(field => CamelCase(field.Name))
                    .Where(field =>
                        CamelCase(field.Name)
                            is not ("id" or "name" or "x" or "y" or "z" or "way" or "latencyMs" or "isStale")
                    )
                    .Select(field => $"readonly {CamelCase(field.Name)}: {NumberOf(field.Type)};"),
            ]
        );
        // An empty interface would accept anything.
        Interface(
            "Input",
            motion.InputFields.Count == 0
                ? ["readonly [field: string]: never;"]
                :
                [
                    .. motion.InputFields.Select(field =>
                        $"{CamelCase(field.Name)}?: {(field.IsBool ? "boolean" : "number")};"
                    ),
                ]
        );
        Interface(
            "RoomOptions",
            game.OptionsRecord is not { Schema.Fields.Length: > 0 } options
                ? ["readonly [field: string]: never;"]
                :
                [
                    .. GameDescription
                        .PropertiesOf(options.Schema, options.Type)
                        .Select(field => $"{CamelCase(field.Name)}?: {types.OfInput(field.Property.PropertyType)};"),
                ]
        );
        if (game.ListingRecord is { } listing)
        {
            types.Declare(listing.Type, GameDescription.PropertiesOf(listing.Schema, listing.Type), KeyOf(listing));
            Interface("ListedRoom", [$"readonly listing: Game.{types.NameOf(listing.Type)};"]);
        }

        return $$"""
            // Written by the build from {{game.GetType().Name}}: what its pages can use.

            declare module '*/egregore.js' {
              export * from 'egregore';
            }

            declare module '*/content.js' {
              import type { Module } from 'egregore';

              /** Accepted assets, the newest first; pass the loaded `world.module('content')`. */
              export function newestAssets(
                content: Pick<Module, 'request'>,
                count: number,
                kind?: string,
              ): { id: string; name: string; bytes: Uint8Array; isGroup: boolean }[];

              export const AssetStatus: { Draft: 0; Voting: 1; Accepted: 2; Refused: 3; Removed: 4 };

              /** Sends one of the studio's requests, such as `'Share', bytes`. The content guide lists them. */
              export function requestContent(content: Pick<Module, 'request'>, name: string, ...fields: unknown[]): any;

              /** Calls a listener when an asset's status, tally or ratings change. */
              export function onAssetChanged(content: Pick<Module, 'onEvent'>, listener: (asset: any) => void): void;

              /** Draws an asset on a canvas, which gets the image's size. `cutOut` omits the background. */
              export function drawAsset(
                canvas: HTMLCanvasElement,
                bytes: Uint8Array,
                cutOut?: boolean,
              ): Promise<void>;
            }

            declare module 'egregore' {
              /** What the game itself declares. */
              export namespace Game {
            {{types}}  }

            {{text}}{{Indented(ReadCommon())}}}

            """;

        void Interface(string name, IReadOnlyList<string> members)
        {
            text.Append("  export interface ").Append(name).Append(" {\n");
            foreach (var member in members)
                text.Append("    ").Append(member).Append('\n');
            text.Append("  }\n\n");
        }
    }

    /// <summary>A listing may be a table's row, whose type must stay as the table has declared it.</summary>
    private static string KeyOf(RoomRecord listing) =>
        listing.Type.IsDefined(typeof(TableAttribute)) ? GameDescription.KeyOf(listing.Type, listing.Schema) : "";

    private static string DeclareTable(TableDefinition table, GameTypes types)
    {
        var row = RowOf(table);
        var key = GameDescription.KeyOf(row, table.Schema);
        var fields = GameDescription.PropertiesOf(table.Schema, row).ToArray();
        var keyType = fields.First(field => field.Name == key).Property.PropertyType;
        types.Declare(row, fields, key);
        var name = types.NameOf(row);
        return $"readonly {CamelCase(table.Name)}: Table<Game.{name}, {types.OfInput(keyType, isKey: true)}>;";
    }

    private static string DeclareCall(ReducerDefinition reducer, GameTypes types)
    {
        var arguments = DeclareArguments(reducer.Arguments!, reducer.GetType().GenericTypeArguments[0], types);
        var result = reducer.Result is { } schema ? DeclareResult(schema, reducer.ResultType!, types) : "void";
        return $"{CamelCase(reducer.Name)}({arguments}): Promise<{result}>;";
    }

    private static string DeclareQuery(QueryDefinition query, GameTypes types)
    {
        var own = query.GetType().GenericTypeArguments;
        var arguments = DeclareArguments(query.Arguments, own[0], types);
        return $"{CamelCase(query.Name)}({arguments}): {DeclareResult(query.Result, own[1], types)};";
    }

    private static string DeclareResult(TableSchema schema, Type result, GameTypes types) =>
        types.Read(GameDescription.PropertiesOf(schema, result).Single().Property.PropertyType);

    private static string DeclareEvent(EventDefinition declared, GameTypes types)
    {
        var record = declared.GetType().GenericTypeArguments[0];
        types.Declare(record, GameDescription.PropertiesOf(declared.Schema, record), key: "");
        var name = CamelCase("on_" + declared.Name);
        var listener = $"(event: Game.{types.NameOf(record)}, confirmed: Promise<boolean>) => void";
        return $"{name}(listener: {listener}): () => void;";
    }

    private static string DeclareArguments(TableSchema schema, Type arguments, GameTypes types) =>
        string.Join(
            ", ",
            GameDescription
                .PropertiesOf(schema, arguments)
                .Select(argument => $"{CamelCase(argument.Name)}: {types.OfInput(argument.Property.PropertyType)}")
        );

    private static Type RowOf(TableDefinition table) => table.GetType().GenericTypeArguments[0];

    private static string NumberOf(string scalar) => scalar is "long" or "ulong" ? "bigint" : "number";

    /// <summary>Matches web/src/client/description.ts.</summary>
    internal static string CamelCase(string name)
    {
        var words = name.Split('_', StringSplitOptions.RemoveEmptyEntries);
        return string.Concat(
            words.Select(
                (word, i) => (i == 0 ? char.ToLowerInvariant(word[0]) : char.ToUpperInvariant(word[0])) + word[1..]
            )
        );
    }

    private static string ReadCommon()
    {
        using var stream = typeof(PageTypes).Assembly.GetManifestResourceStream(Common)!;
        return new StreamReader(stream).ReadToEnd();
    }

    private static string Indented(string text) =>
        string.Concat(text.TrimEnd('\n').Split('\n').Select(line => (line.Length == 0 ? "" : "  " + line) + "\n"));

    /// <summary>The game's records, structs and enums, as pages have them.</summary>
    private sealed class GameTypes
    {
        private readonly SortedDictionary<string, string> _types = new(StringComparer.Ordinal);
        private readonly Dictionary<Type, string> _names = [];

        /// <summary>The type's own name. Modules may use a name again; later types get a number, as in Kind2.</summary>
        public string NameOf(Type type)
        {
            if (_names.TryGetValue(type, out var name))
                return name;
            name = type.Name;
            for (var number = 2; _names.ContainsValue(name); number++)
                name = type.Name + number;
            return _names[type] = name;
        }

        public void Declare(Type row, IEnumerable<(string Name, PropertyInfo Property)> fields, string key) =>
            Declare(
                NameOf(row),
                fields.Select(field => (field.Name, Read(field.Property.PropertyType, isKey: field.Name == key)))
            );

        /// <summary>A value in a row.</summary>
        public string Read(Type type, bool isKey = false) => Of(type, isKey, isInput: false);

        /// <summary>A value that a page passes in.</summary>
        public string OfInput(Type type, bool isKey = false) => Of(type, isKey, isInput: true);

        public override string ToString() => string.Concat(_types.Values);

        private string Of(Type type, bool isKey, bool isInput)
        {
            if (Nullable.GetUnderlyingType(type) is { } inner)
                return Of(inner, isKey, isInput) + " | null";
            if (GameDescription.IsPlayer(type))
                return isKey ? "string" : "string | null";
            if (type == typeof(ReadOnlyMemory<byte>))
                return "Uint8Array";
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>))
                return $"readonly {InList(Of(type.GenericTypeArguments[0], isKey: false, isInput))}[]";
            if (type.IsEnum)
            {
                var values = type.GetEnumNames().Select(name => $"'{name}'");
                // A combination of flags has no name.
                if (type.IsDefined(typeof(FlagsAttribute)))
                    values = values.Append(Read(Enum.GetUnderlyingType(type)));
                _types[NameOf(type)] = $"    type {NameOf(type)} = {string.Join(" | ", values)};\n";
                return "Game." + NameOf(type);
            }

            switch (Type.GetTypeCode(type))
            {
                case TypeCode.Boolean:
                    return "boolean";
                case TypeCode.String:
                    return "string";
                case TypeCode.Int64 or TypeCode.UInt64:
                    return isInput ? "bigint | number" : "bigint";
                case TypeCode.Object:
                    Declare(NameOf(type), GameDescription.PartsOf(type).Select(part => (part.Name, Read(part.Type))));
                    return "Game." + NameOf(type);
                default:
                    return "number";
            }
        }

        private static string InList(string type) => type.Contains('|', StringComparison.Ordinal) ? $"({type})" : type;

        private void Declare(string name, IEnumerable<(string Name, string Type)> members)
        {
            var text = new StringBuilder($"    interface {name} {{\n");
            foreach (var (member, type) in members)
                text.Append($"      readonly {CamelCase(member)}: {type};\n");
            _types[name] = text.Append("    }\n").ToString();
        }
    }
}
