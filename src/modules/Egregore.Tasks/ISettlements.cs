using Egregore.Work;

namespace Egregore.Tasks;

/// <summary>
/// Told what a task came to, under the coordinator's lock: copies what it needs, and calls nothing back but a submit.
/// </summary>
internal interface ISettlements
{
    void Settled(in Settlement settlement);
}
