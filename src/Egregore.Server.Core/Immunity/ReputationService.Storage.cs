using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.World.Immunity;

namespace Egregore.Server.Core.Immunity;

// The state that is persisted and shared with other nodes: penalties, reputations, the times of proofs, and appeals.
internal sealed partial class ReputationService
{
    private const string Format = "egregore-conduct-1";

    // Reputations grow constantly, so growth is stored only at this interval.
    private const int StoreCreditMs = 60_000;

    private ulong _version;
    private long _creditStoredMs;
    private bool _hasNewCredit;

    // The players whose records other nodes lack. Null on a single server.
    private HashSet<PeerId>? _changed;
    private bool _isChangeUrgent;

    /// <summary>Increases with each change that should be stored soon.</summary>
    public ulong Version
    {
        get
        {
            lock (_lock)
                return _version;
        }
    }

    public byte[] Export()
    {
        lock (_lock)
            return Export(_ => true);
    }

    /// <summary>
    /// The records that have changed since the last call, for another node's <see cref="Import"/>; null if there are
    /// none. The first call starts collecting them.
    /// </summary>
    /// <param name="all">If false, growing reputations wait until a conviction or an appeal has to be sent.</param>
    public byte[]? ExportChanges(bool all)
    {
        lock (_lock)
        {
            _changed ??= [];
            if (_changed.Count == 0 || !(all || _isChangeUrgent))
                return null;
            var changes = Export(_changed.Contains);
            _changed.Clear();
            _isChangeUrgent = false;
            return changes;
        }
    }

    /// <summary>
    /// Merges the result of <see cref="Export()"/> or <see cref="ExportChanges"/>. The order does not matter, and
    /// neither do repeats. Returns why the bytes cannot be read, or null.
    /// </summary>
    public string? Import(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        try
        {
            if (reader.ReadString() != Format)
                return "it is from a different version";
            lock (_lock)
            {
                Read(peer =>
                {
                    var (step, offence) = ((PenaltyStep)reader.ReadByte(), (Offence)reader.ReadByte());
                    var (reason, untilMs, isAppealed) = (reader.ReadString(), reader.ReadInt64(), reader.ReadBoolean());
                    var sinceMs = reader.ReadInt64();
                    _penalties.Merge(peer, new(step, offence, reason, sinceMs, untilMs) { IsAppealed = isAppealed });
                });
                Read(peer =>
                    _reputations.Merge(peer, new(reader.ReadDouble(), reader.ReadDouble(), reader.ReadInt64()))
                );
                Read(peer =>
                {
                    var (time, _, receivedMs) = (reader.ReadUInt64(), reader.ReadUInt32(), reader.ReadInt64());
                    TryAddProof(peer, new(time, receivedMs));
                });
                Read(peer =>
                {
                    var (name, text, atMs) = (reader.ReadString(), reader.ReadString(), reader.ReadInt64());
                    Merge(peer, new(name, text, atMs, (AppealState)reader.ReadByte()));
                });
            }

            return null;
        }
        catch (Exception e) when (e is IOException or FormatException)
        {
            return "it is damaged, or from an unreleased version";
        }

        void Read(Action<PeerId> readRecord)
        {
            for (var left = reader.ReadInt32(); left > 0; left--)
                readRecord(new PeerId(reader.ReadUInt64(), reader.ReadUInt64()));
        }
    }

    /// <summary>Raises <see cref="Version"/> if a reputation has grown since it was last stored.</summary>
    public void MarkGrowthUnsaved()
    {
        lock (_lock)
        {
            _version += _hasNewCredit ? 1u : 0;
            _hasNewCredit = false;
        }
    }

    private byte[] Export(Func<PeerId, bool> includes)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Format);
        Write(_penalties.All, penalty =>
        {
            writer.Write((byte)penalty.Step);
            writer.Write((byte)penalty.Offence);
            writer.Write(penalty.Reason);
            writer.Write(penalty.UntilMs);
            writer.Write(penalty.IsAppealed);
            writer.Write(penalty.SinceMs);
        });
        Write(_reputations.All, reputation =>
        {
            writer.Write(reputation.GoodHours);
            writer.Write(reputation.WrongHours);
            writer.Write(reputation.AtMs);
        });
        Write(_proofs, proof =>
        {
            writer.Write(proof.Time);
            writer.Write(0u); // Reserved.
            writer.Write(proof.ReceivedMs);
        });
        Write(_appeals, appeal =>
        {
            writer.Write(appeal.Name);
            writer.Write(appeal.Text);
            writer.Write(appeal.AtMs);
            writer.Write((byte)appeal.State);
        });
        return bytes.ToArray();

        void Write<T>(IEnumerable<KeyValuePair<PeerId, T>> records, Action<T> writeRecord)
        {
            var included = records.Where(record => includes(record.Key)).OrderBy(record => record.Key).ToArray();
            writer.Write(included.Length);
            foreach (var (peer, record) in included)
            {
                writer.Write(peer.High);
                writer.Write(peer.Low);
                writeRecord(record);
            }
        }
    }

    /// <summary>A credit is sent to other nodes only once it distinguishes the player from a new key.</summary>
    private void OnCredited(PeerId player, long nowMs)
    {
        _hasNewCredit = true;
        if (nowMs - _creditStoredMs >= StoreCreditMs)
        {
            _creditStoredMs = nowMs;
            MarkGrowthUnsaved();
        }

        if (_changed?.Count < PlayersMax && _reputations.WeightOf(player, nowMs) != ReputationTable.NewcomerWeight)
            _changed.Add(player);
    }

    private void OnUrgentChange(PeerId player)
    {
        _version++;
        _changed?.Add(player);
        _isChangeUrgent = true;
    }
}
