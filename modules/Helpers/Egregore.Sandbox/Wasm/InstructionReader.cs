namespace Egregore.Sandbox.Wasm;

/// <summary>
/// Reads a function body or a constant expression one instruction at a time (specification, section 5.4). The current
/// instruction's bytes are those from <see cref="Start"/> to <see cref="Position"/>.
/// </summary>
internal ref struct InstructionReader(ReadOnlySpan<byte> module, int start, int end)
{
    /// <summary>The type of a block without parameters and results.</summary>
    public const byte EmptyBlock = 0x40;

    private ByteReader _reader = new(module, start, end);

    public OpCode Op { get; private set; }

    public int Start { get; private set; }

    /// <summary>The targets of the last <c>br</c>, <c>br_if</c> or <c>br_table</c>, whose default comes last.</summary>
    public List<uint> Labels { get; } = [];

    public readonly int Position => _reader.Position;

    public readonly bool AtEnd => _reader.AtEnd;

    /// <exception cref="KernelRefusedException">The instruction is not part of WebAssembly 2.0.</exception>
    public void Read()
    {
        Start = _reader.Position;
        var op = _reader.Byte();
        Op = (OpCode)op;
        switch (op)
        {
            case 0x00 or 0x01 or 0x05 or 0x0B or 0x0F or 0x1A or 0x1B or 0xD1 or (>= 0x45 and <= 0xC4):
                break;
            case 0x02 or 0x03 or 0x04:
                SkipBlockType();
                break;
            case 0x0C or 0x0D or 0x0E:
                Labels.Clear();
                for (var count = Op == OpCode.BrTable ? _reader.U32() + 1 : 1; count > 0; count--)
                    Labels.Add(_reader.U32());
                break;
            case 0x10 or 0x41 or 0x42 or 0xD2 or (>= 0x20 and <= 0x26):
                _reader.SkipIntegers(1);
                break;
            case 0x11 or (>= 0x28 and <= 0x3E):
                _reader.SkipIntegers(2);
                break;
            case 0x43 or 0x44:
                _reader.Position += Op == OpCode.F32Const ? 4 : 8;
                break;
            case 0x1C:
                for (var types = _reader.U32(); types > 0; types--)
                    _reader.Type();
                break;
            case 0x3F or 0x40:
                SkipMemoryIndex();
                break;
            case 0xD0:
                _reader.Type();
                break;
            case 0xFC:
                ReadBulk();
                break;
            default:
                _reader.Require(op == 0xFD, "instruction");
                ReadVector();
                break;
        }
    }

    /// <summary>A signed LEB128 integer: a type index, or a negative number of one byte for a value type.</summary>
    private void SkipBlockType()
    {
        var at = _reader.Position;
        var last = _reader.Byte();
        while (last >= 0x80)
            last = _reader.Byte();
        var isValueType = _reader.Position == at + 1 && (last == EmptyBlock || ByteReader.IsType(last));
        _reader.Require(last < 0x40 || isValueType, "block type");
    }

    private void SkipMemoryIndex()
    {
        var index = _reader.Byte();
        _reader.Require(index == 0, "memory index");
    }

    private void ReadBulk()
    {
        var code = _reader.U32();
        _reader.Require(code <= 17, "instruction");
        Op = (OpCode)(0xFC00 | code);
        if (Op is OpCode.TableInit or OpCode.TableCopy)
            _reader.SkipIntegers(2);
        else if (Op is OpCode.MemoryInit or OpCode.DataDrop or >= OpCode.ElemDrop)
            _reader.SkipIntegers(1);
        if (Op is OpCode.MemoryInit or OpCode.MemoryCopy or OpCode.MemoryFill)
            SkipMemoryIndex();
        if (Op == OpCode.MemoryCopy)
            SkipMemoryIndex();
    }

    private void ReadVector()
    {
        var code = _reader.U32();
        Op = (OpCode)(0xFD00 | (code & 0xFF));
        _reader.Require(code <= 0xFF && OpCodeTable.Has(Op), "instruction");
        if (OpCodeTable.AccessesMemory(Op))
            _reader.SkipIntegers(2);
        _reader.Position += Op switch
        {
            OpCode.V128Const or OpCode.I8x16Shuffle => 16,
            >= OpCode.V128Load8Lane and <= OpCode.V128Store64Lane => 1,
            >= OpCode.I8x16ExtractLaneS and <= OpCode.F64x2ReplaceLane => 1,
            _ => 0,
        };
    }
}
