using System.Net;
using Egregore.Server.Sockets;

namespace Egregore.Server.Tests;

public sealed class NameCacheTests
{
    [Fact]
    public void Forged_names_neither_block_nor_evict_a_name_that_players_use()
    {
        var hanging = 0;
        var cache = new NameCache(TimeProvider.System, name =>
        {
            if (!name.StartsWith("slow", StringComparison.Ordinal))
                return Task.FromResult<IPAddress[]>([IPAddress.Loopback]);
            hanging++;
            return new TaskCompletionSource<IPAddress[]>().Task;
        });

        for (var i = 0; i < 100; i++)
            cache.Resolve($"slow{i}.example", "attacker");
        Assert.Equal(1, hanging);

        cache.Resolve("play.example", "player");
        for (var i = 0; i < 100; i++)
        {
            cache.Resolve($"fast{i}.example", "another attacker");
            Assert.Equal([IPAddress.Loopback], cache.Resolve("play.example", "player"));
        }

        Assert.Empty(cache.Resolve("fast0.example", "player"));
        for (var i = 0; i < 100; i++)
            cache.Resolve("slow.example", $"bot {i}");
        Assert.Equal(8, hanging);
    }
}
