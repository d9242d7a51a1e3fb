using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Runs a call with an idempotency key once. Its receipt is stored in the same transaction, and a repeated call gets
/// the first one's return value. The server keeps the receipts of a room that it deletes.
/// </summary>
internal static class KeyedCalls
{
    private const string ReducerName = "$call";
    private const string KeyIndex = "key";
    private const string Reused = "This idempotency key was used for another call. Use a new key for each call.";

    // More than one, so that the table shrinks after its limit was lowered.
    private const int EvictedMax = 16;

    public static void Register(WorldBuilder world)
    {
        var receipts = world
            .SystemTable<CallReceipt, long>("$receipts", static receipt => receipt.Number)
            .Index(KeyIndex, static receipt => receipt.Key);
        world.SystemReducer<KeyedCall>(ReducerName, (ctx, call) => Run(ctx, ctx.Db.Table(receipts), call));
    }

    /// <param name="call">The call to run once.</param>
    /// <param name="key">The idempotency key, with the name of its owner.</param>
    /// <param name="receiptsMax">How many of the newest keys the world remembers.</param>
    public static ReducerCall Wrap(ReducerCall call, string key, int receiptsMax) =>
        new(
            ReducerName,
            new KeyedCall
            {
                Reducer = call.Reducer,
                Arguments = call.Arguments,
                Key = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(key)), 0, 18),
                ReceiptsMax = receiptsMax,
            }.ToArray()
        );

    /// <summary>Null if a call has no key.</summary>
    public static KeyedCall? Unwrap(ReducerCall call) =>
        call.Reducer == ReducerName && KeyedCall.TryRead(call.Arguments.Span, out var keyed) == VerifyError.None
            ? keyed
            : null;

    /// <summary>The reducer that a call runs, even if it is wrapped.</summary>
    public static string ReducerOf(ReducerCall call) => Unwrap(call)?.Reducer ?? call.Reducer;

    public static Table<CallReceipt, long> ReceiptsIn(Database world) => world.Table<CallReceipt, long>();

    /// <summary>The answer to a call whose key a world has seen, without a transaction; null for any other.</summary>
    public static CallOutcome? Recall(Database world, ReducerCall call) =>
        Unwrap(call) is { } keyed && Find(ReceiptsIn(world), keyed) is { } first ? Repeat(keyed, first) : null;

    /// <summary>The answer to a call whose key has a receipt.</summary>
    public static CallOutcome Repeat(KeyedCall call, CallReceipt first) =>
        first.Digest == DigestOf(call)
            ? new CallOutcome(RefusalCode.None, "", 0) { Value = first.Value }
            : new CallOutcome(RefusalCode.Rejected, Reused, 0);

    private static CallReceipt? Find(Table<CallReceipt, long> receipts, KeyedCall call) =>
        receipts.Where(KeyIndex, call.Key).FirstOrDefault();

    private static ulong DigestOf(KeyedCall call)
    {
        byte[] request = [.. Encoding.UTF8.GetBytes(call.Reducer), 0, .. call.Arguments.Span];
        return BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(request));
    }

    private static byte[]? Run(ReducerContext ctx, Table<CallReceipt, long> receipts, KeyedCall call)
    {
        if (Find(receipts, call) is { } first)
        {
            var answer = Repeat(call, first);
            return answer.Code == RefusalCode.None ? answer.Value.ToArray() : throw ctx.Reject(answer.Text);
        }

        var value = ctx.Run(new ReducerCall(call.Reducer, call.Arguments));
        var number = receipts.Count == 0 ? 0 : receipts.Rows.First().Number + receipts.Count;
        for (var i = 0; i < EvictedMax && receipts.Count >= call.ReceiptsMax; i++)
            receipts.Delete(receipts.Rows.First().Number);
        receipts.Insert(
            new CallReceipt
            {
                Number = number,
                Key = call.Key,
                Digest = DigestOf(call),
                Value = value,
            }
        );
        return value;
    }
}
