using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Hosts;

/// <summary>
/// Runs a throwaway room with one player, and then recovers it. A browser's interpreter translates each method at its
/// first call, and a successor must not spend that time when it takes over.
/// </summary>
internal sealed class DeviceWarmUp : IPipeListener
{
    private const int Runs = 2;
    private const int RunMs = 1_000;
    private const int StepMs = 20;
    private const long StartMs = 1_893_456_000_000;

    public static void Run(Func<Game> newGame, ulong seed, Func<byte[], ISigningKey> openKey)
    {
        var files = new DeviceFiles([]);
        var (player, secret) = (new PeerId(1, 1), new byte[ChaCha20.KeyBytes]);
        var payload = new Hello { Name = "Guest", Ticket = "" }.ToArray();
        var hello = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        hello = hello[..EnvelopeCodec.Write(hello, Kind.Hello, 0, payload)];
        for (var run = 0; run < Runs; run++)
        {
            var stored = files.Under("").Select(file => KeyValuePair.Create(file.Name, file.Bytes));
            // If it fails, so will the real room, which reports it.
            var setup = new DeviceSetup(newGame, "warm-up", player, stored, StartMs, secret, openKey, Store, _ => { });
            var server = new DeviceServer(setup with { Options = new() { Seed = seed } });
            server.Connect(player, new DeviceWarmUp()).Send(hello, isDatagram: false);
            for (var nowMs = 0; nowMs < RunMs; nowMs += StepMs)
            {
                server.Run(nowMs);
                server.Stored(long.MaxValue);
            }

            server.Stop();
        }

        void Store(Commit commit)
        {
            foreach (var (key, bytes) in commit.Writes)
                files[key] = bytes;
        }
    }

    public void Message(ReadOnlySpan<byte> bytes, bool isDatagram) { }

    public void Closed() { }
}
