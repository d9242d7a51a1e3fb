using Egregore.Wire;

namespace Egregore.Client.Tests;

/// <summary>A part of a native program keeps something for the next run.</summary>
public sealed partial class KeptPartsTests
{
    [Fact]
    public async Task A_part_finds_what_it_kept_last_and_a_write_that_fails_loses_nothing_older()
    {
        await using var server = await GameServer.StartAsync();
        var options = new GameClientOptions { PartsFolder = server.FileOf("kept"), Direct = false };
        var game = new NotedRush();
        await using (var first = await GameClient.JoinAsync(server.Address, game, options))
        {
            game.Notes.Write(1);
            game.Notes.Write(2);
            Assert.Null(first.PartsProblem);
            Directory.CreateDirectory(Path.Combine(options.PartsFolder, "notes.part.new"));
            game.Notes.Write(3);
            Assert.Contains("notes.part cannot be written", first.PartsProblem);
        }

        game = new NotedRush();
        await using var second = await GameClient.JoinAsync(server.Address, game, options);
        Assert.Equal([2], game.Notes.Restored);
    }

    private sealed partial class NotedRush : Game
    {
        public Notes Notes { get; } = new();

        public override string Name => new CoinRush().Name;

        public override IReadOnlyList<GamePart> Parts => [Notes];

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 8,
                Width = 40,
                Height = 40,
            };
    }

    private sealed class Notes : GamePart
    {
        public override string Name => "notes";

        public byte[] Restored { get; private set; } = [];

        public void Write(byte note) => Host.Keep([note]);

        public override void Restore(ReadOnlySpan<byte> kept) => Restored = kept.ToArray();

        public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect) => false;
    }
}
