namespace Egregore.Wasm.Binary;

/// <summary>
/// A decoded module (specification, section 2.5): its parts as tables, its code as slices of its bytes.
/// </summary>
internal sealed class ModuleDefinition
{
    /// <summary>The whole module.</summary>
    public required byte[] Bytes { get; init; }

    /// <summary>The sections in their order, custom ones among them.</summary>
    public List<SectionSlice> Sections { get; } = [];

    public FuncType[] Types { get; set; } = [];

    public ModuleImport[] Imports { get; set; } = [];

    /// <summary>The index of each function's type, imported functions first.</summary>
    public int[] FunctionTypes { get; set; } = [];

    public int ImportedFunctions { get; set; }

    /// <summary>All tables, imported ones first.</summary>
    public TableType[] Tables { get; set; } = [];

    /// <summary>All memories, imported ones first.</summary>
    public MemoryType[] Memories { get; set; } = [];

    /// <summary>All globals' types, imported ones first.</summary>
    public GlobalType[] Globals { get; set; } = [];

    public int ImportedGlobals { get; set; }

    public ModuleExport[] Exports { get; set; } = [];

    /// <summary>The function that runs at instantiation, or -1.</summary>
    public int Start { get; set; } = -1;

    public int ElementSegments { get; set; }

    /// <summary>What the data count section says, or -1.</summary>
    public int DataCount { get; set; } = -1;

    public int DataSegments { get; set; }

    /// <summary>Bytes of all data segments.</summary>
    public long DataBytes { get; set; }

    /// <summary>
    /// The bodies of the functions that are not imported: locals, then instructions with the closing <c>end</c>.
    /// </summary>
    public Slice[] Bodies { get; set; } = [];

    public List<CustomSection> CustomSections { get; } = [];

    public FuncType TypeOfFunction(int function) => Types[FunctionTypes[function]];
}

/// <summary>A part of the module's bytes.</summary>
/// <param name="Start">The first byte's offset.</param>
/// <param name="End">The offset behind the last byte.</param>
internal readonly record struct Slice(int Start, int End)
{
    public int Length => End - Start;
}

/// <summary>A section.</summary>
/// <param name="Id">Its number (specification, section 5.5.2); 0 is a custom one.</param>
/// <param name="Start">The offset of its number.</param>
/// <param name="Contents">Its contents.</param>
internal readonly record struct SectionSlice(byte Id, int Start, Slice Contents);
