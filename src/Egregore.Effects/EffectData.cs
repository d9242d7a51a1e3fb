using System.Globalization;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Effects;

/// <summary>
/// The input of a pending task, which may be larger than a row. Its pieces are scheduled calls that never become due.
/// The task's key determines their time.
/// </summary>
internal static class EffectData
{
    private const string Reducer = "$effect_part";

    // An offset of eleven hexadecimal digits adds at most 557 years.
    private const int KeyDigits = 11;

    public static void Register(WorldBuilder world)
    {
        if (!world.HasReducer(Reducer))
            world.SystemReducer<EffectPart>(Reducer, static (_, _) => null);
    }

    public static void Put(Database db, string key, ReadOnlyMemory<byte> data)
    {
        for (var at = 0; at < data.Length; at += Outbox.BytesMax)
        {
            var part = new EffectPart { Bytes = data.Slice(at, Math.Min(Outbox.BytesMax, data.Length - at)) };
            var id = IdOf(key, at / Outbox.BytesMax);
            Outbox
                .Calls(db)
                .Insert(
                    new ScheduledCall
                    {
                        Id = id.Number,
                        At = id.AtMs,
                        Reducer = Reducer,
                        Arguments = part.ToArray(),
                    }
                );
        }
    }

    /// <summary>Reads a task's input; empty if the effect is not a task.</summary>
    public static ReadOnlyMemory<byte> Read(Database db, string key)
    {
        using var data = new MemoryStream();
        for (var index = 0; Outbox.Calls(db).Find(IdOf(key, index)) is { } call; index++)
            data.Write(EffectDefinition.Read<EffectPart>(call.Arguments).Bytes.Span);
        return data.GetBuffer().AsMemory(0, (int)data.Length);
    }

    public static void Delete(Database db, string key)
    {
        var index = 0;
        while (Outbox.Calls(db).Delete(IdOf(key, index)))
            index++;
    }

    private static ScheduledId IdOf(string key, int index) =>
        new(
            ScheduledCalls.NeverMs
                + long.Parse(key.AsSpan(0, KeyDigits), NumberStyles.HexNumber, CultureInfo.InvariantCulture),
            (ulong)index
        );
}
