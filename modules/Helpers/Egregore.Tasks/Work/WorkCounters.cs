namespace Egregore.Tasks.Work;

/// <summary>A coordinator's totals since its start.</summary>
public sealed class WorkCounters
{
    /// <summary>Accepted tasks.</summary>
    public long Submitted { get; internal set; }

    /// <summary>First results, indexed by <see cref="FailoverLevel"/>.</summary>
    public long[] ByLevel { get; } = new long[4];

    /// <summary>Tasks that have failed.</summary>
    public long Failed { get; internal set; }

    /// <summary>Provisional results that were replaced.</summary>
    public long RolledBack { get; internal set; }

    /// <summary>All leases.</summary>
    public long Leases { get; internal set; }

    /// <summary>Leases for a second copy of a slow task.</summary>
    public long Hedges { get; internal set; }

    /// <summary>Leases that verify another helper's result, and ringers.</summary>
    public long HelperAudits { get; internal set; }

    /// <summary>Runs on the server that verify a result.</summary>
    public long ServerAudits { get; internal set; }

    /// <summary>Leases that have expired.</summary>
    public long Late { get; internal set; }

    /// <summary>Wrong results.</summary>
    public long Wrong { get; internal set; }

    /// <summary>Forged results and forbidden messages.</summary>
    public long Forged { get; internal set; }

    /// <summary>Bans.</summary>
    public long Bans { get; internal set; }

    /// <summary>Helpers' pay, in millionths of a credit.</summary>
    public long Paid { get; internal set; }

    /// <summary>The fuel that helpers were paid for.</summary>
    public ulong FuelPaid { get; internal set; }

    /// <summary>The fuel of the server's own runs.</summary>
    public ulong ServerFuel { get; internal set; }

    /// <summary>The duration of the server's own runs, in microseconds.</summary>
    public long ServerUs { get; internal set; }
}
