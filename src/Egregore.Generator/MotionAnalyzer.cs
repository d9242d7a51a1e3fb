using System.Collections.Immutable;
using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using static Microsoft.CodeAnalysis.SpecialType;

namespace Egregore.Generator;

/// <summary>Reports a motion whose state or input would stop the server at its start.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class MotionAnalyzer : DiagnosticAnalyzer
{
    private const int SizeBytesMax = 64;

    /// <summary>In code with errors, a struct can contain itself.</summary>
    private const int DepthMax = 8;

    private static readonly DiagnosticDescriptor Invalid = new(
        "EGGAME032",
        "A motion's state or input is invalid",
        "{0}",
        "Egregore",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true
    );

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Invalid];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(
            creation =>
            {
                var at = creation.Operation;
                if (FindProblem(at.Type as INamedTypeSymbol) is { } problem)
                    creation.ReportDiagnostic(Diagnostic.Create(Invalid, at.Syntax.GetLocation(), problem));
            },
            OperationKind.ObjectCreation
        );
    }

    private static string? FindProblem(INamedTypeSymbol? motion)
    {
        if (motion is not { MetadataName: "Motion`2", ContainingNamespace.Name: "Egregore" })
            return motion is null ? null : FindProblem(motion.BaseType);
        foreach (var type in motion.TypeArguments)
        {
            if (type.TypeKind == TypeKind.Enum || type.SpecialType is System_Boolean or System_Single or System_Double)
                return $"{type.Name} needs a name for pages: wrap it, as in 'record struct Pad({type} Value)'";
            if (FindUnsupported(type, type.Name, 0) is { } problem)
                return problem;
        }
        var size = motion.TypeArguments.Sum(type => LayoutOf(type).Size);
        if (size > SizeBytesMax)
        {
            return $"the state and the input have {size} bytes, and may have {SizeBytesMax}: use smaller types, order "
                + "the fields from large to small, or keep some values in a table";
        }
        var rough = (motion.TypeArguments[0] as INamedTypeSymbol)
            ?.InstanceConstructors.SelectMany(constructor => constructor.Parameters)
            .FirstOrDefault(field => Symbols.Find(field, "Smooth") is not null && !CanBeSmooth(field.Type));
        return rough is null
            ? null
            : $"{rough.Name} cannot be [Smooth]: use a float, an integer of up to 32 bits, or a struct of these";
    }

    private static string? FindUnsupported(ITypeSymbol type, string path, int depth)
    {
        if (ScalarBytes(type) > 0 || type.TypeKind is TypeKind.TypeParameter or TypeKind.Error)
            return null;
        if (!IsPlainStruct(type) || depth > DepthMax || (depth > 0 && !FieldsOf(type).Any()))
        {
            return $"{path} is a {type}, which a motion's state or input cannot hold: use bool, integers, float, "
                + "double, enums, vectors, Position, Stick, Aim, or a record struct of these that is not generic";
        }
        return FieldsOf(type)
            .Select(field => FindUnsupported(field.Type, $"{path}.{(field.AssociatedSymbol ?? field).Name}", depth + 1))
            .FirstOrDefault(problem => problem is not null);
    }

    /// <summary>Whether its fields have the same layout on every host, and mean the same on a page.</summary>
    private static bool IsPlainStruct(ITypeSymbol type) =>
        type is INamedTypeSymbol { TypeKind: TypeKind.Struct, IsGenericType: false, Name: not "PeerId" }
        && (
            type.ContainingNamespace.ToDisplayString().Split('.')[0] != "System"
            || type.Name is "Vector2" or "Vector3" or "Vector4" or "Quaternion"
        )
        && AttributeOf(type, "InlineArray") is null
        && AttributeOf(type, "StructLayout")?.ConstructorArguments.FirstOrDefault().Value is null or 0;

    private static bool CanBeSmooth(ITypeSymbol type) =>
        ScalarBytes(type) > 0
            ? type.SpecialType is (>= System_SByte and <= System_UInt32) or System_Single
            : FieldsOf(type).All(field => CanBeSmooth(field.Type));

    private static (int Size, int Alignment) LayoutOf(ITypeSymbol type)
    {
        if (ScalarBytes(type) is > 0 and var bytes)
            return (bytes, bytes);
        // The packing of another assembly's struct is unknown, so this assumes the tightest.
        var isPacked =
            AttributeOf(type, "StructLayout") is { NamedArguments.IsEmpty: false }
            || (type.DeclaringSyntaxReferences.IsEmpty && type.ContainingNamespace?.Name != "Numerics");
        var (size, alignment) = (0, 1);
        foreach (var part in FieldsOf(type).Select(field => LayoutOf(field.Type)))
        {
            var step = isPacked ? 1 : part.Alignment;
            (size, alignment) = (RoundUp(size, step) + part.Size, Math.Max(alignment, step));
        }
        return (RoundUp(size, alignment), alignment);

        static int RoundUp(int value, int step) => (value + step - 1) / step * step;
    }

    private static int ScalarBytes(ITypeSymbol type) =>
        ((type as INamedTypeSymbol)?.EnumUnderlyingType ?? type).SpecialType switch
        {
            System_Boolean or System_SByte or System_Byte => 1,
            System_Int16 or System_UInt16 => 2,
            System_Int32 or System_UInt32 or System_Single => 4,
            System_Int64 or System_UInt64 or System_Double => 8,
            _ => 0,
        };

    private static IEnumerable<IFieldSymbol> FieldsOf(ITypeSymbol type) =>
        type.GetMembers().OfType<IFieldSymbol>().Where(field => !field.IsStatic);

    private static AttributeData? AttributeOf(ITypeSymbol type, string name) =>
        type.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass?.Name == name + "Attribute");
}
