namespace Egregore.World.Zones;

/// <summary>A zone in a replay. It repeats the recorded answers, and allows what the zone has allowed.</summary>
internal sealed class ReplayedPartition(Database db) : IPartition
{
    public bool Owns(Table table, object row) => NextAnswer();

    public bool Owns(PeerId player) => NextAnswer();

    public void RequireOwn(Table table, object row) { }

    public void RequireOwn(PeerId player) { }

    public PeerId ResidentId(ulong random) => ZoneIdentity.ResidentId(db, zone: default, random);

    public ulong CallNumberBits() => ZoneIdentity.CallNumberBits(db, zone: default);

    private bool NextAnswer() => db.Recorded is not { } answers || !answers.TryDequeue(out var answer) || answer != 0;
}
