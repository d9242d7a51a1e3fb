using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.Interop;

/// <summary>Checks what C passes, and turns exceptions into statuses.</summary>
/// <remarks>The caller guarantees that a pointer is null, or valid for the size that it states.</remarks>
internal static unsafe class Boundary
{
    [ThreadStatic]
    private static Arena? _errors;

    [ThreadStatic]
    private static nint _error;

    /// <summary>A UTF-8 literal never moves, and ends with a zero byte.</summary>
    public static nint LastError =>
        _error != 0 ? _error : (nint)Unsafe.AsPointer(ref MemoryMarshal.GetReference("No details."u8));

    /// <summary>Runs a function. It takes its arguments as a tuple, because a closure would allocate.</summary>
    public static Status Guard<T>(T arguments, Func<T, Status> function)
    {
        try
        {
            return function(arguments);
        }
        catch (Exception e)
        {
            return Report(e);
        }
    }

    /// <summary>Runs a function under a client's lock.</summary>
    public static Status Guard<T>(ulong client, T arguments, Func<Session, T, Status> function) =>
        Guard((client, arguments, function), static a =>
        {
            lock (Sessions.Find(a.client))
            {
                // Look it up again, because another thread may have left in the meantime.
                return a.function(Sessions.Find(a.client), a.arguments);
            }
        });

    /// <summary>Runs a function under a client's lock, if the client has joined.</summary>
    public static Status IfJoined<T>(ulong client, T arguments, Action<Session, T> action) =>
        Guard(client, (arguments, action), static (session, a) =>
        {
            if (!session.HasJoined())
                return Status.Joining;
            a.action(session, a.arguments);
            return Status.Ok;
        });

    public static ref T At<T>(nint address, string name)
        where T : unmanaged
    {
        if (address == 0)
            throw new ArgumentException($"The pointer '{name}' is null.");
        return ref *(T*)address;
    }

    public static ref T At<T>(nint address, nuint size, string name)
        where T : unmanaged
    {
        CheckSize<T>(size, name);
        return ref At<T>(address, name);
    }

    public static void CheckSize<T>(nuint size, string name)
        where T : unmanaged
    {
        if (size != (nuint)sizeof(T))
            throw new EgregoreException(Status.Size, $"The size of '{name}' must be {sizeof(T)}, not {size}.");
    }

    public static T Item<T>(T[] items, int index, string kind) =>
        (uint)index < items.Length ? items[index] : throw new ArgumentException($"The game has no {kind} {index}.");

    /// <summary>Null for a null pointer, and for an empty string.</summary>
    public static string? OptionalText(nint text) => Marshal.PtrToStringUTF8(text) is { Length: > 0 } set ? set : null;

    public static string Text(nint text, string name) =>
        OptionalText(text) ?? throw new ArgumentException($"'{name}' is null or empty.");

    public static Uri Server(nint text) =>
        Uri.TryCreate(OptionalText(text), UriKind.Absolute, out var server) && server.Scheme is "http" or "https"
            ? server
            : throw new ArgumentException(
                $"The server must be a URL like http://HOST:PORT, not '{OptionalText(text)}'."
            );

    /// <summary>The library has no data for stack traces.</summary>
    public static string Describe(Exception exception) =>
        $"{exception.GetType().Name}: {exception.GetBaseException().Message}";

    /// <summary>Makes an exception this thread's last error.</summary>
    public static Status Report(Exception exception)
    {
        var status = exception switch
        {
            EgregoreException known => known.Status,
            ArgumentException => Status.Argument,
            HttpRequestException => Status.Connect,
            _ => Status.Exception,
        };
        try
        {
            (_errors ??= new()).Reset();
            _error = _errors.Text(status == Status.Exception ? Describe(exception) : exception.Message).Items;
        }
        catch (Exception)
        {
            // There is no memory for the text, or the exception's own code has failed.
            _error = 0;
        }

        return status;
    }
}
