namespace Egregore.Sandbox.Wasm;

/// <summary>
/// Finds the instructions of one function whose NaN must be canonicalized: those for which the specification leaves
/// its bits open. A result is exempt if it only feeds arithmetic, comparisons or truncations, which ignore those bits.
/// </summary>
/// <remarks>
/// Values are tracked on the operand stack through straight-line code. Those still there at a branch, join or call are
/// canonicalized.
/// </remarks>
internal sealed class NanPlan
{
    private readonly HashSet<int> _needed = [];
    private readonly List<(int Start, NanShape Shape)> _stack = [];

    /// <summary>Whether the instruction at an offset needs its result canonicalized.</summary>
    public bool Needs(int start) => _needed.Contains(start);

    /// <summary>Reads a valid function's instructions.</summary>
    public void Read(ReadOnlySpan<byte> module, Slice code)
    {
        _needed.Clear();
        _stack.Clear();
        var instructions = new InstructionReader(module, code.Start, code.End);
        while (!instructions.AtEnd)
        {
            instructions.Read();
            switch (instructions.Op)
            {
                case OpCode.Drop:
                    Pop();
                    break;
                case OpCode.LocalGet or OpCode.GlobalGet:
                    _stack.Add(default);
                    break;
                case OpCode.LocalSet or OpCode.GlobalSet:
                    Need(Pop());
                    break;
                case OpCode.LocalTee:
                    Need(Pop());
                    _stack.Add(default);
                    break;
                default:
                    Step(instructions.Op, instructions.Start);
                    break;
            }
        }
    }

    /// <summary>The shape of the NaN that an instruction may compute.</summary>
    public static NanShape Computes(OpCode op) =>
        op switch
        {
            >= OpCode.F32Ceil and <= OpCode.F32Max or OpCode.F32DemoteF64 => NanShape.F32,
            >= OpCode.F64Ceil and <= OpCode.F64Max or OpCode.F64PromoteF32 => NanShape.F64,
            >= OpCode.F32x4Ceil
            and <= OpCode.F32x4Nearest
            or >= OpCode.F32x4Sqrt
            and <= OpCode.F32x4Max
            or OpCode.F32x4DemoteF64x2Zero => NanShape.F32x4,
            OpCode.F64x2Ceil or OpCode.F64x2Floor or OpCode.F64x2Trunc or OpCode.F64x2Nearest => NanShape.F64x2,
            >= OpCode.F64x2Sqrt and <= OpCode.F64x2Max or OpCode.F64x2PromoteLowF32x4 => NanShape.F64x2,
            _ => NanShape.None,
        };

    private static bool Ignores(OpCode op, NanShape shape) =>
        shape switch
        {
            NanShape.F32 => op
                is >= OpCode.F32Eq
                    and <= OpCode.F32Ge
                    or >= OpCode.F32Ceil
                    and <= OpCode.F32Max
                    or OpCode.F64PromoteF32
                    or OpCode.I32TruncF32S
                    or OpCode.I32TruncF32U
                    or OpCode.I64TruncF32S
                    or OpCode.I64TruncF32U
                    or OpCode.I32TruncSatF32S
                    or OpCode.I32TruncSatF32U
                    or OpCode.I64TruncSatF32S
                    or OpCode.I64TruncSatF32U,
            NanShape.F64 => op
                is >= OpCode.F64Eq
                    and <= OpCode.F64Ge
                    or >= OpCode.F64Ceil
                    and <= OpCode.F64Max
                    or OpCode.F32DemoteF64
                    or OpCode.I32TruncF64S
                    or OpCode.I32TruncF64U
                    or OpCode.I64TruncF64S
                    or OpCode.I64TruncF64U
                    or OpCode.I32TruncSatF64S
                    or OpCode.I32TruncSatF64U
                    or OpCode.I64TruncSatF64S
                    or OpCode.I64TruncSatF64U,
            NanShape.F32x4 => op
                is >= OpCode.F32x4Eq
                    and <= OpCode.F32x4Ge
                    or OpCode.I32x4TruncSatF32x4S
                    or OpCode.I32x4TruncSatF32x4U
                    or OpCode.F64x2PromoteLowF32x4
                || (op != OpCode.F32x4DemoteF64x2Zero && Computes(op) == NanShape.F32x4),
            NanShape.F64x2 => op
                is >= OpCode.F64x2Eq
                    and <= OpCode.F64x2Ge
                    or OpCode.I32x4TruncSatF64x2SZero
                    or OpCode.I32x4TruncSatF64x2UZero
                    or OpCode.F32x4DemoteF64x2Zero
                || (op != OpCode.F64x2PromoteLowF32x4 && Computes(op) == NanShape.F64x2),
            _ => true,
        };

    private void Step(OpCode op, int start)
    {
        if (!OpCodeTable.Has(op))
        {
            foreach (var value in _stack)
                Need(value);
            _stack.Clear();
            return;
        }

        for (var i = 0; i < OpCodeTable.Operands(op); i++)
        {
            var value = Pop();
            if (!Ignores(op, value.Shape))
                Need(value);
        }

        if (OpCodeTable.HasResult(op))
            _stack.Add((start, Computes(op)));
    }

    private (int Start, NanShape Shape) Pop()
    {
        if (_stack.Count == 0)
            return default;
        var value = _stack[^1];
        _stack.RemoveAt(_stack.Count - 1);
        return value;
    }

    private void Need((int Start, NanShape Shape) value)
    {
        if (value.Shape != NanShape.None)
            _needed.Add(value.Start);
    }
}

/// <summary>The type and lanes of a value that may be a non-canonical NaN.</summary>
internal enum NanShape : byte
{
    None,
    F32,
    F64,
    F32x4,
    F64x2,
}
