using Egregore.Modules;

namespace Egregore.Client.Tests;

/// <summary>A native program exchanges messages with a module that has no client part.</summary>
public sealed partial class ModuleMessageTests
{
    [Fact]
    public async Task A_message_reaches_the_module_on_the_server_and_its_answer_comes_back()
    {
        await using var server = await GameServer.StartAsync(() => new EchoGame());
        var options = new GameClientOptions { Direct = false };
        await using var ada = await GameClient.JoinAsync(server.Address, new EchoGame(), options);
        var answers = new List<string>();
        ada.ModuleMessageReceived += (module, body) => answers.Add($"{module} {Convert.ToHexString(body.Span)}");

        Assert.Throws<ArgumentException>("module", () => ada.SendToModule("ecco", []));
        Assert.True(ada.SendToModule("echo", [1, 2]));
        await GameServer.UntilAsync(() => answers.Count > 0, [ada]);
        Assert.Equal(["echo 0102"], answers);
    }

    private sealed partial class EchoGame : Game
    {
        public override IReadOnlyList<Module> Modules => [new EchoModule()];
    }

    private sealed class EchoModule : Module
    {
        public override WorldModule CreateWorld(IWorldModuleContext world) => new Echo(world);
    }

    private sealed class Echo(IWorldModuleContext world) : WorldModule
    {
        public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs) =>
            world.Send(player, message);
    }
}
