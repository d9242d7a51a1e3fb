using System.Runtime.InteropServices;
using Egregore.World.Journal;
using static Egregore.Server.Core.Tests.Rooms.Casino;

namespace Egregore.Server.Core.Tests.Rooms;

/// <summary>A world never goes on from less than it has acknowledged, unless an operator says so.</summary>
public sealed class ClosedWorldTests : CasinoTest
{
    [Fact]
    public void A_damaged_room_stays_closed_and_stored_until_the_loss_is_accepted()
    {
        var ada = Play("brief", Calls.Bet(30), Calls.Keep(), Calls.Bet(5));
        SkipMinutes(1);
        var journal = World.Journal("brief");
        var keep = journal.ReadGroups(0).Last(group => group.Bytes.Span.IndexOf("keep"u8) >= 0);
        MemoryMarshal.AsMemory(keep.Bytes).Span[100] ^= 1;

        var refusal = Assert.Throws<JournalStoreException>(() => World.Rows<Stake>("brief"));
        SkipDays(200);

        Assert.Equal(new JournalLoss(3, IsExact: true), refusal.Loss);
        var problem = Assert.Single(World.Server!.Store.Troubled).Problem;
        Assert.Contains("3 transactions are missing", problem, StringComparison.Ordinal);
        Assert.Single(World.Log);
        Assert.Empty(Story);

        World.Server.Services.AcceptedLosses.Add("brief", World.NowMs);
        Assert.Equal([new Stake(ada.Id, 30)], World.Rows<Stake>("brief"));
        Assert.Empty(World.Server.Store.Troubled);
    }

    [Fact]
    public void A_journal_that_is_behind_what_it_has_committed_to_the_shared_tables_stays_closed()
    {
        var ada = World.Join("Ada", "den");
        var isLosing = true;
        World.Disk = (name, write) =>
        {
            if (name != "den" || !isLosing)
                write();
        };
        for (var i = 0; i < 3; i++)
            ada.Call(Calls.Keep());
        ada.Call(Calls.Bet(30));
        isLosing = false;

        World.Restart();

        var refusal = Assert.Throws<JournalStoreException>(() => World.Rows<Stake>("den"));
        Assert.Equal(new JournalLoss(2, IsExact: false), refusal.Loss);
    }
}
