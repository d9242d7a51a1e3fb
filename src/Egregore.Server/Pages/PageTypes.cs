using System.Text;
using Egregore.Internal;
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
        var types = new ApiTypes();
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
                .. MotionPart
                    .Of(motion.StateFields)
                    .Concat(MotionPart.Of(motion.InputFields))
                    .DistinctBy(field => CamelCase(field.Name))
                    .Where(field =>
                        CamelCase(field.Name)
                            is not ("id" or "name" or "x" or "y" or "z" or "way" or "latencyMs" or "isStale")
                    )
                    .Select(field => field.Declare(isInput: false, type => TypeOf(types.Of(type)))),
            ]
        );
        // An empty interface would accept anything.
        Interface(
            "Input",
            motion.InputFields.Count == 0
                ? ["readonly [field: string]: never;"]
                :
                [
                    .. MotionPart
                        .Of(motion.InputFields)
                        .Select(field => field.Declare(isInput: true, type => TypeOf(types.Of(type)))),
                ]
        );
        Interface(
            "RoomOptions",
            game.OptionsRecord is not { Schema.Fields.Length: > 0 } options
                ? ["readonly [field: string]: never;"]
                :
                [
                    .. types
                        .OfRecord(options.Type)
                        .Fields.Select(field =>
                            $"{CamelCase(field.SchemaName)}?: {TypeOf(field.Type, isInput: true)};"
                        ),
                ]
        );
        if (game.ListingRecord is { } listing)
            Interface("ListedRoom", [$"readonly listing: {TypeOf(types.OfRecord(listing.Type))};"]);
        Interface(
            "Data",
            [.. world.Data.Select(data => $"readonly {CamelCase(data.Name)}: {ValueOf(types.OfRecord(data.Record))};")]
        );
        var declared = types.All.OfType<NamedType>().OrderBy(type => type.Name, StringComparer.Ordinal);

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
            {{string.Concat(declared.Select(Declare))}}  }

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

    private static string DeclareTable(TableDefinition table, ApiTypes types)
    {
        var row = types.OfDefinition(table);
        var key = row.Key is [var only]
            ? TypeOf(only.Type, isInput: true, isKey: true)
            : $"readonly [{Parameters(row.Key)}]";
        return $"readonly {CamelCase(table.Name)}: Table<Game.{row.Name}, {key}>;";
    }

    private static string DeclareCall(ReducerDefinition reducer, ApiTypes types)
    {
        var result = reducer.ResultType is { } type ? ValueOf(types.OfRecord(type)) : "void";
        return $"{CamelCase(reducer.Name)}({Parameters(types.OfDefinition(reducer).Fields)}): Promise<{result}>;";
    }

    private static string DeclareQuery(QueryDefinition query, ApiTypes types) =>
        $"{CamelCase(query.Name)}({Parameters(types.OfDefinition(query).Fields)}): "
        + $"{ValueOf(types.OfDefinition(query, 1))} | undefined;";

    private static string DeclareEvent(EventDefinition declared, ApiTypes types)
    {
        var listener = $"(event: {TypeOf(types.OfDefinition(declared))}, confirmed: Promise<boolean>) => void";
        return $"{CamelCase("on_" + declared.Name)}(listener: {listener}): () => void;";
    }

    private static string Parameters(ApiField[] fields) =>
        string.Join(
            ", ",
            fields.Select(one => $"{CamelCase(one.SchemaName)}: {TypeOf(one.Type, isInput: true, one.IsKey)}")
        );

    private static string ValueOf(StructType result) => TypeOf(result.Fields[0].Type);

    /// <param name="type">The type in the game.</param>
    /// <param name="isInput">Whether a page passes it in.</param>
    /// <param name="isKey">Whether it is a key, in which a player is never missing.</param>
    private static string TypeOf(ApiType type, bool isInput = false, bool isKey = false) =>
        type switch
        {
            OptionalType optional => TypeOf(optional.Value, isInput, isKey: true) + " | null",
            PeerType when !isKey => "string | null",
            PeerType or StringType => "string",
            PositionType => "{ readonly x: number; readonly y: number; readonly z: number }",
            ListType { IsBytes: true } => "Uint8Array",
            ListType { IsDictionary: true, Item: StructType { Fields: [var key, var value] } } =>
                $"ReadonlyMap<{TypeOf(key.Type, isInput, isKey: true)}, {TypeOf(value.Type, isInput)}>",
            ListType { IsSet: true } set => $"ReadonlySet<{TypeOf(set.Item, isInput, isKey: true)}>",
            ListType list when TypeOf(list.Item, isInput) is var item =>
                $"readonly {(item.Contains(' ') ? $"({item})" : item)}[]",
            StructType { IsTuple: true } tuple => $"{{ {string.Join(' ', MembersOf(tuple))} }}",
            NamedType named => "Game." + named.Name,
            ScalarType { CSharp: "bool" } => "boolean",
            ScalarType { CSharp: "long" or "ulong" } => isInput ? "bigint | number" : "bigint",
            _ => "number",
        };

    private static string Declare(NamedType type)
    {
        switch (type)
        {
            case EnumType { IsFlags: true } flags:
                var bits = flags.Members.Select(one => FormattableString.Invariant($"{one.Name} = {one.Value}"));
                return $"    /** Flags: {string.Join(", ", bits)}. */\n" + Alias([TypeOf(flags.Base)]);
            case EnumType values:
                return Alias(values.Clr.GetEnumNames().Select(name => $"'{name}'"));
            case StructType { IsUnion: true } union:
                return Alias(union.Cases.Select(one => $"({{ readonly $type: '{one.Clr.Name}' }} & {TypeOf(one)})"));
            // Methods' tables, tuples and entries have no name in a page.
            case StructType record
                when !record.IsOfMethod && record.Clr.Namespace is not ("System" or "System.Collections.Generic"):
                var members = string.Concat(MembersOf(record).Select(one => $"      {one}\n"));
                return $"    interface {type.Name} {{\n{members}    }}\n";
            default:
                return "";
        }

        string Alias(IEnumerable<string> choices) => $"    type {type.Name} = {string.Join(" | ", choices)};\n";
    }

    private static IEnumerable<string> MembersOf(StructType record) =>
        record.Fields.Select(one => $"readonly {CamelCase(one.SchemaName)}: {TypeOf(one.Type, isKey: one.IsKey)};");

    private static Type RowOf(TableDefinition table) => table.GetType().GenericTypeArguments[0];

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
}
