namespace Egregore.Content.Sharing;

/// <summary>A <see cref="Sharing.Roster"/>, indexed. Only the players in it have a vote.</summary>
internal sealed class Voters(Roster roster)
{
    /// <summary>With these two bounds, a roster fits in a message between peers.</summary>
    public const int CountMax = 512;
    public const int RemovedMax = 2_000;
    public const int WeightMax = 1_000;

    private readonly ILookup<PeerId, uint> _weights = roster.Voters.ToLookup(
        one => (PeerId)one.Member,
        one => one.Weight
    );
    private readonly HashSet<ulong> _removed = [.. roster.Removed];
    private readonly PeerId? _server = Signed.Signer(roster.PublicKey, roster.Signature);

    public Roster Roster => roster;

    public long Time => roster.Time;

    public int WeightOf(PeerId player) => (int)_weights[player].FirstOrDefault();

    public bool Has(PeerId player) => _weights.Contains(player);

    /// <summary>Whether a ballot counts. The server is the only elector of the assets that it certifies.</summary>
    public bool MayCertify(PeerId voter) => voter == _server || Has(voter);

    public bool IsRemoved(ulong key) => _removed.Contains(key);
}
