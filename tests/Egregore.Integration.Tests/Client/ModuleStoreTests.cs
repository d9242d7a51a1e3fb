using Egregore.Modules;

namespace Egregore.Client.Tests;

/// <summary>A client module of a native program persists data for the next run.</summary>
public sealed partial class ModuleStoreTests
{
    [Fact]
    public async Task A_module_loads_its_latest_data_and_a_failed_write_preserves_the_older_data()
    {
        await using var server = await GameServer.StartAsync(() => new NotedRush());
        var options = new GameClientOptions { ModulesFolder = server.FileOf("kept"), Direct = false };
        var game = new NotedRush();
        await using (var first = await GameClient.JoinAsync(server.Address, game, options))
        {
            game.Notes.Write(1);
            game.Notes.Write(2);
            Assert.Null(first.ModulesProblem);
            Directory.CreateDirectory(Path.Combine(options.ModulesFolder, "notes.part.new"));
            game.Notes.Write(3);
            Assert.Contains("notes.part cannot be written", first.ModulesProblem);
        }

        game = new NotedRush();
        await using var second = await GameClient.JoinAsync(server.Address, game, options);
        Assert.Equal([2], game.Notes.Restored);
    }

    private sealed partial class NotedRush : Game
    {
        public Notes Notes { get; } = new();

        public override IReadOnlyList<Module> Modules => [new NotesModule(Notes)];

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 8,
                Width = 40,
                Height = 40,
            };
    }

    private sealed class NotesModule(Notes notes) : Module
    {
        public override ClientModule CreateClient() => notes;
    }

    private sealed class Notes : ClientModule
    {
        public byte[] Restored { get; private set; } = [];

        public void Write(byte note) => Context.Save([note]);

        public override void Restore(ReadOnlySpan<byte> kept) => Restored = kept.ToArray();
    }
}
