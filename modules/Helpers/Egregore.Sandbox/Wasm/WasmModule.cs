using System.Runtime.CompilerServices;

namespace Egregore.Sandbox.Wasm;

/// <summary>
/// The parts of a module (specification, section 5.5) that the meter and the ABI check need. Wasmtime validates the
/// bytes first, so this decoder and the meter can assume a valid module.
/// </summary>
internal sealed class WasmModule
{
    // These limits bound the time and memory of compiling. Wasmtime limits locals, parameters and segments.
    private const int SectionsMax = 1_000;
    private const int TypesMax = 100_000;
    private const int FunctionsMax = 100_000;
    private const int ExportsMax = 100_000;
    private const int ImportsMax = 10_000;
    private const int GlobalsMax = 10_000;
    private const int FunctionBytesMax = 2 << 20;

    /// <exception cref="KernelRefusedException">The module is invalid, or exceeds a limit.</exception>
    public WasmModule(ReadOnlySpan<byte> bytes)
    {
        // A browser meters only the game's own kernels, and validates the result when it compiles them.
        if (!OperatingSystem.IsBrowser() && Validate(bytes) is { } problem)
            throw new KernelRefusedException($"the module is invalid: {problem}");
        Bytes = bytes.ToArray();
        // The first 8 bytes are the magic number and the version.
        for (var reader = new ByteReader(Bytes, 8, Bytes.Length); !reader.AtEnd; )
        {
            var start = reader.Position;
            var section = new Section((SectionId)reader.Byte(), start, reader.Sized());
            reader.Require(section.Id <= SectionId.DataCount, "section");
            Add(Sections, section, SectionsMax, "sections");
            if (section.Id is (>= SectionId.Type and <= SectionId.Export) or SectionId.Code)
                Read(section);
        }
    }

    public byte[] Bytes { get; }

    public List<Section> Sections { get; } = [];

    public List<FuncType> Types { get; } = [];

    public List<(string Module, string Name)> Imports { get; } = [];

    /// <summary>Each function's index in <see cref="Types"/>. In all lists, imported items come first.</summary>
    public List<int> Functions { get; } = [];

    public List<(uint Minimum, uint? Maximum)> Tables { get; } = [];

    public List<(uint Minimum, uint? Maximum)> Memories { get; } = [];

    public List<(WasmType Type, bool IsMutable)> Globals { get; } = [];

    public List<Export> Exports { get; } = [];

    /// <summary>The locals and instructions of each function that is not imported.</summary>
    public List<Slice> Bodies { get; } = [];

    /// <summary>The index in <see cref="Types"/> of one of the <see cref="Bodies"/>.</summary>
    public int TypeOfBody(int body) => Functions[Functions.Count - Bodies.Count + body];

    // Inlining it could load Wasmtime, which a browser lacks.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static string? Validate(ReadOnlySpan<byte> bytes) => WasmtimeEngine.Validate(bytes);

    private static void Add<T>(List<T> list, T item, int countMax, string description)
    {
        if (list.Count == countMax)
            throw new KernelRefusedException($"the module has more than {countMax} {description}");
        list.Add(item);
    }

    private static WasmType[] ReadTypes(ref ByteReader reader)
    {
        var types = new WasmType[reader.U32()];
        for (var i = 0; i < types.Length; i++)
            types[i] = reader.Type();
        return types;
    }

    private static (uint Minimum, uint? Maximum) ReadLimits(ref ByteReader reader)
    {
        var flags = reader.Byte();
        reader.Require(flags <= 1, "memory or table type");
        return (reader.U32(), flags == 1 ? reader.U32() : null);
    }

    private void Read(Section section)
    {
        var reader = new ByteReader(Bytes, section.Contents.Start, section.Contents.End);
        for (var count = reader.U32(); count > 0; count--)
            ReadEntry(section.Id, ref reader);
        reader.Require(reader.AtEnd, "section");
    }

    private void ReadEntry(SectionId section, ref ByteReader reader)
    {
        switch (section)
        {
            case SectionId.Type:
                var form = reader.Byte();
                reader.Require(form == FuncType.Form, "type");
                Add(Types, new FuncType(ReadTypes(ref reader), ReadTypes(ref reader)), TypesMax, "types");
                break;
            case SectionId.Import:
                Add(Imports, (reader.Name(), reader.Name()), ImportsMax, "imports");
                ReadDeclaration((ExternalKind)reader.Byte(), ref reader);
                break;
            case SectionId.Function or SectionId.Table or SectionId.Memory:
                ReadDeclaration((ExternalKind)(section - SectionId.Function), ref reader);
                break;
            case SectionId.Global:
                ReadDeclaration(ExternalKind.Global, ref reader);
                var initializer = new InstructionReader(Bytes, reader.Position, reader.End);
                while (initializer.Op != OpCode.End)
                    initializer.Read();
                reader.Position = initializer.Position;
                break;
            case SectionId.Export:
                var export = new Export(reader.Name(), (ExternalKind)reader.Byte(), (int)reader.U32());
                Add(Exports, export, ExportsMax, "exports");
                break;
            default:
                var body = reader.Sized();
                if (body.End - body.Start > FunctionBytesMax)
                    throw new KernelRefusedException($"the module has a function of over {FunctionBytesMax} bytes");
                Bodies.Add(body);
                break;
        }
    }

    private void ReadDeclaration(ExternalKind kind, ref ByteReader reader)
    {
        switch (kind)
        {
            case ExternalKind.Func:
                Add(Functions, (int)reader.U32(), FunctionsMax, "functions");
                break;
            case ExternalKind.Table:
                reader.Type();
                Tables.Add(ReadLimits(ref reader));
                break;
            case ExternalKind.Memory:
                Memories.Add(ReadLimits(ref reader));
                break;
            default:
                reader.Require(kind == ExternalKind.Global, "import");
                Add(Globals, (reader.Type(), reader.Byte() == 1), GlobalsMax, "globals");
                break;
        }
    }
}

/// <summary>A range of the module's bytes.</summary>
internal readonly record struct Slice(int Start, int End);

/// <summary>A section of the module.</summary>
/// <param name="Id">Its kind.</param>
/// <param name="Start">The offset of its id.</param>
/// <param name="Contents">The bytes after its size.</param>
internal readonly record struct Section(SectionId Id, int Start, Slice Contents);

internal sealed record Export(string Name, ExternalKind Kind, int Index);

internal sealed record FuncType(WasmType[] Parameters, WasmType[] Results)
{
    /// <summary>The first byte of an encoded function type.</summary>
    public const byte Form = 0x60;

    /// <summary>For example, <c>(i32 i32) -> (i64)</c>.</summary>
    public override string ToString() =>
        $"({string.Join(' ', Parameters)}) -> ({string.Join(' ', Results)})".ToLowerInvariant();
}

internal enum SectionId : byte
{
    Custom,
    Type,
    Import,
    Function,
    Table,
    Memory,
    Global,
    Export,
    Start,
    Element,
    Code,
    Data,
    DataCount,
}

internal enum ExternalKind : byte
{
    Func,
    Table,
    Memory,
    Global,
}

internal enum WasmType : byte
{
    I32 = 0x7F,
    I64 = 0x7E,
    F32 = 0x7D,
    F64 = 0x7C,
    V128 = 0x7B,
    FuncRef = 0x70,
    ExternRef = 0x6F,
}
