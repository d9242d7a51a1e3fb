namespace Egregore.Tasks;

/// <summary>Tasks and results as journals store them, so the layouts must not change.</summary>
/// <remarks>
/// Bytes are run-length coded, because maps and voxels are mostly runs. A replay compares the stored rows, and general
/// compressors do not promise the same output in every version.
/// </remarks>
internal static class TaskCodec
{
    private const int RunMin = 4;
    private const int Critical = 1;
    private const int Public = 2;

    /// <summary>Writes the fuel, the deadline, two bytes of flags, the shared block and the input.</summary>
    public static byte[] Write<TResult>(ComputeTask<TResult> task)
        where TResult : ITaskResult<TResult>
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write7BitEncodedInt64(task.FuelExpected);
        writer.Write7BitEncodedInt(task.DeadlineMs);
        writer.Write((byte)((task.IsCritical ? Critical : 0) | (task.IsSecret == false ? Public : 0)));
        writer.Write(task.IsUrgent);
        Pack(writer, task.SharedBytes);
        Pack(writer, task.Input.Span);
        return bytes.ToArray();
    }

    public static ComputeTask<TResult> ReadTask<TResult>(ReadOnlyMemory<byte> bytes)
        where TResult : ITaskResult<TResult>
    {
        using var reader = new BinaryReader(new MemoryStream(bytes.ToArray()));
        var (fuel, deadlineMs, flags) = (reader.Read7BitEncodedInt64(), reader.Read7BitEncodedInt(), reader.ReadByte());
        return new ComputeTask<TResult>(ReadOnlyMemory<byte>.Empty)
        {
            FuelExpected = fuel,
            DeadlineMs = deadlineMs,
            IsCritical = (flags & Critical) != 0,
            IsSecret = (flags & Public) == 0,
            IsUrgent = reader.ReadBoolean(),
            Shared = Unpack(reader) is { Length: > 0 } shared ? new SharedBlock(shared) : null,
            Input = Unpack(reader),
        };
    }

    /// <summary>Writes the error or an empty string, the fuel, two flags and the output.</summary>
    public static byte[] Write(TaskReport report)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(report.Error ?? "");
        writer.Write7BitEncodedInt64(report.Fuel);
        writer.Write(report.IsFromHelper);
        writer.Write(report.IsCorrection);
        Pack(writer, report.Output.Span);
        return bytes.ToArray();
    }

    public static TaskReport ReadReport(ReadOnlyMemory<byte> bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes.ToArray()));
        return new TaskReport
        {
            Error = reader.ReadString() is { Length: > 0 } error ? error : null,
            Fuel = reader.Read7BitEncodedInt64(),
            IsFromHelper = reader.ReadBoolean(),
            IsCorrection = reader.ReadBoolean(),
            Output = Unpack(reader),
        };
    }

    /// <summary>
    /// Writes the length, and then alternates literal runs (a count and the bytes) with repeats (a count and one byte).
    /// </summary>
    private static void Pack(BinaryWriter writer, ReadOnlySpan<byte> bytes)
    {
        writer.Write7BitEncodedInt(bytes.Length);
        while (!bytes.IsEmpty)
        {
            var (literal, run) = (0, 0);
            for (; literal < bytes.Length; literal += run, run = 0)
            {
                while (literal + run < bytes.Length && bytes[literal + run] == bytes[literal])
                    run++;
                if (run >= RunMin)
                    break;
            }

            writer.Write7BitEncodedInt(literal);
            writer.Write(bytes[..literal]);
            writer.Write7BitEncodedInt(run);
            writer.Write(run == 0 ? (byte)0 : bytes[literal]);
            bytes = bytes[(literal + run)..];
        }
    }

    private static byte[] Unpack(BinaryReader reader)
    {
        var bytes = new byte[reader.Read7BitEncodedInt()];
        for (var rest = bytes.AsSpan(); !rest.IsEmpty; )
        {
            var literal = reader.Read7BitEncodedInt();
            reader.BaseStream.ReadExactly(rest[..literal]);
            var run = reader.Read7BitEncodedInt();
            rest.Slice(literal, run).Fill(reader.ReadByte());
            rest = rest[(literal + run)..];
        }

        return bytes;
    }
}
