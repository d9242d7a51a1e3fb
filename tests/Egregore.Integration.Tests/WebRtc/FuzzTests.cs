using System.Text;
using Egregore.WebRtc.Sdp;
using Egregore.WebRtc.Stun;
using Egregore.WebRtc.Tests.Turn;
using Egregore.WebRtc.Turn;

namespace Egregore.WebRtc.Tests;

/// <summary>Well-formed input with a few bytes changed never throws. EGREGORE_FUZZ sets the number of rounds.</summary>
[Collection(nameof(Alone))]
public sealed class FuzzTests
{
    internal static int Rounds { get; } =
        int.TryParse(Environment.GetEnvironmentVariable("EGREGORE_FUZZ"), out var rounds) ? rounds : 20_000;

    [Fact]
    public void Stun_messages()
    {
        var (random, server, parsed) = (new Random(1), new TurnServer(), 0);
        for (var i = 0; i < Rounds; i++)
        {
            var bytes = Mutate(random, i % 2 == 0 ? Peers.Check("aaaaaaaa", "key") : server.Success([1]));
            if (!StunMessage.TryParse(bytes, out var message))
                continue;
            parsed++;
            _ =
                message.CheckIntegrity("key"u8)
                | message.TryGetAddress(StunAttribute.XorRelayedAddress, out _)
                | message.TryGetAddress((StunAttribute)random.Next(64), out _)
                | message.TryGetUInt32(StunAttribute.Lifetime, out _)
                | message.ErrorCode == 1;
        }

        Assert.InRange(parsed, 1, Rounds);
    }

    [Fact]
    public void Session_descriptions()
    {
        using var pair = new EchoPair();
        var (random, offer, refused) = (new Random(2), pair.A.Offer(), 0);
        for (var i = 0; i < Rounds; i++)
        {
            var text = Encoding.Latin1.GetString(Mutate(random, Encoding.Latin1.GetBytes(offer)));
            var parsed = SessionDescription.TryParse(text, out var error);
            Assert.Equal(parsed is null, error.Length > 0);
            refused += parsed is null ? 1 : 0;
        }

        Assert.InRange(refused, 1, Rounds - 1);
    }

    [Fact]
    public void Turn_messages_and_streams()
    {
        var random = new Random(3);
        for (var i = 0; i < Rounds / 20; i++)
        {
            var (server, reader) = (new TurnServer(isStream: i % 2 == 0), new TurnStreamReader());
            for (var n = 0; n < 20; n++)
            {
                var answer = random.Next(4) switch
                {
                    0 => [0x40, 0, 0, 4, 1, 2, 3, 4],
                    1 => server.Error(random.Next(2) == 0 ? 401 : 438),
                    _ => server.Success(StunHashes.LongTermKey("user", "realm", "secret")),
                };
                var bytes = Mutate(random, answer);
                server.Client.Receive(bytes, n);
                server.Client.Send(Peers.Address("127.0.0.1", 1 + n), [1, 2, 3], n);
                bytes.CopyTo(reader.Free);
                reader.Advance(bytes.Length);
                int length;
                while ((length = reader.Next(out _)) > 0)
                    reader.Consume(length);
                if (length < 0)
                    reader = new TurnStreamReader();
            }

            server.Client.OnTimer(long.MaxValue / 2);
            server.Client.Close(1_000);
        }
    }

    [Fact]
    public async Task Datagrams_to_a_host_whose_connection_survives_them()
    {
        using var pair = new EchoPair();
        await pair.ConnectAsync();
        var (random, memory) = (new Random(4), LiveHeap.Bytes());
        for (var i = 0; i < Rounds; i++)
        {
            var bytes = (i & 3) switch
            {
                0 => Peers.Check(pair.B.Transport.Agent.Credentials.Ufrag, "not the password"),
                1 => [22, 254, 253, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, .. new byte[20]],
                2 => [23, 254, 253, 0, 1, 0, 0, 0, 0, 0, 9, 0, 40, .. new byte[40]],
                _ => new byte[random.Next(1, 200)],
            };
            var source = random.Next(2) == 0 ? pair.HostA.Sockets[0].Local : Peers.Address("198.51.100.7", 4444);
            pair.HostB.Dispatch(pair.HostB.Sockets[0], source, Mutate(random, bytes));
        }

        await pair.EchoAsync(10);
        Assert.Single(pair.B.Transport.Agent.CheckList.Pairs);
        Assert.InRange(LiveHeap.Bytes() - memory, long.MinValue, 8 << 20);
    }

    /// <summary>Changes up to three bytes, mostly in the headers, and sometimes cuts off the end.</summary>
    internal static byte[] Mutate(Random random, byte[] bytes)
    {
        for (var n = random.Next(4); n > 0 && bytes.Length > 0; n--)
            bytes[random.Next(n == 1 ? bytes.Length : Math.Min(bytes.Length, 48))] = (byte)random.Next(256);
        return random.Next(8) == 0 ? bytes[..random.Next(bytes.Length + 1)] : bytes;
    }
}
