using System.Globalization;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;

namespace Egregore.EndToEnd.Tests;

/// <summary>The samples, copied out of the repository and built from the packages alone.</summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))]
public sealed class SampleTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Key = "the-api-key-of-the-packaged-arena";

    private const string Racer = """
        using var world = await Egregore.Client.GameClient.JoinAsync(new Uri(args[0]), new Scramble());
        world.Prediction.Fixed = Egregore.Protocol.PredictionLevel.Full;
        var checksums = 0;
        if (world.ClientCore.Rollback is { } rollback)
            rollback.Replica.Compared += isEqual => checksums += isEqual ? 1 : 0;
        // Nothing but its input lifts it that far.
        var (lowest, isJumping) = (world.Me.Y, false);
        while (world.Me.Y < lowest + 1 || (world.ClientCore.Rollback is not null && checksums < 3))
        {
            isJumping = !isJumping;
            var buttons = isJumping ? Egregore.Physics.CharacterButtons.Jump : default;
            world.Move(new Egregore.Physics.CharacterInput(0, 0, Buttons: buttons));
            world.Update();
            lowest = Math.Min(lowest, world.Me.Y);
            await Task.Delay(50);
        }

        Console.WriteLine($"It has jumped at the level {world.Prediction.Level}.");
        """;

    [Fact]
    public async Task Every_sample_builds_and_the_arena_blasts_a_hill_in_a_room_that_the_packaged_lend_computes()
    {
        using var maker = new Maker { Name = "VoxelArena" };
        // ExportTests builds the sample in C. A removed sample leaves its bin and obj in a clone.
        var samples = new DirectoryInfo(Path.Combine(ServerProcess.Root(), "samples"))
            .GetDirectories()
            .Where(sample => sample.EnumerateFiles("*.csproj").Any())
            .ToArray();
        foreach (var sample in samples)
            maker.CopySample(sample.Name);
        var projects = samples.Select(sample => $"""<Project Path="{sample.Name}/{sample.Name}.csproj" />""");
        await File.WriteAllTextAsync(
            Path.Combine(maker.Folder, "all.slnx"),
            $"<Solution>{string.Concat(projects)}</Solution>"
        );
        await maker.RunAsync("build", "all.slnx", "-c", "Release", "-warnaserror");
        await BuildPageAsync(maker);

        maker.Variables["EGREGORE_API_KEYS"] = "tests=" + Key;
        // A village would protect the plaza from blasts.
        maker.Variables["Egregore__Config__Village"] = "off";
        using var server = Run(maker, "--url", maker.Address);
        await server.WaitForOutputAsync("Open it in two windows");
        using var lend = Run(maker, "lend", maker.Address, "--cores", "1", "--busy", "100", "--json");
        await lend.WaitForOutputAsync("\"state\":\"ready\"");
        await using var ada = await browser.OpenAsync(maker.Address + "/?room=quarry", "Ada");

        using var http = new HttpClient { BaseAddress = new Uri(maker.Address) };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Key);
        // A new helper's first answers are computed twice, and one direction may have nothing to blast.
        for (var i = 0; await PhysicsAsync(http, "quarry", "byHelpers") == 0; i++)
        {
            Assert.True(i < 40, $"the helper computed no island\n{lend.Output}\n{server.Output}");
            var look = string.Create(CultureInfo.InvariantCulture, $"{0.7 * i}, -0.5");
            await ada.EvaluateAsync<JsonElement?>($"(window.egregore.look({look}), window.egregore.act('blast'))");
            await Task.Delay(TimeSpan.FromSeconds(3));
        }

        await ada.UntilAsync("window.egregore.bodies().length > 10 && window.egregore.bodies().every(b => !b.awake)");
        Assert.Equal(0, await PhysicsAsync(http, "", "byHelpers"));
        Assert.DoesNotContain("warning", lend.Output, StringComparison.Ordinal);
        Assert.Empty(ada.Errors);
    }

    [Fact]
    public async Task A_stripped_client_of_Scramble_runs_the_kernel_and_plays_on_without_it()
    {
        using var maker = new Maker { Name = "Scramble" };
        maker.CopySample("Scramble");
        await maker.NewClientAsync("net11.0", Racer);
        await maker.RunAsync("build", "Desktop", "-p:EgregoreBuildPage=false");
        var output = Path.Combine(maker.Folder, "Desktop/bin/Debug/net11.0");
        Assert.Empty(ShippedFiles.With("The race is full", output));
        using var server = maker.Start("run", "--no-build", "--", "--url", maker.Address);
        await server.WaitForOutputAsync("/console#key=");

        Assert.Equal(["It has jumped at the level Full."], await PlayAsync());
        foreach (var missing in (string[])["*wasmtime.*", "Wasmtime.Dotnet.dll", "Egregore.Sandbox.dll"])
        {
            Array.ForEach(Directory.GetFiles(output, missing, SearchOption.AllDirectories), File.Delete);
            var lines = await PlayAsync();
            Assert.Single(lines, line => line.StartsWith("This client plays on", StringComparison.Ordinal));
            Assert.Contains("It has jumped at the level None.", lines);
            Assert.DoesNotContain(lines, line => line.Contains("prediction of", StringComparison.Ordinal));
        }

        async Task<string[]> PlayAsync() =>
            (await maker.RunAsync(Path.Combine(output, "Desktop.dll"), maker.Address)).Trim().Split('\n');
    }

    /// <summary>These are the commands of Godot's editor and of its export. Nothing here runs Godot.</summary>
    [Fact]
    public async Task The_Godot_sample_compiles_and_has_no_code_of_the_server()
    {
        const string Secret = "You get another power-up";
        const string Project = "Football.Godot/Football.Godot.csproj";
        using var maker = new Maker { Name = "Football" };
        await maker.NewFromTemplateAsync("egregore-football");
        maker.CopySample("Football.Godot");

        await maker.RunAsync("build", "Football.Godot/Football.Godot.sln", "-warnaserror");
        string[] export = ["-c", "ExportRelease", "--use-current-runtime", "--self-contained"];
        await maker.RunAsync(["publish", Project, "-o", "Football.Godot/.godot/export", .. export]);

        var folder = Path.Combine(maker.Folder, "Football.Godot/.godot");
        Assert.NotEmpty(ShippedFiles.With(Secret, Path.Combine(maker.Game, "bin")));
        Assert.Empty(ShippedFiles.With(Secret, folder));
        foreach (var output in (string[])["mono/temp/bin/Debug", "export"])
        {
            Assert.Contains("Football.dll", ShippedFiles.With("UsePower", Path.Combine(folder, output)));
            Assert.Contains(
                "Football.Godot.deps.json",
                ShippedFiles.With("Football.dll", Path.Combine(folder, output))
            );
        }
    }

    private static MakerCommand Run(Maker maker, params string[] arguments) =>
        maker.Start(["run", "--no-build", "-c", "Release", "--", .. arguments]);

    private static async Task BuildPageAsync(Maker maker)
    {
        using (var types = Run(maker, "types", "--out", "obj/egregore.d.ts"))
            await types.EndsAsync();
        // In place of `npm ci`: the page's dependencies are all third-party packages.
        var page = Path.Combine(maker.Game, "page");
        Directory.CreateSymbolicLink(
            Path.Combine(page, "node_modules"),
            Path.Combine(ServerProcess.Root(), "samples/VoxelArena/page/node_modules")
        );
        using var build = new MakerCommand(maker.Folder, page, ["run", "build"], "npm");
        await build.EndsAsync();
    }

    private static async Task<long> PhysicsAsync(HttpClient http, string room, string name)
    {
        var reports = await http.GetFromJsonAsync<JsonElement>(
            $"api/console/rooms/{(room == "" ? "(main)" : room)}/modules"
        );
        return reports.GetProperty("reports").GetProperty("physics").GetProperty(name).GetInt64();
    }
}
