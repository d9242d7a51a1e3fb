using Egregore.Wasm.Binary;

namespace Egregore.Wasm.Metering;

/// <summary>
/// Writes one function's body again, with its payments, its call depth and its canonical NaNs. The function's own
/// locals and labels keep their indices: new locals stand behind them, and the block that a counted function is wrapped
/// in takes the place of the function's own label.
/// </summary>
/// <remarks>
/// A payment subtracts from the fuel's global and ends in <c>unreachable</c> if that went below 0. Where nothing is
/// called (a loop, or the whole function) nobody else can change the global, so it is read from a local there and only
/// written: the chain of subtractions stays in a register, and the global is exact at every trap.
/// </remarks>
internal sealed class FunctionMeter
{
    private const byte EmptyBlock = 0x40;
    private const ulong CanonicalF32 = 0x7FC00000;
    private const ulong CanonicalF64 = 0x7FF8000000000000;

    private readonly ModuleDefinition _module;
    private readonly MeterGlobals _globals;
    private readonly ChargePlan _plan = new();
    private readonly NanPlan? _nans;
    private readonly ByteWriter _code = new();
    private readonly List<ValueType> _added = [];
    private uint _firstAdded;

    public FunctionMeter(ModuleDefinition module, MeterGlobals globals, bool canonicalizeNaN)
    {
        _module = module;
        _globals = globals;
        _nans = canonicalizeNaN ? new NanPlan() : null;
    }

    /// <summary>Writes a body: its size, its locals, its instructions.</summary>
    /// <param name="function">The function, imported ones not counted.</param>
    /// <param name="output">Where to.</param>
    public void Write(int function, ByteWriter output)
    {
        var body = _module.Bodies[function];
        var type = _module.TypeOfFunction(_module.ImportedFunctions + function);
        var reader = new ByteReader(_module.Bytes, body.Start, body.End);
        var groups = reader.U32();
        var groupsStart = reader.Position;
        uint locals = 0;
        for (uint i = 0; i < groups; i++)
        {
            locals += reader.U32();
            reader.ValueType();
        }

        _firstAdded = (uint)type.Parameters.Length + locals;
        _added.Clear();
        _code.Clear();
        var instructions = new Slice(reader.Position, body.End);
        _plan.Read(_module.Bytes, instructions, locals / FuelCost.LocalsPerUnit);
        _nans?.Read(_module.Bytes, instructions);
        WriteInstructions(
            instructions,
            _globals.Depth is not null && _plan.HasCalls ? _globals.BlockTypes[type] : null
        );

        var header = new ByteWriter();
        header.U32(groups + (uint)_added.Count);
        header.Bytes(_module.Bytes.AsSpan(groupsStart, instructions.Start - groupsStart));
        foreach (var local in _added)
        {
            header.U32(1);
            header.Byte((byte)local);
        }

        output.U32((uint)(header.Written.Length + _code.Written.Length));
        output.Bytes(header.Written);
        output.Bytes(_code.Written);
    }

    private void WriteInstructions(Slice slice, long? wrapper)
    {
        if (wrapper is { } blockType)
        {
            ChangeDepth(down: true);
            _code.Byte((byte)OpCode.Block);
            _code.S64(blockType);
        }

        WriteEntry();
        var instructions = new InstructionReader(_module.Bytes, slice.Start, slice.End);
        var charge = 1;
        var loop = 0;
        var innermost = -1;
        var nesting = new Stack<int>();
        while (!instructions.AtEnd)
        {
            instructions.Read();
            for (; charge < _plan.Charges.Count && _plan.Charges[charge].Position <= instructions.Start; charge++)
                WriteCharge(_plan.Charges[charge]);
            var loops = instructions.Op == OpCode.Loop;
            if (loops)
                EnterLoop(loop);
            if (FuelCost.LengthShift(instructions.Op) is { } shift)
                WriteLengthCharge(shift, IsCached(innermost));
            if (instructions.Op == OpCode.Return && wrapper is not null)
            {
                _code.Byte((byte)OpCode.Br);
                _code.U32((uint)nesting.Count);
            }
            else
            {
                _code.Bytes(_module.Bytes.AsSpan(instructions.Start, instructions.Position - instructions.Start));
            }

            if (_nans?.Needs(instructions.Start) == true)
                WriteCanonical(NanPlan.Computes(instructions.Op));
            if (instructions.Op is OpCode.Block or OpCode.Loop or OpCode.If)
            {
                nesting.Push(innermost);
                if (loops)
                    innermost = loop++;
            }
            else if (instructions.Op == OpCode.End)
            {
                if (nesting.Count > 0)
                    innermost = nesting.Pop();
                else if (wrapper is not null)
                    ChangeDepth(down: false, closes: true);
            }
        }
    }

    /// <summary>A function that calls nothing keeps the fuel in the local from its entry on.</summary>
    private void WriteEntry()
    {
        var entry = _plan.Charges[0];
        if (entry.Cost > 0)
            WriteCharge(entry.Cost, cached: false);
        else if (!_plan.HasCalls)
            LoadFuel();
    }

    private void WriteCharge(ChargePlan.Charge charge)
    {
        if (charge.Cost > 0)
            WriteCharge(charge.Cost, IsCached(charge.Loop));
    }

    private bool IsCached(int loop) => !_plan.HasCalls || (loop >= 0 && !_plan.Loops[loop].HasCalls);

    private void EnterLoop(int loop)
    {
        if (IsCached(loop) && !IsCached(_plan.Loops[loop].Parent))
            LoadFuel();
    }

    private void LoadFuel()
    {
        Op(OpCode.GlobalGet, _globals.Fuel);
        Op(OpCode.LocalSet, Local(ValueType.I64));
    }

    private void WriteCharge(long cost, bool cached)
    {
        ReadFuel(cached);
        _code.Byte((byte)OpCode.I64Const);
        _code.S64(cost);
        WriteFuel();
    }

    /// <summary>The length is on the stack, and stays there.</summary>
    private void WriteLengthCharge(int shift, bool cached)
    {
        var length = Local(ValueType.I32);
        Op(OpCode.LocalTee, length);
        ReadFuel(cached);
        Op(OpCode.LocalGet, length);
        _code.Byte((byte)OpCode.I64ExtendI32U);
        _code.Byte((byte)OpCode.I64Const);
        _code.S64(Math.Abs(shift));
        _code.Byte((byte)(shift < 0 ? OpCode.I64ShrU : OpCode.I64Shl));
        WriteFuel();
    }

    private void ReadFuel(bool cached)
    {
        if (cached)
            Op(OpCode.LocalGet, Local(ValueType.I64));
        else
            Op(OpCode.GlobalGet, _globals.Fuel);
    }

    private void WriteFuel()
    {
        var fuel = Local(ValueType.I64);
        _code.Byte((byte)OpCode.I64Sub);
        Op(OpCode.LocalTee, fuel);
        Op(OpCode.GlobalSet, _globals.Fuel);
        Op(OpCode.LocalGet, fuel);
        _code.Byte((byte)OpCode.I64Const);
        _code.S64(0);
        _code.Byte((byte)OpCode.I64LtS);
        Trap();
    }

    private void ChangeDepth(bool down, bool closes = false)
    {
        var depth = _globals.Depth!.Value;
        if (!down)
        {
            Op(OpCode.GlobalGet, depth);
            _code.Byte((byte)OpCode.I32Const);
            _code.S64(1);
            _code.Byte((byte)OpCode.I32Add);
            Op(OpCode.GlobalSet, depth);
            if (closes)
                _code.Byte((byte)OpCode.End);
            return;
        }

        Op(OpCode.GlobalGet, depth);
        _code.Byte((byte)OpCode.I32Const);
        _code.S64(1);
        _code.Byte((byte)OpCode.I32Sub);
        Op(OpCode.GlobalSet, depth);
        Op(OpCode.GlobalGet, depth);
        _code.Byte((byte)OpCode.I32Const);
        _code.S64(0);
        _code.Byte((byte)OpCode.I32LtS);
        Trap();
    }

    private void Trap()
    {
        _code.Byte((byte)OpCode.If);
        _code.Byte(EmptyBlock);
        _code.Byte((byte)OpCode.Unreachable);
        _code.Byte((byte)OpCode.End);
    }

    /// <summary>The value on the stack where it equals itself, else the canonical NaN; by lane for a vector.</summary>
    private void WriteCanonical(NanShape shape)
    {
        var vector = shape is NanShape.F32x4 or NanShape.F64x2;
        var value = Local(
            shape switch
            {
                NanShape.F32 => ValueType.F32,
                NanShape.F64 => ValueType.F64,
                _ => ValueType.V128,
            }
        );
        Op(OpCode.LocalTee, value);
        if (vector)
            Vector(OpCode.V128Const);
        else
            _code.Byte((byte)(shape == NanShape.F32 ? OpCode.F32Const : OpCode.F64Const));
        switch (shape)
        {
            case NanShape.F32:
                _code.Bytes([0x00, 0x00, 0xC0, 0x7F]);
                break;
            case NanShape.F64:
                _code.Fixed64(CanonicalF64);
                break;
            default:
                var lanes = shape == NanShape.F32x4 ? CanonicalF32 << 32 | CanonicalF32 : CanonicalF64;
                _code.Fixed64(lanes);
                _code.Fixed64(lanes);
                break;
        }

        Op(OpCode.LocalGet, value);
        Op(OpCode.LocalGet, value);
        if (vector)
        {
            Vector(shape == NanShape.F32x4 ? OpCode.F32x4Eq : OpCode.F64x2Eq);
            Vector(OpCode.V128Bitselect);
            return;
        }

        _code.Byte((byte)(shape == NanShape.F32 ? OpCode.F32Eq : OpCode.F64Eq));
        _code.Byte((byte)OpCode.Select);
    }

    private void Op(OpCode op, uint index)
    {
        _code.Byte((byte)op);
        _code.U32(index);
    }

    private void Vector(OpCode op)
    {
        _code.Byte(0xFD);
        _code.U32((uint)op & 0xFF);
    }

    /// <summary>The index of the added local of a type; one of each serves the whole function.</summary>
    private uint Local(ValueType type)
    {
        var index = _added.IndexOf(type);
        if (index < 0)
        {
            index = _added.Count;
            _added.Add(type);
        }

        return _firstAdded + (uint)index;
    }
}

/// <summary>What the functions need to know of the module that they are written into.</summary>
/// <param name="Fuel">The index of the fuel's global.</param>
/// <param name="Depth">The index of the depth's global, or null.</param>
/// <param name="BlockTypes">The type of a block that takes nothing and leaves a function type's results, as a signed
/// number.</param>
internal sealed record MeterGlobals(uint Fuel, uint? Depth, Dictionary<FuncType, long> BlockTypes);
