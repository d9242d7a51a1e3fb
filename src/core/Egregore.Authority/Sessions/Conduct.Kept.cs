using Egregore.Authority.Telemetry;
using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Wire;

namespace Egregore.Authority.Sessions;

// What outlives the server: penalties, appeals, what was proved, and trust. Incidents do not.
internal sealed partial class Conduct
{
    private const string Form = "egregore-conduct-1";

    private ulong _version;

    /// <summary>Rises when something changed that is to be kept soon.</summary>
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
            return Pack(_ => true);
    }

    private byte[] Pack(Func<PeerId, bool> isAsked)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Form);
        Write(writer, _penalties.Records.Where(one => isAsked(one.Peer)), one => one.Peer, Write);
        Write(writer, _trust.Records.Where(one => isAsked(one.Peer)), one => one.Peer, Write);
        Write(writer, _proved.Where(one => isAsked(one.Key)).OrderBy(one => one.Key), one => one.Key, Write);
        Write(writer, _appeals.Where(one => isAsked(one.Key)).OrderBy(one => one.Key), one => one.Key, Write);
        writer.Flush();
        return bytes.ToArray();
    }

    /// <summary>
    /// Adds what <see cref="Export"/> or <see cref="TakeNews"/> gave, here or on another node, in any order and as
    /// often as it comes; gives null, or why it cannot.
    /// </summary>
    public string? Import(byte[] kept)
    {
        using var reader = new BinaryReader(new MemoryStream(kept));
        try
        {
            if (reader.ReadString() != Form)
                return "it is of another version";
            lock (_lock)
            {
                Read(reader, peer => _penalties.Merge(ReadPenalty(reader, peer)));
                Read(reader, peer =>
                    _trust.Merge(new(peer, reader.ReadDouble(), reader.ReadDouble(), reader.ReadInt64()))
                );
                Read(reader, peer => TryNote(peer, reader.ReadUInt64(), reader.ReadUInt32(), reader.ReadInt64()));
                // Earlier versions kept no appeals.
                if (reader.BaseStream.Position < kept.Length)
                    Read(reader, peer => Merge(peer, ReadAppeal(reader)));
            }

            return null;
        }
        catch (Exception e) when (e is IOException or FormatException)
        {
            return "it is damaged";
        }
    }

    private static void Write(BinaryWriter writer, PenaltyRecord record)
    {
        writer.Write((byte)record.Penalty.Step);
        writer.Write((byte)record.Penalty.Offence);
        writer.Write(record.Penalty.Reason);
        writer.Write(record.Penalty.UntilMs);
        writer.Write(record.Penalty.IsAppealed);
        writer.Write(record.SinceMs);
    }

    private static PenaltyRecord ReadPenalty(BinaryReader reader, PeerId peer)
    {
        var step = (PenaltyStep)reader.ReadByte();
        var offence = (Offence)reader.ReadByte();
        var penalty = new Penalty(step, offence, reader.ReadString(), reader.ReadInt64(), reader.ReadBoolean());
        return new PenaltyRecord(peer, penalty, reader.ReadInt64());
    }

    private static void Write(BinaryWriter writer, TrustRecord record)
    {
        writer.Write(record.GoodHours);
        writer.Write(record.WrongHours);
        writer.Write(record.AtMs);
    }

    private static void Write(BinaryWriter writer, KeyValuePair<PeerId, (ulong Chain, uint End, long AtMs)> proved)
    {
        writer.Write(proved.Value.Chain);
        writer.Write(proved.Value.End);
        writer.Write(proved.Value.AtMs);
    }

    private static void Write(BinaryWriter writer, KeyValuePair<PeerId, Appeal> appeal)
    {
        writer.Write(appeal.Value.Name);
        writer.Write(appeal.Value.Text);
        writer.Write(appeal.Value.AtMs);
        writer.Write((byte)appeal.Value.State);
    }

    private static Appeal ReadAppeal(BinaryReader reader) =>
        new(reader.ReadString(), reader.ReadString(), reader.ReadInt64(), (AppealState)reader.ReadByte());

    private static void Write<T>(
        BinaryWriter writer,
        IEnumerable<T> records,
        Func<T, PeerId> peerOf,
        Action<BinaryWriter, T> write
    )
    {
        var all = records.ToArray();
        writer.Write(all.Length);
        foreach (var record in all)
        {
            writer.Write(peerOf(record).High);
            writer.Write(peerOf(record).Low);
            write(writer, record);
        }
    }

    private static void Read(BinaryReader reader, Action<PeerId> read)
    {
        for (var left = reader.ReadInt32(); left > 0; left--)
            read(new PeerId(reader.ReadUInt64(), reader.ReadUInt64()));
    }
}
