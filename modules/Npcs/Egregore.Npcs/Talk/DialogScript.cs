using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Egregore.Language;

namespace Egregore.Npcs;

#pragma warning disable EGGAME108 // It reflects only on the game's own class, and caches the result.

/// <summary>Checked Yarn files, and the methods that they call. Immutable.</summary>
[ServerOnly]
internal sealed class DialogScript
{
    private const int NpcScriptLengthMax = 16_000;
    private const int PersonaLengthMax = 1_000;

    // All rooms of a game share one script.
    private static readonly ConditionalWeakTable<Type, DialogScript> ByGame = [];
    private static readonly Dictionary<string, MethodInfo> BuiltIn = MethodsOf([typeof(DialogRun)], []);
    private static readonly Dictionary<string, MethodInfo> BuiltInFunctions = BuiltIn
        .Where(one => one.Value.ReturnType != typeof(void))
        .ToDictionary();

    private DialogScript(IEnumerable<(string Name, string Text)> sources, Dictionary<string, MethodInfo> methods)
    {
        (string Name, YarnFile File)[] files = [.. sources.Select(one => (one.Name, Parse(one.Name, one.Text)))];
        Methods = methods;
        Program = new YarnProgram(files, methods.ToDictionary(one => one.Key, one => SignatureOf(one.Value)));
        FirstTitle = files.FirstOrDefault().File?.Nodes[0].Title;
    }

    public YarnProgram Program { get; }

    /// <summary>The commands and functions, by their names in Yarn.</summary>
    public Dictionary<string, MethodInfo> Methods { get; }

    /// <summary>Null if there is no file.</summary>
    public string? FirstTitle { get; }

    /// <summary>Identifies the text of an NPC's own script; 0 for the game's.</summary>
    public long Hash { get; private init; }

    private string[] Texts { get; init; } = [];

    /// <summary>The given texts, or else the game's embedded <c>.yarn</c> files.</summary>
    /// <exception cref="YarnException">A script or a method is invalid.</exception>
    public static DialogScript OfGame(Game game, string[] texts)
    {
        if (ByGame.TryGetValue(game.GetType(), out var script) && script.Texts.AsSpan().SequenceEqual(texts))
            return script;
        Type[] classes = [.. game.ActiveSystems.SelectMany(system => Lineage(system.GetType())).Distinct()];
        var sources =
            texts.Length > 0
                ? texts.Select((text, i) => ($"script {i + 1}", text))
                : classes.Select(type => type.Assembly).Distinct().SelectMany(FilesOf);
        script = new DialogScript(sources, MethodsOf(classes, new(BuiltIn))) { Texts = texts };
        ByGame.AddOrUpdate(game.GetType(), script);
        return script;
    }

    /// <summary>Returns the built-in functions, and the named commands and functions of the game.</summary>
    /// <exception cref="YarnException">The game has no such method.</exception>
    public Dictionary<string, MethodInfo> Expose(IEnumerable<string> names)
    {
        var exposed = new Dictionary<string, MethodInfo>(BuiltInFunctions);
        foreach (var name in names)
        {
            exposed[name] = Methods.GetValueOrDefault(name)
                ?? throw new YarnException($"ScriptMethods has {name}, but the game has no such command or function.");
        }
        return exposed;
    }

    /// <summary>An NPC's own script. A player may have written it, so it gets only the exposed methods.</summary>
    /// <exception cref="YarnException">It is invalid.</exception>
    public static DialogScript OfNpc(string name, string text, Dictionary<string, MethodInfo> exposed) =>
        text.Length > NpcScriptLengthMax
            ? throw new YarnException($"The script of {name} has more than {NpcScriptLengthMax} characters.")
            : new([($"the script of {name}", text)], exposed)
            {
                Hash = BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))),
            };

    /// <summary>The title of a kind's first node: <c>TownGuard</c> for <c>town-guard</c>.</summary>
    public static string TitleOf(string kind) =>
        string.Concat(
            kind.Split('-', StringSplitOptions.RemoveEmptyEntries)
                .Select(word => char.ToUpperInvariant(word[0]) + word[1..])
        );

    public static string PersonaOf(YarnNode node) =>
        string.Join(' ', node.Headers.Where(header => header.Name == "persona").Select(header => header.Value));

    /// <summary>A class and its base classes: a test may derive from a game, in another assembly.</summary>
    private static IEnumerable<Type> Lineage(Type type) =>
        type == typeof(Game) || type == typeof(GameSystem) ? [] : Lineage(type.BaseType!).Append(type);

    private static IEnumerable<(string, string)> FilesOf(Assembly assembly)
    {
        foreach (var name in assembly.GetManifestResourceNames().Order(StringComparer.Ordinal))
        {
            if (!name.EndsWith(".yarn", StringComparison.Ordinal))
                continue;
            using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
            yield return (name[(name.IndexOf('/', StringComparison.Ordinal) + 1)..], reader.ReadToEnd());
        }
    }

    private static YarnFile Parse(string name, string text)
    {
        if (YarnFile.Parse(text, out var file) is { } error)
            throw new YarnException($"{name}: {error}");
        if (file.Nodes.FirstOrDefault(node => PersonaOf(node).Length > PersonaLengthMax) is { } wordy)
            throw new YarnException($"{name}: the persona of {wordy.Title} exceeds {PersonaLengthMax} characters.");
        foreach (var body in file.Nodes.SelectMany(node => node.Bodies()))
        {
            for (var i = 0; i < body.Length; i++)
            {
                if (
                    body[i] is YarnCommand { Name: "listen" }
                    && body.ElementAtOrDefault(i + 1) is not YarnOptions([_, .., { If: null, IsOnce: false }])
                )
                {
                    throw new YarnException(
                        $"{name}, line {body[i].LineNumber}: <<listen>> needs options directly below it: those for "
                            + "the model, and a last one without a condition for when the model does not answer."
                    );
                }
            }
        }
        return file;
    }

    /// <summary>Adds the marked methods of classes. They replace existing methods of the same name.</summary>
    /// <remarks>A hosting browser's program is trimmed, and only scripts call the built-in methods.</remarks>
    [DynamicDependency(DynamicallyAccessedMemberTypes.AllMethods, typeof(DialogRun))]
    private static Dictionary<string, MethodInfo> MethodsOf(Type[] classes, Dictionary<string, MethodInfo> methods)
    {
        const BindingFlags All =
            BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        var names = new HashSet<string>();
        var declared = classes.SelectMany(one => one.GetMethods(All | BindingFlags.DeclaredOnly));
        foreach (var method in declared.Where(method => method.GetBaseDefinition() == method))
        {
            var isCommand = method.IsDefined(typeof(YarnCommandAttribute));
            if (!isCommand && !method.IsDefined(typeof(YarnFunctionAttribute)))
                continue;
            var name = JsonNamingPolicy.SnakeCaseLower.ConvertName(method.Name);
            var type = method.DeclaringType!;
            var error =
                method.GetParameters().FirstOrDefault()?.ParameterType != typeof(ReducerContext)
                    ? "needs a ReducerContext as its first parameter"
                : isCommand != (method.ReturnType == typeof(void))
                    ? "has the wrong attribute: a command is void, and a function returns a value"
                : method.IsGenericMethod || !SignatureOf(method).IsValid
                    ? "may take and return only bool, string, int, long, double and enums"
                : !names.Add(name) || (name == "listen" && type != typeof(DialogRun))
                    ? $"needs another name, because Yarn already has {name}"
                : null;
            methods[name] = error is null ? method : throw new YarnException($"{type.Name}.{method.Name} {error}.");
        }
        return methods;
    }

    private static YarnSignature SignatureOf(MethodInfo method)
    {
        var parameters = method.GetParameters()[1..];
        ImmutableArray<Type> types = [.. parameters.Select(parameter => parameter.ParameterType)];
        return new(method.ReturnType, types, parameters.Count(parameter => parameter.IsOptional));
    }
}
