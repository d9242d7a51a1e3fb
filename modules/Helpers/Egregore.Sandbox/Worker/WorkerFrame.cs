using System.Buffers.Binary;

namespace Egregore.Sandbox.Worker;

/// <summary>The messages between <c>egregore lend</c> and a worker. Each request has one reply.</summary>
public enum FrameType : byte
{
    /// <summary>From the worker, once, when it has started.</summary>
    Ready,

    /// <summary>A request. The body is a metered module, and the attachment its cached native code.</summary>
    Load,

    /// <summary>The body is the error in UTF-8, or empty. The attachment is newly compiled native code.</summary>
    Loaded,

    /// <summary>A request. The body is a <c>WorkAssign</c>, and the attachment its shared block.</summary>
    Run,

    /// <summary>The body is a <c>WorkResult</c> without its output, which is the attachment.</summary>
    Result,

    /// <summary>The body is a <c>WorkFailure</c>.</summary>
    Failure,
}

/// <summary>
/// A message on a worker's standard input or output: <c>type u8 | body's length u32 | attachment's length u32 | body |
/// attachment</c>, little-endian.
/// </summary>
public sealed record WorkerFrame(
    FrameType Type,
    ReadOnlyMemory<byte> Body = default,
    ReadOnlyMemory<byte> Attachment = default
)
{
    private const int HeaderBytes = 9;
    internal const int BytesMax = 64 << 20;

    /// <summary>Reads a frame from an untrusted stream.</summary>
    /// <exception cref="IOException">The stream has ended, or the frame is too large.</exception>
    public static async Task<WorkerFrame> ReadAsync(Stream stream, CancellationToken cancel = default)
    {
        var header = new byte[HeaderBytes];
        await stream.ReadExactlyAsync(header, cancel);
        long body = BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(1));
        var length = body + BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(5));
        Memory<byte> bytes =
            length <= BytesMax ? new byte[length] : throw new IOException($"A frame has {length} bytes.");
        await stream.ReadExactlyAsync(bytes, cancel);
        return new((FrameType)header[0], bytes[..(int)body], bytes[(int)body..]);
    }

    public async Task WriteAsync(Stream stream, CancellationToken cancel = default)
    {
        var header = new byte[HeaderBytes];
        header[0] = (byte)Type;
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(1), Body.Length);
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(5), Attachment.Length);
        foreach (var part in new[] { header, Body, Attachment })
            await stream.WriteAsync(part, cancel);
        await stream.FlushAsync(cancel);
    }
}
