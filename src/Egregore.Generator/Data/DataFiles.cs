using System.Collections.Immutable;
using Egregore.Generator.Emit;
using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Egregore.Generator.Data;

/// <summary>Implements <c>[Data]</c> properties. Their values become code, so no host parses JSON.</summary>
internal static class DataFiles
{
    private const int CharactersMax = 1 << 20;

    public static void Register(IncrementalGeneratorInitializationContext context)
    {
        var properties = context.SyntaxProvider.ForAttributeWithMetadataName(
            "Egregore.DataAttribute",
            (_, _) => true,
            (found, _) => found.TargetSymbol
        );
        context.RegisterSourceOutput(properties.Combine(context.AdditionalTextsProvider.Collect()), (output, pair) =>
            Emit(output, pair.Left, pair.Right)
        );
    }

    /// <summary>Adds a property's type to the schema. Returns null if that fails, or if pages do not get it.</summary>
    public static QueryModel? Read(DeclarationContext context, IPropertySymbol property)
    {
        var name = property.Name;
        return
            IsValid(property)
            && context.TryAddResult(property, property.Type)
            && Symbols.Find(property, "ServerOnly") is null
            ? new(
                name,
                GameNames.Snake(name),
                "",
                name + GameNames.ResultSuffix,
                TypeNames.CSharp(property.Type),
                new([])
            )
            : null;
    }

    /// <summary>The generated class with a property's value and hash.</summary>
    public static string HolderOf(string property) => property + "_Data";

    /// <summary>A browser may not have loaded a module when it joins, so it would lack the hash.</summary>
    private static bool IsValid(IPropertySymbol property) =>
        property is { IsStatic: true, IsPartialDefinition: true, SetMethod: null }
        && !Symbols.IsModule(property.ContainingType);

    private static void Emit(SourceProductionContext output, ISymbol symbol, ImmutableArray<AdditionalText> files)
    {
        if (symbol is not IPropertySymbol property || !IsValid(property))
        {
            Report(
                output,
                symbol.Locations[0],
                $"declare it in a game or system, as 'public static partial Type {symbol.Name} {{ get; }}'"
            );
            return;
        }
        var (type, holder, space) = (
            TypeNames.Annotated(property.Type),
            HolderOf(property.Name),
            property.ContainingNamespace
        );
        var code = CodeWriter.ForFile(space.IsGlobalNamespace ? "" : space.ToDisplayString().Replace("@", ""));
        code.Line("#nullable disable warnings");
        var heads = GameReader.HeadsOf(property.ContainingType);
        var access = SyntaxFacts.GetText(property.DeclaredAccessibility);
        heads.ForEach(code.Open);
        code.Line($"{access} static partial {type} @{property.Name} => {holder}.Value;");
        var mark = Symbols.Find(property, "ServerOnly");
        var isHosted = mark is not null && Symbols.Argument(mark, "VisibleToHosts") is true;
        code.Line(
            mark is null ? "" : $"[global::Egregore.ServerOnly(VisibleToHosts = {(isHosted ? "true" : "false")})]"
        );
        code.Open($"private static class {holder}");
        var (value, text) = Compile(output, property, files, code);
        var hash = (property.Name + text).Aggregate(2166136261, (sum, next) => unchecked((sum ^ next) * 16777619));
        if (mark is null)
            code.Line($"public const ushort Hash = {(hash >> 16) ^ (hash & 0xFFFF)};");
        code.Line($"public static readonly {type} Value = {value};");
        code.Close();
        heads.ForEach(_ => code.Close());
        output.AddSource(GameGenerator.FileNameOf(property.ToDisplayString()), code.ToString());
    }

    private static (string Value, string Text) Compile(
        SourceProductionContext output,
        IPropertySymbol property,
        ImmutableArray<AdditionalText> files,
        CodeWriter code
    )
    {
        var path = Symbols.Find(property, "Data")!.ConstructorArguments.FirstOrDefault().Value as string ?? "";
        var ending = "/" + path.Replace('\\', '/').TrimStart('.', '/');
        // The shortest match is the one next to the project.
        var file = files
            .OrderBy(one => one.Path.Length)
            .FirstOrDefault(one => one.Path.Replace('\\', '/').EndsWith(ending, StringComparison.Ordinal));
        if (file?.GetText(output.CancellationToken) is not { Length: <= CharactersMax } text)
        {
            var problem =
                file is not null ? $"{path} is unreadable or over 1 MiB: split it"
                : ending.StartsWith("/data/", StringComparison.OrdinalIgnoreCase)
                    ? "the server keeps its database in the folder data, which Git ignores: rename your folder"
                : $"the project has no file {path}. Check its spelling and case, or add "
                    + $"<AdditionalFiles Include=\"{path}\" /> to an ItemGroup";
            Report(output, property.Locations[0], problem);
            return ("default", "");
        }
        try
        {
            var json = Json.Parse(text.ToString());
            return (
                new DataCompiler(new TypeGraph(property.ContainingAssembly), code).Compile(property.Type, json),
                json.Compact
            );
        }
        catch (DataException error)
        {
            Report(
                output,
                Location.Create(file.Path, error.Span, text.Lines.GetLinePositionSpan(error.Span)),
                error.Message
            );
            return ("default", "");
        }
    }

    private static void Report(SourceProductionContext output, Location place, string message) =>
        output.ReportDiagnostic(Diagnostic.Create(GameErrorKind.Data.Descriptor, place, message));
}
