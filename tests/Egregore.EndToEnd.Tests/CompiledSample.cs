using Egregore.Tools.Bench;

namespace Egregore.EndToEnd.Tests;

/// <summary>A template with rollback, published as it is by the SDK of build/wasm-sdk.</summary>
internal sealed class CompiledSample(string folder)
{
    /// <summary>It takes some minutes, once after each <c>./pack</c>.</summary>
    public static async Task<CompiledSample> PublishAsync(string sample)
    {
        var context = new BenchContext(BenchContext.FindPeers(AppContext.BaseDirectory), Console.WriteLine);
        var published = await PublishedSamples.PublishAsync([sample], BrowserCode.Compiled, context, default);
        var folder = Path.Combine(published, sample);
        var functions = await File.ReadAllTextAsync(Path.Combine(folder, PublishedSamples.Symbols));
        Assert.Matches($@":{sample}_\w+_OnTick", functions);
        // Mono's compiler finds this instance only with the build's profile.
        Assert.Matches(@":aot_instances_Egregore_Motion_2_(?!TState_)\w+_IMotionRules_", functions);
        return new(folder);
    }

    /// <summary>Serves it at the maker's address, with the data in the folder of the maker's game.</summary>
    public async Task<MakerCommand> ServeAsync(Maker maker)
    {
        string[] serve = ["egregore.dll", "serve", "--url", maker.Address, "--data", Path.Combine(maker.Game, "data")];
        var server = new MakerCommand(maker.Folder, folder, serve);
        await server.WaitForOutputAsync("Open it in two windows");
        return server;
    }
}
