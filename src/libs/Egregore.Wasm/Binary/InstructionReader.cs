using System.Runtime.CompilerServices;

namespace Egregore.Wasm.Binary;

/// <summary>
/// Reads a function's body or a constant expression one instruction at a time: after <see cref="Read"/> the fields hold
/// the instruction and those immediates that the meter looks at. The bytes of an instruction are those from
/// <see cref="Start"/> up to <see cref="Position"/>, so code that rewrites a body copies that slice, or writes other
/// bytes in its place. Only the form is checked here, not the types.
/// </summary>
internal ref struct InstructionReader
{
    /// <summary><see cref="BlockType"/> of a block without parameters and results.</summary>
    public const int EmptyBlock = -0x40;

    private readonly ReadOnlySpan<byte> _bytes;
    private ByteReader _reader;

    /// <summary>A reader of the module's bytes from one offset up to another.</summary>
    public InstructionReader(ReadOnlySpan<byte> module, int start, int end)
    {
        _bytes = module;
        _reader = new ByteReader(module, start, end);
    }

    /// <summary>The instruction.</summary>
    public OpCode Op;

    /// <summary>The offset of its first byte in the module.</summary>
    public int Start;

    /// <summary>
    /// The first index: label, function, local, global, table, type (of <c>call_indirect</c>), data or element segment,
    /// or the destination of <c>table.copy</c>.
    /// </summary>
    public uint Index;

    /// <summary>
    /// A block's type: an index of the module's types, or the negative of a value type's byte, or
    /// <see cref="EmptyBlock"/>.
    /// </summary>
    public int BlockType;

    /// <summary>
    /// Labels of <c>br_table</c> without the default, which is <see cref="Index"/>; read them with
    /// <see cref="Labels"/>.
    /// </summary>
    public int LabelCount;

    private int _labelsStart;

    /// <summary>The offset behind the instruction.</summary>
    public readonly int Position => _reader.Position;

    public readonly bool AtEnd => _reader.AtEnd;

    /// <summary>
    /// A reader of the labels of <c>br_table</c>: <see cref="LabelCount"/> times <see cref="ByteReader.U32"/>.
    /// </summary>
    public readonly ByteReader Labels() => new(_bytes, _labelsStart, _reader.End);

    /// <summary>Reads the next instruction.</summary>
    /// <exception cref="MalformedModuleException">There is none, or it is not one of WebAssembly 2.0.</exception>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Read()
    {
        Start = _reader.Position;
        var op = _reader.Byte();
        Op = (OpCode)op;
        switch (op)
        {
            case 0x00 or 0x01 or 0x05 or 0x0B or 0x0F or 0x1A or 0x1B or 0xD1:
            case >= 0x45 and <= 0xC4:
                break;
            case 0x02 or 0x03 or 0x04:
                BlockType = ReadBlockType();
                break;
            case 0x0C or 0x0D or 0x10 or 0xD2:
            case >= 0x20 and <= 0x26:
                Index = _reader.U32();
                break;
            case >= 0x28 and <= 0x3E:
                SkipIndices(2);
                break;
            case 0x41:
                _reader.S32();
                break;
            case 0x42:
                _reader.S64();
                break;
            case 0x43:
                _reader.Slice(4);
                break;
            case 0x44:
                _reader.Slice(8);
                break;
            case 0x0E:
                ReadLabels();
                break;
            case 0x11:
                Index = _reader.U32();
                _reader.U32();
                break;
            case 0x1C:
                for (var types = _reader.U32(); types > 0; types--)
                    _reader.ValueType();
                break;
            case 0x3F or 0x40:
                Zero();
                break;
            case 0xD0:
                _reader.ReferenceType();
                break;
            case 0xFC:
                ReadBulk();
                break;
            case 0xFD:
                ReadVector();
                break;
            default:
                ByteReader.Malformed("illegal opcode", Start);
                break;
        }
    }

    private int ReadBlockType()
    {
        var at = _reader.Position;
        var type = _reader.S33();
        if (type >= 0)
            return (int)Math.Min(type, int.MaxValue);
        var code = (int)(type & 0x7F);
        if (_reader.Position != at + 1 || (code != 0x40 && !ByteReader.IsValueType((byte)code)))
            ByteReader.Malformed("malformed block type", at);
        return -code;
    }

    private void ReadLabels()
    {
        LabelCount = _reader.Count(nameof(ModuleLimits.FunctionBytesMax), int.MaxValue);
        _labelsStart = _reader.Position;
        for (var i = 0; i < LabelCount; i++)
            _reader.U32();
        Index = _reader.U32();
    }

    private void SkipIndices(int count)
    {
        for (; count > 0; count--)
            _reader.U32();
    }

    private void Zero()
    {
        if (_reader.Byte() != 0)
            ByteReader.Malformed("zero byte expected", _reader.Position - 1);
    }

    private void ReadBulk()
    {
        var sub = _reader.U32();
        if (sub > 17)
            ByteReader.Malformed("illegal opcode", Start);
        Op = (OpCode)(0xFC00 | sub);
        switch (Op)
        {
            case OpCode.MemoryInit:
                Index = _reader.U32();
                Zero();
                break;
            case OpCode.MemoryCopy:
                Zero();
                Zero();
                break;
            case OpCode.MemoryFill:
                Zero();
                break;
            case OpCode.TableInit or OpCode.TableCopy:
                Index = _reader.U32();
                _reader.U32();
                break;
            case OpCode.DataDrop or OpCode.ElemDrop or OpCode.TableGrow or OpCode.TableSize or OpCode.TableFill:
                Index = _reader.U32();
                break;
        }
    }

    private void ReadVector()
    {
        var sub = _reader.U32();
        if (sub > 255)
            ByteReader.Malformed("illegal opcode", Start);
        Op = (OpCode)(0xFD00 | sub);
        if (!OpCodeTable.Has(Op))
            ByteReader.Malformed("illegal opcode", Start);
        if (OpCodeTable.AccessesMemory(Op))
        {
            SkipIndices(2);
            if (Op is >= OpCode.V128Load8Lane and <= OpCode.V128Store64Lane)
                _reader.Byte();
        }
        else if (Op is OpCode.V128Const or OpCode.I8x16Shuffle)
        {
            _reader.Slice(16);
        }
        else if (Op is >= OpCode.I8x16ExtractLaneS and <= OpCode.F64x2ReplaceLane)
        {
            _reader.Byte();
        }
    }
}
