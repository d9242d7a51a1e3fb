using Egregore.Weaver;
using Mono.Cecil.Cil;

namespace Egregore.Cli.Retargeting;

/// <summary>Rounds the result of each operation on floats, since Unity's Mono computes them as doubles.</summary>
/// <remarks>
/// A double has more than twice the digits of a float, so rounding twice gives the same bits as rounding once
/// (Figueroa, "When is double rounding innocuous?", 1995).
/// </remarks>
internal static class FloatRounding
{
    /// <param name="body">A body without macro instructions.</param>
    public static void Add(MethodBody body)
    {
        foreach (var (instruction, onTop) in FloatStack.Trace(body))
        {
            if (onTop == FloatKind.Single && instruction.OpCode.Code is Code.Add or Code.Sub or Code.Mul or Code.Div)
                body.GetILProcessor().InsertAfter(instruction, Instruction.Create(OpCodes.Conv_R4));
        }
    }
}
