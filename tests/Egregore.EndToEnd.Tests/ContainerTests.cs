namespace Egregore.EndToEnd.Tests;

/// <summary>The image from <c>dotnet publish</c>, on a stand-in for its base image. It needs root.</summary>
[Trait("Suite", "Full")]
public sealed class ContainerTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task A_game_plays_in_its_image_without_root()
    {
        using var maker = new Maker();
        var archive = await PublishAsync(maker);
        using var server = Container(maker, "run", archive, "--url", maker.Address);
        await server.WaitForOutputAsync(maker.Address);

        await using var ada = await browser.PlayAsync(maker.Address, "Ada");
        await CoinRushPlayer.CollectAsync(ada);
        Assert.Empty(ada.Errors);

        // The server has written its journal into the volume's folder, as the image's user.
        string[] search = ["storage", "-path", "*/home/app/data/world.db", "-printf", "%U"];
        using var owner = new MakerCommand(maker.Folder, maker.Folder, search, "find");
        await owner.EndsAsync();
        Assert.Equal("1654", owner.Output.Trim());
    }

    private static async Task<string> PublishAsync(Maker maker)
    {
        using var registry = await ServiceProcess.StartAsync("/usr/bin/docker-registry", (folder, port) =>
        {
            File.WriteAllLines(
                Path.Combine(folder, "config.yml"),
                [
                    "version: 0.1",
                    $"storage: {{ filesystem: {{ rootdirectory: {folder} }} }}",
                    $"http: {{ addr: '127.0.0.1:{port}' }}",
                ]
            );
            return "serve config.yml";
        });
        var host = maker.Variables["DOTNET_CONTAINER_INSECURE_REGISTRIES"] = $"127.0.0.1:{registry.Port}";
        using (var push = Container(maker, "base", $"{host}/aspnet:11.0"))
            await push.EndsAsync();

        await maker.NewGameAsync();
        var archive = Path.Combine(maker.Folder, "image.tar");
        // The SDK caches layers in the temporary folder.
        maker.Variables["TMPDIR"] = maker.Folder;
        using var publish = maker.Start(
            "publish",
            "--os",
            "linux",
            "-t:PublishContainer",
            "--disable-build-servers",
            $"-p:ContainerBaseImage={host}/aspnet:11.0",
            $"-p:ContainerArchiveOutputPath={archive}"
        );
        await publish.EndsAsync();
        return archive;
    }

    private static MakerCommand Container(Maker maker, params string[] arguments) =>
        new(maker.Folder, maker.Folder, arguments, $"{ServerProcess.Root()}/tests/Egregore.EndToEnd.Tests/container");
}
