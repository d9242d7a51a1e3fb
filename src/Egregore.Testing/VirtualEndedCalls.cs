using Egregore.Server.Core.Lifecycle;

namespace Egregore.Testing;

/// <summary>The receipts of deleted rooms on the virtual disk. Its tasks are complete when it returns them.</summary>
internal sealed class VirtualEndedCalls : EndedCalls
{
    public Dictionary<(string Room, string Key), CallReceipt> Receipts { get; set; } = [];

    public override void Keep(string room, IReadOnlyList<CallReceipt> receipts)
    {
        foreach (var receipt in receipts)
            Receipts.TryAdd((room, receipt.Key), receipt);
    }

    protected override Task<CallReceipt?> FindAsync(string room, string key) =>
        Task.FromResult(Receipts.GetValueOrDefault((room, key)));
}
