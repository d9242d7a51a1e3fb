namespace Egregore.Sandbox.Wasm;

/// <summary>
/// Instruments a module to count its own fuel. The module subtracts the weights of <see cref="FuelCost"/> from an
/// exported global, and executes <c>unreachable</c> when that is negative. So every engine, including a browser's,
/// counts the same and stops at the same instruction.
/// </summary>
/// <remarks>
/// <para>A call that returns has paid exactly for the instructions that it executed. A call that traps may also have
/// paid for instructions after the trap. An imported function costs one <c>call</c>, and instantiation is free.</para>
/// <para>Globals, exports, locals and types are only appended, so all indices stay valid. Custom sections are copied,
/// so the code offsets in debug information become wrong.</para>
/// </remarks>
public static class Meter
{
    /// <summary>The exported mutable i64 global that holds the remaining fuel.</summary>
    public const string FuelName = "egregore:fuel";

    /// <summary>The exported mutable i32 global that holds how many more calls may be nested.</summary>
    public const string DepthName = "egregore:depth";

    /// <summary>Whether a module exports <see cref="FuelName"/>.</summary>
    /// <exception cref="KernelRefusedException">The module is invalid, or exceeds a limit.</exception>
    public static bool IsMetered(ReadOnlySpan<byte> module) =>
        new WasmModule(module).Exports.Exists(export => export.Name == FuelName);

    /// <summary>Returns the metered module. The same bytes and options always give the same result.</summary>
    /// <exception cref="KernelRefusedException">The module is invalid, exceeds a limit, or is metered.</exception>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public static byte[] Instrument(ReadOnlySpan<byte> module, MeterOptions? options = null)
    {
        options ??= new MeterOptions();
        ArgumentOutOfRangeException.ThrowIfNegative(options.InitialFuel, nameof(options));
        ArgumentOutOfRangeException.ThrowIfLessThan(options.CallDepthMax ?? 1, 1, nameof(options));
        var source = new WasmModule(module);
        var names = source.Exports.Select(export => export.Name).Concat(source.Imports.Select(import => import.Name));
        if (names.FirstOrDefault(name => name is FuelName or DepthName) is { } conflict)
            throw new KernelRefusedException($"the module is already metered: it imports or exports \"{conflict}\"");
        return Write(source, options);
    }

    private static byte[] Write(WasmModule module, MeterOptions options)
    {
        var (types, globals, exports) = (new Appendix(), new Appendix(), new Appendix());
        var fuel = AddCounter(FuelName, WasmType.I64, OpCode.I64Const, options.InitialFuel);
        uint? depth = options.CallDepthMax is { } max
            ? AddCounter(DepthName, WasmType.I32, OpCode.I32Const, max)
            : null;
        var blockTypes = depth is null ? [] : BlockTypes(module, types);
        var functions = new FunctionMeter(module, fuel, depth, blockTypes, options.CanonicalizeNaN);
        var output = new ByteWriter();
        output.Bytes(module.Bytes.AsSpan(0, 8));
        var sections = WithSection(WithSection(module.Sections, SectionId.Global), SectionId.Export);
        foreach (var (id, start, contents) in sections)
        {
            if (id == SectionId.Code)
                output.Section(id, functions.WriteAll());
            else if (id == SectionId.Global)
                output.Section(id, globals.After(module, contents));
            else if (id == SectionId.Export)
                output.Section(id, exports.After(module, contents));
            else if (id == SectionId.Type && types.Count > 0)
                output.Section(id, types.After(module, contents));
            else
                output.Bytes(module.Bytes.AsSpan(start..contents.End));
        }

        return output.Written.ToArray();

        uint AddCounter(string name, WasmType type, OpCode constant, long value)
        {
            var index = (uint)(module.Globals.Count + globals.Count);
            var global = globals.Add();
            global.Bytes([(byte)type, 1, (byte)constant]);
            global.S64(value);
            global.Byte((byte)OpCode.End);
            var export = exports.Add();
            export.Name(name);
            export.Byte((byte)ExternalKind.Global);
            export.U32(index);
            return index;
        }
    }

    /// <summary>Inserts an empty section at its place in the order, if the module has none.</summary>
    private static List<Section> WithSection(List<Section> sections, SectionId id)
    {
        if (sections.Exists(section => section.Id == id))
            return sections;
        var before = sections.TakeWhile(section => section.Id < id).Count();
        return [.. sections[..before], new Section(id, 0, default), .. sections[before..]];
    }

    /// <summary>
    /// For each function type, the block type with its results and no parameters, as a signed integer. A block with
    /// several results needs a function type, which is added if the module has none.
    /// </summary>
    private static List<long> BlockTypes(WasmModule module, Appendix added)
    {
        var indices = new Dictionary<string, int>();
        for (var i = 0; i < module.Types.Count; i++)
            indices.TryAdd(module.Types[i].ToString(), i);
        return module.Types.ConvertAll<long>(type =>
        {
            // A value type's byte is the LEB128 encoding of a negative number.
            if (type.Results.Length < 2)
                return (type.Results is [var result] ? (byte)result : InstructionReader.EmptyBlock) - 0x80;
            var block = new FuncType([], type.Results).ToString();
            if (indices.TryAdd(block, module.Types.Count + added.Count))
            {
                var entry = added.Add();
                entry.Bytes([FuncType.Form, 0]);
                entry.U32((uint)type.Results.Length);
                entry.Bytes(Array.ConvertAll(type.Results, value => (byte)value));
            }

            return indices[block];
        });
    }

    /// <summary>Entries to append to a section.</summary>
    private sealed class Appendix
    {
        private readonly ByteWriter _entries = new();

        public int Count { get; private set; }

        /// <summary>Counts one more entry, and returns the writer for it.</summary>
        public ByteWriter Add()
        {
            Count++;
            return _entries;
        }

        /// <summary>A section's contents with these entries after its own.</summary>
        public ReadOnlySpan<byte> After(WasmModule module, Slice contents)
        {
            var reader = new ByteReader(module.Bytes, contents.Start, contents.End);
            var writer = new ByteWriter();
            writer.U32((reader.AtEnd ? 0 : reader.U32()) + (uint)Count);
            writer.Bytes(module.Bytes.AsSpan(reader.Position, reader.Left));
            writer.Bytes(_entries.Written);
            return writer.Written;
        }
    }
}
