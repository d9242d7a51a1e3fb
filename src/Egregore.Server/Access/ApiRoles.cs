namespace Egregore.Server.Access;

/// <summary>What the holder of an API key may do. A key can have several roles.</summary>
[Flags]
public enum ApiRoles : byte
{
    /// <summary>No permissions.</summary>
    None = 0,

    /// <summary>Read the console, hidden and private rows, the ledger, and the audit log.</summary>
    Auditor = 1,

    /// <summary>Upload and withdraw kernels, and submit tasks.</summary>
    Publisher = 2,

    /// <summary>Compute for the server as a trusted machine, which may receive secrets.</summary>
    Worker = 4,

    /// <summary>Call any reducer of the game, also internal ones, with <c>POST /api/call/NAME</c>.</summary>
    Caller = 8,

    /// <summary>Call the reducers that the game offers as webhooks, with <c>POST /api/hooks/NAME</c>.</summary>
    Webhook = 16,

    /// <summary>As an auditor, and also kick, mute, ban, announce, close rooms and decide appeals.</summary>
    Moderator = 32 | Auditor,

    /// <summary>All roles.</summary>
    Host = Moderator | Publisher | Worker | Caller | Webhook,
}
