using Egregore.Testing;

namespace Egregore.Authority.Tests;

/// <summary>Past visitors cost those of today nothing.</summary>
public sealed partial class HistoryTests
{
    [Theory]
    [InlineData(Netcode.Replicated)]
    [InlineData(Netcode.Rollback)]
    public void A_join_downloads_only_the_names_that_rows_mention(Netcode netcode)
    {
        var world = new TestWorld(
            () => new Inn { Code = netcode },
            1,
            new() { Server = new() { DirectLinks = false } }
        );
        var (host, author) = (world.Join("Host", "inn"), world.Join("Author", "inn"));
        author.Call(Inn.Calls.Sign());
        author.Leave();

        var (early, late) = (BytesAfter(visitors: 32), BytesAfter(visitors: 160));

        Assert.InRange(late, 1, early * 11 / 10);
        Assert.Equal("Author", host.Sees<KeptName>(author.Id.ToString())?.Name);
        Assert.Equal("Host", host.Sees<KeptName>(host.Id.ToString())?.Name);

        long BytesAfter(int visitors)
        {
            var bytes = 0L;
            for (var i = 0; i < visitors; i++)
            {
                var visitor = world.Join("Visitor", "inn");
                bytes = visitor.Traffic.FromServerBytes;
                visitor.Leave();
            }

            return bytes;
        }
    }

    internal sealed partial class Inn : Game
    {
        [Table]
        public partial record Entry([Key] int Id, string Text, PeerId Author);

        [Table]
        public partial record Bill([Key, Owner] PeerId Player);

        public Netcode Code { get; init; }

        protected override Netcode Netcode => Code;

        protected override IMotion Motion => new TopDown();

        protected override void OnJoin(ReducerContext ctx) => Bills.Put(new Bill(ctx.Sender));

        [Reducer]
        private void Sign(ReducerContext ctx) => Entries.Put(new Entry(0, "I was here.", ctx.Sender));
    }
}
