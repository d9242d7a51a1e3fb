namespace Egregore.Sandbox.Wasm;

/// <summary>
/// Rewrites function bodies with fuel charges, call depth counting and canonical NaNs. Locals and labels keep their
/// indices: new locals are appended, and the block that wraps a depth-counted body takes over the function's label.
/// </summary>
/// <remarks>
/// In a loop or function without calls, nothing else can change the fuel global. There, a charge reads the fuel from a
/// local and only writes the global. The subtractions stay in a register, and the global is exact at every trap.
/// </remarks>
/// <param name="module">The source.</param>
/// <param name="fuel">The index of the fuel global.</param>
/// <param name="depth">The index of the depth global; null if calls are not counted.</param>
/// <param name="blockTypes">For each function type, the type of the wrapping block.</param>
/// <param name="canonicalizeNaN">See <see cref="MeterOptions.CanonicalizeNaN"/>.</param>
internal sealed class FunctionMeter(
    WasmModule module,
    uint fuel,
    uint? depth,
    List<long> blockTypes,
    bool canonicalizeNaN
)
{
    private readonly ChargePlan _plan = new();
    private readonly NanPlan? _nans = canonicalizeNaN ? new NanPlan() : null;
    private readonly ByteWriter _code = new();
    private readonly List<WasmType> _addedLocals = [];
    private uint _firstAddedLocal;

    /// <summary>The contents of the code section.</summary>
    public ReadOnlySpan<byte> WriteAll()
    {
        var output = new ByteWriter();
        output.U32((uint)module.Bodies.Count);
        for (var i = 0; i < module.Bodies.Count; i++)
            output.Sized(Write(module.Bodies[i], module.TypeOfBody(i)));
        return output.Written;
    }

    private ReadOnlySpan<byte> Write(Slice body, int type)
    {
        var reader = new ByteReader(module.Bytes, body.Start, body.End);
        var groups = reader.U32();
        var groupsStart = reader.Position;
        uint locals = 0;
        for (uint i = 0; i < groups; i++)
        {
            locals += reader.U32();
            reader.Type();
        }

        _firstAddedLocal = (uint)module.Types[type].Parameters.Length + locals;
        _addedLocals.Clear();
        _code.Clear();
        var instructions = new Slice(reader.Position, body.End);
        _plan.Read(module.Bytes, instructions, locals / FuelCost.LocalsPerUnit);
        _nans?.Read(module.Bytes, instructions);
        var countsDepth = depth is not null && _plan.HasCalls;
        if (countsDepth)
        {
            ChangeDepth(OpCode.I32Sub);
            Op(OpCode.GlobalGet, depth!.Value);
            TrapIfNegative(OpCode.I32Const, OpCode.I32LtS);
            Signed(OpCode.Block, blockTypes[type]);
        }

        WriteInstructions(instructions, countsDepth);
        if (countsDepth)
        {
            ChangeDepth(OpCode.I32Add);
            Op(OpCode.End);
        }

        var output = new ByteWriter();
        output.U32(groups + (uint)_addedLocals.Count);
        output.Bytes(module.Bytes.AsSpan(groupsStart..instructions.Start));
        foreach (var local in _addedLocals)
            output.Bytes([1, (byte)local]);
        output.Bytes(_code.Written);
        return output.Written;
    }

    private void WriteInstructions(Slice slice, bool isWrapped)
    {
        // Either branch leaves the fuel in the local of a function without calls.
        if (_plan.Charges[0].Cost > 0)
            WriteCharge(_plan.Charges[0].Cost, isCached: false);
        else if (!_plan.HasCalls)
            CacheFuel();
        var instructions = new InstructionReader(module.Bytes, slice.Start, slice.End);
        var (charge, loop, innermostLoop) = (1, 0, ChargePlan.NoLoop);
        var outerLoops = new Stack<int>();
        while (!instructions.AtEnd)
        {
            instructions.Read();
            var op = instructions.Op;
            for (; charge < _plan.Charges.Count && _plan.Charges[charge].Position <= instructions.Start; charge++)
            {
                if (_plan.Charges[charge] is { Cost: > 0 } due)
                    WriteCharge(due.Cost, IsCached(due.Loop));
            }

            if (op == OpCode.Loop && IsCached(loop) && !IsCached(_plan.Loops[loop].Parent))
                CacheFuel();
            if (FuelCost.LengthShift(op) is { } shift)
                WriteLengthCharge(shift, IsCached(innermostLoop));
            if (op == OpCode.Return && isWrapped)
                Op(OpCode.Br, (uint)outerLoops.Count);
            else
                _code.Bytes(module.Bytes.AsSpan(instructions.Start..instructions.Position));
            if (_nans?.Needs(instructions.Start) == true)
                WriteCanonical(NanPlan.Computes(op));
            if (op is OpCode.Block or OpCode.Loop or OpCode.If)
                outerLoops.Push(innermostLoop);
            if (op == OpCode.Loop)
                innermostLoop = loop++;
            else if (op == OpCode.End && outerLoops.Count > 0)
                innermostLoop = outerLoops.Pop();
        }
    }

    private bool IsCached(int loop) => !_plan.HasCalls || (loop != ChargePlan.NoLoop && !_plan.Loops[loop].HasCalls);

    private void CacheFuel()
    {
        Op(OpCode.GlobalGet, fuel);
        Op(OpCode.LocalSet, Local(WasmType.I64));
    }

    private void WriteCharge(long cost, bool isCached)
    {
        ReadFuel(isCached);
        Signed(OpCode.I64Const, cost);
        SubtractFuel();
    }

    /// <summary>Charges for the length on top of the stack, and leaves it there.</summary>
    private void WriteLengthCharge(int shift, bool isCached)
    {
        var length = Local(WasmType.I32);
        Op(OpCode.LocalTee, length);
        ReadFuel(isCached);
        Op(OpCode.LocalGet, length);
        Op(OpCode.I64ExtendI32U);
        Signed(OpCode.I64Const, Math.Abs(shift));
        Op(shift < 0 ? OpCode.I64ShrU : OpCode.I64Shl);
        SubtractFuel();
    }

    private void ReadFuel(bool isCached)
    {
        if (isCached)
            Op(OpCode.LocalGet, Local(WasmType.I64));
        else
            Op(OpCode.GlobalGet, fuel);
    }

    private void SubtractFuel()
    {
        var cache = Local(WasmType.I64);
        Op(OpCode.I64Sub);
        Op(OpCode.LocalTee, cache);
        Op(OpCode.GlobalSet, fuel);
        Op(OpCode.LocalGet, cache);
        TrapIfNegative(OpCode.I64Const, OpCode.I64LtS);
    }

    private void ChangeDepth(OpCode addOrSubtract)
    {
        Op(OpCode.GlobalGet, depth!.Value);
        Signed(OpCode.I32Const, 1);
        Op(addOrSubtract);
        Op(OpCode.GlobalSet, depth.Value);
    }

    private void TrapIfNegative(OpCode constant, OpCode lessThan)
    {
        Signed(constant, 0);
        Op(lessThan);
        Op(OpCode.If, InstructionReader.EmptyBlock);
        Op(OpCode.Unreachable);
        Op(OpCode.End);
    }

    /// <summary>Replaces the top of the stack with <c>x == x ? x : canonical NaN</c>, lane by lane.</summary>
    private void WriteCanonical(NanShape shape)
    {
        var (type, constant, equals, lanes) = shape switch
        {
            NanShape.F32 => (WasmType.F32, OpCode.F32Const, OpCode.F32Eq, 1),
            NanShape.F64 => (WasmType.F64, OpCode.F64Const, OpCode.F64Eq, 1),
            NanShape.F32x4 => (WasmType.V128, OpCode.V128Const, OpCode.F32x4Eq, 4),
            _ => (WasmType.V128, OpCode.V128Const, OpCode.F64x2Eq, 2),
        };
        var value = Local(type);
        Op(OpCode.LocalTee, value);
        Op(constant);
        for (var lane = 0; lane < lanes; lane++)
            _code.Bytes(shape is NanShape.F32 or NanShape.F32x4 ? [0, 0, 0xC0, 0x7F] : [0, 0, 0, 0, 0, 0, 0xF8, 0x7F]);
        Op(OpCode.LocalGet, value);
        Op(OpCode.LocalGet, value);
        Op(equals);
        Op(lanes > 1 ? OpCode.V128Bitselect : OpCode.Select);
    }

    private void Op(OpCode op)
    {
        if ((int)op > 0xFF)
            Op((OpCode)((int)op >> 8), (uint)op & 0xFF);
        else
            _code.Byte((byte)op);
    }

    private void Op(OpCode op, uint immediate)
    {
        _code.Byte((byte)op);
        _code.U32(immediate);
    }

    private void Signed(OpCode op, long immediate)
    {
        _code.Byte((byte)op);
        _code.S64(immediate);
    }

    /// <summary>The index of the function's one scratch local of a type.</summary>
    private uint Local(WasmType type)
    {
        if (!_addedLocals.Contains(type))
            _addedLocals.Add(type);
        return _firstAddedLocal + (uint)_addedLocals.IndexOf(type);
    }
}
