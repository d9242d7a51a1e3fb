namespace Egregore.Server.Access;

/// <summary>What the holder of an API key may do. A key can have several roles.</summary>
[Flags]
public enum ApiRoles : byte
{
    /// <summary>No permissions.</summary>
    None = 0,

    /// <summary>Read hidden and private rows, nodes, the ledger, and the audit log.</summary>
    Auditor = 1,

    /// <summary>Upload and withdraw kernels, and submit tasks.</summary>
    Publisher = 2,

    /// <summary>Compute for the server as a trusted machine, which may receive secrets.</summary>
    Worker = 4,

    /// <summary>Call any reducer of the game, also internal ones, with <c>POST /api/call/NAME</c>.</summary>
    Caller = 8,

    /// <summary>Call the reducers that the game offers as webhooks, with <c>POST /api/hooks/NAME</c>.</summary>
    Webhook = 16,

    /// <summary>All roles.</summary>
    Host = Auditor | Publisher | Worker | Caller | Webhook,
}
