namespace Egregore.Wasm.Binary;

/// <summary>
/// Decodes a module (specification, section 5.5). Every count is held against its limit and against the bytes left
/// before anything is allocated for it. Function bodies are cut out but not read.
/// </summary>
internal ref partial struct ModuleReader
{
    private const uint Magic = 0x6D736100;
    private const uint Version = 1;

    private readonly ModuleLimits _limits;
    private readonly ModuleDefinition _module;
    private readonly List<TableType> _tables = [];
    private readonly List<MemoryType> _memories = [];
    private readonly List<GlobalType> _globals = [];
    private ByteReader _reader;
    private int[] _declaredTypes = [];

    private ModuleReader(byte[] bytes, ModuleLimits limits)
    {
        _limits = limits;
        _module = new ModuleDefinition { Bytes = bytes };
        _reader = new ByteReader(bytes, 0, bytes.Length);
    }

    /// <summary>Decodes the bytes, which are kept.</summary>
    /// <exception cref="MalformedModuleException">They are not a module.</exception>
    /// <exception cref="LimitException">A count is over its limit.</exception>
    public static ModuleDefinition Read(byte[] bytes, ModuleLimits limits)
    {
        if (bytes.Length > limits.ModuleBytesMax)
            throw new LimitException(nameof(ModuleLimits.ModuleBytesMax), limits.ModuleBytesMax);
        var reader = new ModuleReader(bytes, limits);
        reader.ReadAll();
        return reader._module;
    }

    private void ReadAll()
    {
        if (_reader.Left < 4 || _reader.Fixed32() != Magic)
            ByteReader.Malformed("magic header not detected", 0);
        if (_reader.Left < 4 || _reader.Fixed32() != Version)
            ByteReader.Malformed("unknown binary version", 4);
        var end = _reader.End;
        var lastOrder = 0;
        while (_reader.Position < end)
        {
            var start = _reader.Position;
            var id = _reader.Byte();
            if (id > 12)
                ByteReader.Malformed("malformed section id", start);
            var size = _reader.U32();
            if (size > (uint)(end - _reader.Position))
                ByteReader.Malformed("length out of bounds", _reader.Position);
            var contents = new Slice(_reader.Position, _reader.Position + (int)size);
            if (id != 0)
            {
                var order = OrderOf(id);
                if (order <= lastOrder)
                    ByteReader.Malformed("unexpected content after last section", start);
                lastOrder = order;
            }

            _module.Sections.Add(new SectionSlice(id, start, contents));
            _reader = new ByteReader(_module.Bytes, contents.Start, contents.End);
            ReadSection(id);
            if (!_reader.AtEnd)
                _reader.Malformed("section size mismatch");
            _reader = new ByteReader(_module.Bytes, contents.End, end);
        }

        Finish();
    }

    /// <summary>The data count section (12) stands before the code section (10).</summary>
    private static int OrderOf(byte id) =>
        id switch
        {
            12 => 10,
            10 => 11,
            11 => 12,
            _ => id,
        };

    private void ReadSection(byte id)
    {
        switch (id)
        {
            case 0:
                ReadCustom();
                break;
            case 1:
                ReadTypes();
                break;
            case 2:
                ReadImports();
                break;
            case 3:
                ReadFunctions();
                break;
            case 4:
                ReadTables();
                break;
            case 5:
                ReadMemories();
                break;
            case 6:
                ReadGlobals();
                break;
            case 7:
                ReadExports();
                break;
            case 8:
                _module.Start = ReadIndex();
                break;
            case 9:
                ReadElements();
                break;
            case 10:
                ReadCode();
                break;
            case 11:
                ReadData();
                break;
            default:
                _module.DataCount = ReadIndex();
                break;
        }
    }

    private void Finish()
    {
        if (_declaredTypes.Length != _module.Bodies.Length)
            _reader.Malformed("function and code section have inconsistent lengths");
        if (_module.DataCount >= 0 && _module.DataCount != _module.DataSegments)
            _reader.Malformed("data count and data section have inconsistent lengths");
        var types = new int[_module.ImportedFunctions + _declaredTypes.Length];
        _module.FunctionTypes.CopyTo(types, 0);
        _declaredTypes.CopyTo(types, _module.ImportedFunctions);
        _module.FunctionTypes = types;
        _module.Tables = [.. _tables];
        _module.Memories = [.. _memories];
        _module.Globals = [.. _globals];
        foreach (var export in _module.Exports)
        {
            var count = export.Kind switch
            {
                ExternalKind.Func => types.Length,
                ExternalKind.Table => _tables.Count,
                ExternalKind.Memory => _memories.Count,
                _ => _globals.Count,
            };
            if (export.Index >= count)
            {
                throw new InvalidModuleException(
                    $"the export \"{export.Name}\" has an unknown index",
                    _reader.Position
                );
            }
        }
    }

    /// <summary>An index; one that does not fit is kept as the largest, which nothing has.</summary>
    private int ReadIndex() => (int)Math.Min(_reader.U32(), int.MaxValue);

    private void ReadCustom()
    {
        var name = _reader.Name();
        if (_module.CustomSections.Count >= _limits.CustomSectionsMax)
        {
            throw new LimitException(
                nameof(ModuleLimits.CustomSectionsMax),
                _limits.CustomSectionsMax,
                _reader.Position
            );
        }
        _module.CustomSections.Add(new CustomSection(name, _module.Bytes.AsMemory(_reader.Position, _reader.Left)));
        _reader.Position = _reader.End;
    }

    private void ReadTypes()
    {
        var types = new FuncType[_reader.Count(nameof(ModuleLimits.TypesMax), _limits.TypesMax)];
        for (var i = 0; i < types.Length; i++)
        {
            if (_reader.Byte() != 0x60)
                ByteReader.Malformed("integer representation too long", _reader.Position - 1);
            var parameters = ReadValueTypes();
            types[i] = new FuncType(parameters, ReadValueTypes());
        }

        _module.Types = types;
    }

    private ValueType[] ReadValueTypes()
    {
        var types = new ValueType[_reader.Count(nameof(ModuleLimits.TypeValuesMax), _limits.TypeValuesMax)];
        for (var i = 0; i < types.Length; i++)
            types[i] = _reader.ValueType();
        return types;
    }

    private void ReadImports()
    {
        var imports = new ModuleImport[_reader.Count(nameof(ModuleLimits.ImportsMax), _limits.ImportsMax)];
        var functions = new List<int>();
        for (var i = 0; i < imports.Length; i++)
        {
            var from = _reader.Name();
            var name = _reader.Name();
            var at = _reader.Position;
            var kind = _reader.Byte();
            FuncType? func = null;
            TableType? table = null;
            MemoryType? memory = null;
            GlobalType? global = null;
            switch (kind)
            {
                case 0:
                    var type = ReadTypeIndex();
                    functions.Add(type);
                    func = _module.Types[type];
                    break;
                case 1:
                    _tables.Add(table = ReadTableType());
                    break;
                case 2:
                    _memories.Add(memory = ReadMemoryType());
                    break;
                case 3:
                    _globals.Add(global = ReadGlobalType());
                    break;
                default:
                    ByteReader.Malformed("malformed import kind", at);
                    break;
            }

            imports[i] = new ModuleImport(from, name, (ExternalKind)kind, func, table, memory, global);
        }

        _module.Imports = imports;
        _module.FunctionTypes = [.. functions];
        _module.ImportedFunctions = functions.Count;
        _module.ImportedGlobals = _globals.Count;
    }

    private int ReadTypeIndex()
    {
        var at = _reader.Position;
        var index = _reader.U32();
        if (index >= (uint)_module.Types.Length)
            throw new InvalidModuleException("unknown type", at);
        return (int)index;
    }

    private (uint Minimum, uint? Maximum) ReadLimits()
    {
        var at = _reader.Position;
        var flag = _reader.Byte();
        if (flag > 1)
            ByteReader.Malformed(flag >= 0x80 ? "integer representation too long" : "integer too large", at);
        var minimum = _reader.U32();
        uint? maximum = flag == 1 ? _reader.U32() : null;
        return (minimum, maximum);
    }

    private TableType ReadTableType()
    {
        var at = _reader.Position;
        var element = _reader.ReferenceType();
        (var minimum, var maximum) = ReadLimits();
        if (minimum > maximum)
            throw new InvalidModuleException("size minimum must not be greater than maximum", at);
        return new TableType(element, minimum, maximum);
    }

    private MemoryType ReadMemoryType()
    {
        const uint PagesMax = 65_536;
        var at = _reader.Position;
        (var minimum, var maximum) = ReadLimits();
        if (minimum > PagesMax || maximum > PagesMax)
            throw new InvalidModuleException("memory size must be at most 65536 pages (4GiB)", at);
        if (minimum > maximum)
            throw new InvalidModuleException("size minimum must not be greater than maximum", at);
        return new MemoryType(minimum, maximum);
    }

    private GlobalType ReadGlobalType()
    {
        var type = _reader.ValueType();
        var mutable = _reader.Byte();
        if (mutable > 1)
            ByteReader.Malformed("malformed mutability", _reader.Position - 1);
        return new GlobalType(type, mutable == 1);
    }

    private void SkipExpression()
    {
        var instructions = new InstructionReader(_module.Bytes, _reader.Position, _reader.End);
        for (var depth = 1; depth > 0; )
        {
            instructions.Read();
            if (instructions.Op is OpCode.Block or OpCode.Loop or OpCode.If)
                depth++;
            if (instructions.Op == OpCode.End)
                depth--;
        }

        _reader.Position = instructions.Position;
    }
}
