using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>Reads the <c>BytesMax</c> of a reducer or a table.</summary>
internal static class SizeReader
{
    private const int BytesMax = 1 << 20;

    /// <summary>The call on its definition, as code; empty for the default.</summary>
    public static string Of(DeclarationContext context, ISymbol declaration, AttributeData attribute)
    {
        if (Symbols.Argument(attribute, "BytesMax") is not int bytes)
            return "";
        if (bytes is >= 1 and <= BytesMax)
            return $".WithBytesMax({bytes})";
        context.Fail(
            GameErrorKind.Size,
            declaration,
            $"BytesMax of {declaration.Name} is {bytes}: use 1 to {BytesMax}"
        );
        return "";
    }
}
