using Egregore.Protocol;
using Egregore.Server.Rooms;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;

namespace Egregore.Storage.Tests;

/// <summary><c>calls-1.zip</c> has a <c>calls.db</c> with one receipt of the room <c>den</c>.</summary>
public sealed class StoredCallTests : IDisposable
{
    private static readonly DateTimeOffset Ended = new(2027, 1, 10, 0, 0, 0, TimeSpan.Zero);
    private static readonly ReducerCall Call = KeyedCalls.Wrap(new("pay", new byte[] { 7 }), "shop\norder-17", 1);

    private readonly Fixture _stored = new("calls-1.zip");

    public void Dispose() => _stored.Dispose();

    [Theory]
    [InlineData(29, true)]
    [InlineData(31, false)]
    public async Task A_stored_receipt_answers_its_call_for_30_days(int days, bool isKnown)
    {
        using var calls = Open(Ended.AddDays(days));

        calls.Keep("barn", [new CallReceipt { Key = "another" }]);

        var answer = await calls.RecallAsync("den", Call);
        Assert.Equal(isKnown ? RefusalCode.None : null, answer?.Code);
        Assert.Equal(isKnown ? [1, 2, 3] : null, answer?.Value.ToArray());
    }

    [Theory]
    [InlineData(-1, true, false)]
    [InlineData(-1, false, true)]
    [InlineData(1, true, true)]
    public async Task A_copy_forgets_only_a_later_end_of_a_room_that_it_has(int hours, bool hasRoom, bool isKnown)
    {
        Directory.CreateDirectory($"{_stored.Folder}/rooms/{(hasRoom ? "den" : "barn")}");

        SqlEndedCalls.Rewind(_stored.Folder, Ended.AddHours(hours).ToUnixTimeMilliseconds());

        using var calls = Open(Ended);
        Assert.Equal(isKnown, await calls.RecallAsync("den", Call) is not null);
    }

    private static ManualTime At(DateTimeOffset now)
    {
        var time = new ManualTime();
        time.Advance(now - time.GetUtcNow());
        return time;
    }

    private SqlEndedCalls Open(DateTimeOffset now) =>
        new(() => SqlDatabase.InFile($"{_stored.Folder}/calls.db", At(now)));
}
