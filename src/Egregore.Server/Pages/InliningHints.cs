using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Server.Pages;

/// <summary>Marks the small methods in a browser's copy of an assembly with <c>AggressiveInlining</c>.</summary>
/// <remarks>
/// Mono's interpreter compiles only the code between two calls to WebAssembly, and by itself inlines only methods of
/// less than 30 bytes. The server keeps the original, since its compiler chooses better.
/// </remarks>
internal sealed class InliningHints
{
    /// <summary>The bound of a method's code, including the methods that are inlined into it.</summary>
    private const int BytesMax = 400;

    // 0 for a method that is not inlined.
    private readonly Dictionary<MethodDefinition, int> _bytes = [];

    public static void Add(ModuleDefinition module)
    {
        var hints = new InliningHints();
        foreach (var method in module.GetTypes().SelectMany(type => type.Methods))
            method.AggressiveInlining |= hints.BytesOf(method) > 0;
    }

    private int BytesOf(MethodDefinition method)
    {
        if (_bytes.TryGetValue(method, out var known))
            return known;
        // A method that calls it back is too large with this size, so no recursion is inlined.
        _bytes[method] = BytesMax;
        return _bytes[method] = Measure(method);
    }

    private int Measure(MethodDefinition method)
    {
        if (method is not { NoInlining: false, Body: { HasExceptionHandlers: false, CodeSize: var bytes } })
            return 0;
        foreach (var instruction in method.Body.Instructions)
        {
            // A loop is compiled where it is.
            if (instruction.Operand is Instruction target && target.Offset <= instruction.Offset)
                return 0;
            if (instruction.Operand is MethodReference call && call.DeclaringType.Scope == method.Module)
                bytes += call.Resolve() is { } callee ? BytesOf(callee) : 0;
        }

        return bytes <= BytesMax ? bytes : 0;
    }
}
