namespace Egregore.Server.Core.Routing;

/// <summary>
/// The datagrams that a host lets wait, in order to read them in batches. That changes no input's tick, because each
/// datagram is dated by its arrival, and a world drains them before each tick. Thread-safe.
/// </summary>
internal sealed class WaitingDatagrams
{
    /// <summary>Asks the host to do the work of <see cref="Drain"/>.</summary>
    public event Action<TimeSpan>? Draining;

    /// <summary>Passes at least the datagrams of this age and older to their connections, on this thread.</summary>
    public void Drain(TimeSpan age) => Draining?.Invoke(age);
}
