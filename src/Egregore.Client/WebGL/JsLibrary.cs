using System.Buffers.Binary;
using System.Text;
using Egregore.Browser.Interop;

namespace Egregore.Client.WebGL;

/// <summary>Calls the functions of web/src/runtime/webgl.ts, through the two of Egregore.jslib.</summary>
/// <remarks>
/// A call is a list of records (see <see cref="RecordReader"/>): the function's name, and its arguments. Its result is
/// one record. JavaScript never calls back: a promise has a number, by which each frame asks for its result.
/// </remarks>
/// <param name="call">Takes a call and its length, and returns the length of its result.</param>
/// <param name="read">Copies that result into an array.</param>
/// <param name="frames">Waits for promises.</param>
internal sealed class JsLibrary(Func<byte[], int, int> call, Action<byte[]> read, FrameLoop frames) : IBrowser
{
    private readonly RecordWriter _arguments = new();
    private byte[] _buffer = new byte[16 * 1024];

    /// <summary>The same as <c>Value</c> in webgl.ts.</summary>
    private enum Value : byte
    {
        Nothing,
        Number,
        Text,
        Bytes,
        Error,
        Pending,
    }

    /// <summary>Returns null, a double or a byte array.</summary>
    /// <param name="function">Its name.</param>
    /// <param name="arguments">Numbers, strings and byte arrays.</param>
    /// <exception cref="JsLibraryException">The function has thrown.</exception>
    public object? Call(string function, params object[] arguments) => ValueOf(Send(function, arguments));

    /// <summary>Calls a function that returns a promise.</summary>
    /// <exception cref="JsLibraryException">From the task: the promise is rejected.</exception>
    public async Task<object?> CallAsync(string function, object[] arguments, CancellationToken cancel)
    {
        object[] promise = [Call(function, arguments)!];
        object? result = null;
        try
        {
            await frames.UntilAsync(IsSettled, cancel).ConfigureAwait(false);
            return result;
        }
        finally
        {
            Call("forget", promise);
        }

        bool IsSettled()
        {
            var record = Send("result", promise);
            result = ValueOf(record);
            return record.Type != (byte)Value.Pending;
        }
    }

    public int CallForInt(string function, params object[] arguments) => (int)(double)Call(function, arguments)!;

    public async Task<byte[]> SignAsync(byte[] bytes) =>
        (byte[])(await CallAsync("sign", [bytes], default).ConfigureAwait(false))!;

    public async Task<bool> VerifyAsync(byte[] publicKey, byte[] signature, byte[] bytes) =>
        await CallAsync("cryptoVerify", [publicKey, signature, bytes], default).ConfigureAwait(false) is 1.0;

    public int Offer(string peer, uint connection) => CallForInt("rtcOffer", peer, connection);

    public int Signal(string peer, uint connection, int type, string data, string mid) =>
        CallForInt("rtcSignal", peer, connection, type, data, mid);

    public void SendToLinks(Span<byte> packed) => Call("rtcSend", packed.ToArray());

    public void CloseLink(int index) => Call("rtcClose", index);

    public int DrainLinks(Span<byte> destination) => CopyTo(destination, Send("rtcDrain", [destination.Length]));

    public int LoadKernel(byte[] kernel) => CallForInt("kernelLoad", kernel);

    public byte[]? RunKernel(int kernel, byte[] input, int fuelMax, int outputBytesMax) =>
        (byte[]?)Call("kernelRun", kernel, input, fuelMax, outputBytesMax);

    /// <inheritdoc cref="Modules.ResidentKernel"/>
    public int CallKernel(int kernel, ReadOnlySpan<byte> input, Span<byte> output, int fuel) =>
        CopyTo(output, Send("kernelCall", [kernel, input.ToArray(), output.Length, fuel]));

    public async Task<byte[]?> LoadAsync(string key) =>
        (byte[]?)await CallAsync("load", [key], default).ConfigureAwait(false);

    public void Save(string key, byte[] bytes) => Call("save", key, bytes);

    /// <summary>
    /// For a function that fills a buffer. It returns the bytes, or else a number that is not positive.
    /// </summary>
    private static int CopyTo(Span<byte> destination, RecordReader result)
    {
        if (result.Type != (byte)Value.Bytes)
            return (int)(double)ValueOf(result)!;
        result.Body.CopyTo(destination);
        return result.Body.Length;
    }

    private static object? ValueOf(RecordReader result) =>
        (Value)result.Type switch
        {
            Value.Number => BinaryPrimitives.ReadDoubleLittleEndian(result.Body),
            Value.Bytes => result.Body.ToArray(),
            Value.Error => throw new JsLibraryException(Encoding.UTF8.GetString(result.Body)),
            _ => null,
        };

    private RecordReader Send(string function, object[] arguments)
    {
        _arguments.Clear();
        Add(function);
        Array.ForEach(arguments, Add);
        var length = _arguments.Packed.Length;
        _arguments.Packed.CopyTo(BufferFor(length));
        length = call(_buffer, length);
        read(BufferFor(length));
        var result = new RecordReader(_buffer.AsSpan(0, length));
        result.Next();
        return result;
    }

    private byte[] BufferFor(int length) => _buffer = _buffer.Length < length ? new byte[2 * length] : _buffer;

    private void Add(object argument)
    {
        if (argument is byte[] bytes)
            bytes.CopyTo(Reserve(Value.Bytes, bytes.Length));
        else if (argument is string text)
            Encoding.UTF8.GetBytes(text, Reserve(Value.Text, Encoding.UTF8.GetByteCount(text)));
        else
            BinaryPrimitives.WriteDoubleLittleEndian(Reserve(Value.Number, sizeof(double)), Convert.ToDouble(argument));
    }

    private Span<byte> Reserve(Value type, int bytes) => _arguments.AddRaw((byte)type, source: 0, bytes);
}

/// <summary>An error of JavaScript.</summary>
internal sealed class JsLibraryException(string message) : Exception(message);
