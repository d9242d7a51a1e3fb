namespace Egregore;

/// <summary>The outcome of a function of the native client. Negative values are errors.</summary>
public enum Status
{
    /// <summary>The function has succeeded.</summary>
    Ok = 0,

    /// <summary>The client or the seat has not joined yet.</summary>
    Joining = 1,

    /// <summary>The client has left, or a leaderboard is closed.</summary>
    Handle = -1,

    /// <summary>An argument is invalid.</summary>
    Argument = -2,

    /// <summary>A size does not match the game's type.</summary>
    Size = -3,

    /// <summary>The bindings and the library are from different exports.</summary>
    Version = -4,

    /// <summary>A join or a fetch has failed.</summary>
    Connect = -5,

    /// <summary>The server has ended the session.</summary>
    Ended = -6,

    /// <summary>The game or the server has rejected a call.</summary>
    Rejected = -7,

    /// <summary>A size limit or a rate limit was exceeded.</summary>
    Limit = -8,

    /// <summary>The call may have run, but its answer is lost.</summary>
    NoAnswer = -9,

    /// <summary>The game's or the engine's code has thrown an exception.</summary>
    Exception = -10,
}

/// <summary>An error of the native client. For a rejected call, the message is the game's reason.</summary>
public sealed class EgregoreException : Exception
{
    internal EgregoreException(Status status, string message)
        : base(message) => Status = status;

    /// <summary>The kind of error.</summary>
    public Status Status { get; }
}
