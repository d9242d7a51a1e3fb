namespace Egregore.Wasm.Binary;

/// <content>The sections from functions on.</content>
internal ref partial struct ModuleReader
{
    private void ReadFunctions()
    {
        var at = _reader.Position;
        _declaredTypes = new int[_reader.Count(nameof(ModuleLimits.FunctionsMax), _limits.FunctionsMax)];
        if (_declaredTypes.Length + _module.ImportedFunctions > _limits.FunctionsMax)
            throw new LimitException(nameof(ModuleLimits.FunctionsMax), _limits.FunctionsMax, at);
        for (var i = 0; i < _declaredTypes.Length; i++)
            _declaredTypes[i] = ReadTypeIndex();
    }

    private void ReadTables()
    {
        var at = _reader.Position;
        var count = _reader.Count(nameof(ModuleLimits.TablesMax), _limits.TablesMax);
        for (var i = 0; i < count; i++)
            _tables.Add(ReadTableType());
        if (_tables.Count > _limits.TablesMax)
            throw new LimitException(nameof(ModuleLimits.TablesMax), _limits.TablesMax, at);
    }

    private void ReadMemories()
    {
        var count = _reader.Count(nameof(ModuleLimits.ModuleBytesMax), int.MaxValue);
        for (var i = 0; i < count; i++)
            _memories.Add(ReadMemoryType());
    }

    private void ReadGlobals()
    {
        var at = _reader.Position;
        var count = _reader.Count(nameof(ModuleLimits.GlobalsMax), _limits.GlobalsMax);
        if (count + _globals.Count > _limits.GlobalsMax)
            throw new LimitException(nameof(ModuleLimits.GlobalsMax), _limits.GlobalsMax, at);
        for (var i = 0; i < count; i++)
        {
            _globals.Add(ReadGlobalType());
            SkipExpression();
        }
    }

    private void ReadExports()
    {
        var exports = new ModuleExport[_reader.Count(nameof(ModuleLimits.ExportsMax), _limits.ExportsMax)];
        for (var i = 0; i < exports.Length; i++)
        {
            var name = _reader.Name();
            var kind = _reader.Byte();
            if (kind > 3)
                ByteReader.Malformed("malformed export kind", _reader.Position - 1);
            exports[i] = new ModuleExport(name, (ExternalKind)kind, ReadIndex());
        }

        _module.Exports = exports;
    }

    /// <summary>Only their number is of interest: they stay as they are.</summary>
    private void ReadElements()
    {
        _module.ElementSegments = _reader.Count(nameof(ModuleLimits.SegmentsMax), _limits.SegmentsMax);
        _reader.Position = _reader.End;
    }

    private void ReadCode()
    {
        var count = _reader.Count(nameof(ModuleLimits.FunctionsMax), _limits.FunctionsMax);
        if (count != _declaredTypes.Length)
            _reader.Malformed("function and code section have inconsistent lengths");
        var bodies = new Slice[count];
        for (var i = 0; i < count; i++)
        {
            var at = _reader.Position;
            var size = _reader.U32();
            if (size > (uint)_reader.Left)
                ByteReader.Malformed("unexpected end of section or function", at);
            if (size > (uint)_limits.FunctionBytesMax)
                throw new LimitException(nameof(ModuleLimits.FunctionBytesMax), _limits.FunctionBytesMax, at);
            bodies[i] = new Slice(_reader.Position, _reader.Position + (int)size);
            _reader.Position += (int)size;
        }

        _module.Bodies = bodies;
    }

    private void ReadData()
    {
        _module.DataSegments = _reader.Count(nameof(ModuleLimits.SegmentsMax), _limits.SegmentsMax);
        for (var i = 0; i < _module.DataSegments; i++)
        {
            var at = _reader.Position;
            var flags = _reader.U32();
            if (flags > 2)
                ByteReader.Malformed("malformed data segment kind", at);
            if (flags == 2)
                ReadIndex();
            if (flags != 1)
                SkipExpression();
            var length = _reader.U32();
            if (length > (uint)_reader.Left)
                _reader.Malformed("unexpected end of section or function");
            _reader.Position += (int)length;
            _module.DataBytes += length;
        }
    }
}
