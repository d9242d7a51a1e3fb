using System.Buffers.Binary;
using System.ComponentModel;
using Egregore.World.Journal;

namespace Egregore.World.Rollback;

/// <summary>A rollback room's match as a file. It has only what every client of the room was sent.</summary>
/// <remarks>
/// <code>
/// "EGR1" | text game | u32 rules | u64 seed | text room
///        | (i64 tick | u32 length | confirmation | u32 length | keyframe)* | u32 CRC-32C of all that
/// </code>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ReplayFile
{
    private const string Damaged = "The replay is damaged or incomplete.";

    private readonly string _game;
    private readonly uint _rules;

    /// <exception cref="InvalidDataException">The file is not a replay, or is damaged.</exception>
    public ReplayFile(ReadOnlySpan<byte> file)
    {
        if (!file.StartsWith(Magic))
            throw new InvalidDataException("This is not a replay file.");
        var content = file[..^sizeof(uint)];
        if (JournalFormat.Crc32C(content) != BinaryPrimitives.ReadUInt32LittleEndian(file[content.Length..]))
            throw new InvalidDataException(Damaged);
        var reader = new PartReader(content);
        reader.Raw((uint)Magic.Length);
        (_game, _rules) = (reader.Text(), reader.UInt32());
        Options = new WorldOptions { Seed = reader.UInt64(), Room = reader.Text() };
        List<Part> parts = [];
        while (!reader.IsEnd)
        {
            parts.Add(
                new Part(reader.Int64(), reader.Raw(reader.UInt32()).ToArray(), reader.Raw(reader.UInt32()).ToArray())
            );
        }
        Parts =
            !reader.Failed && parts is [{ Keyframe.Length: > 0 }, ..] && parts[^1].Tick >= parts[0].Tick
                ? parts
                : throw new InvalidDataException(Damaged);
    }

    /// <summary>The options of the room in which the match was played.</summary>
    public WorldOptions Options { get; }

    /// <summary>The parts, oldest first. The first has a keyframe.</summary>
    public IReadOnlyList<Part> Parts { get; }

    private static ReadOnlySpan<byte> Magic => "EGR1"u8;

    /// <exception cref="InvalidDataException">The replay is from a different game or version.</exception>
    public void Check(WorldDefinition game)
    {
        if (game.Name != _game)
            throw new InvalidDataException($"The replay is for the game {_game}, not {game.Name}.");
        if (RulesOf(game) != _rules)
            throw new InvalidDataException($"The replay is from a different version of {game.Name}.");
    }

    internal static void Write(WorldDefinition game, ReadOnlySpan<MatchPart> parts, PartWriter to)
    {
        to.Raw(Magic);
        to.Text(game.Name);
        to.UInt32(RulesOf(game));
        to.UInt64(game.Options.Seed);
        to.Text(game.Options.Room);
        foreach (var part in parts)
        {
            to.Int64(part.Tick);
            to.UInt32((uint)part.Confirmation.Length);
            to.Raw(part.Confirmation.Span);
            to.UInt32((uint)part.Keyframe.Length);
            to.Raw(part.Keyframe.Span);
        }

        to.UInt32(JournalFormat.Crc32C(to.Written.Span));
    }

    /// <summary>
    /// A hash of the definitions that determine a match's encoding. Recorded matches are not migrated.
    /// </summary>
    internal static uint RulesOf(WorldDefinition game)
    {
        var rules = new PartWriter();
        rules.Int64(game.Version);
        rules.UInt16(game.Fingerprint);
        rules.UInt16(game.Motion!.TickRateHz);
        rules.UInt16(game.Motion.StateSizeBytes);
        rules.UInt16(game.Triggers?.Areas.Count ?? 0);
        rules.UInt64(game.SimulatedTablesHash);
        return JournalFormat.Crc32C(rules.Written.Span);
    }

    /// <summary>The ticks since the previous part, the state after them, or both.</summary>
    /// <param name="tick">The last of them.</param>
    /// <param name="confirmation">Empty after a gap, such as a restart.</param>
    /// <param name="keyframe">Empty in most parts.</param>
    public sealed class Part(long tick, byte[] confirmation, byte[] keyframe)
    {
        public long Tick => tick;

        public ReadOnlySpan<byte> Confirmation => confirmation;

        public ReadOnlySpan<byte> Keyframe => keyframe;
    }
}
