using Egregore.Wasm.Binary;

namespace Egregore.Wasm.Metering;

/// <summary>
/// Whether functions are formed as the meter takes for granted: blocks closed, labels and types that exist, locals
/// within their limit.
/// </summary>
internal static class BodyForm
{
    /// <exception cref="MalformedModuleException">A body does not decode.</exception>
    /// <exception cref="InvalidModuleException">A body names a label or a type that is not there.</exception>
    /// <exception cref="LimitException">A function has too many locals or too deep blocks.</exception>
    public static void Check(ModuleDefinition module, ModuleLimits limits)
    {
        var blocks = new Stack<OpCode>();
        for (var i = 0; i < module.Bodies.Length; i++)
        {
            var function = module.ImportedFunctions + i;
            var body = module.Bodies[i];
            var reader = new ByteReader(module.Bytes, body.Start, body.End);
            var locals = (ulong)module.TypeOfFunction(function).Parameters.Length;
            for (var groups = reader.U32(); groups > 0; groups--)
            {
                locals += reader.U32();
                reader.ValueType();
                if (locals > (ulong)limits.LocalsMax)
                    throw new LimitException(nameof(ModuleLimits.LocalsMax), limits.LocalsMax, body.Start);
            }

            var instructions = new InstructionReader(module.Bytes, reader.Position, body.End);
            blocks.Clear();
            blocks.Push(OpCode.Block);
            while (blocks.Count > 0)
            {
                instructions.Read();
                Step(module, function, ref instructions, blocks);
                if (blocks.Count > limits.NestingMax)
                    throw new LimitException(nameof(ModuleLimits.NestingMax), limits.NestingMax, instructions.Start);
            }

            if (!instructions.AtEnd)
                ByteReader.Malformed("END opcode expected", instructions.Position);
        }
    }

    private static void Step(
        ModuleDefinition module,
        int function,
        ref InstructionReader instruction,
        Stack<OpCode> blocks
    )
    {
        var isKnown = true;
        switch (instruction.Op)
        {
            case OpCode.Block or OpCode.Loop or OpCode.If:
                isKnown = instruction.BlockType < module.Types.Length;
                blocks.Push(instruction.Op);
                break;
            case OpCode.Else:
                isKnown = blocks.Pop() == OpCode.If;
                blocks.Push(OpCode.Else);
                break;
            case OpCode.End:
                blocks.Pop();
                break;
            case OpCode.Br or OpCode.BrIf:
                isKnown = instruction.Index < (uint)blocks.Count;
                break;
            case OpCode.BrTable:
                isKnown = instruction.Index < (uint)blocks.Count;
                var labels = instruction.Labels();
                for (var i = 0; i < instruction.LabelCount; i++)
                    isKnown &= labels.U32() < (uint)blocks.Count;
                break;
        }

        if (!isKnown)
            throw new InvalidModuleException("unknown label, type or else", instruction.Start, function);
    }
}
