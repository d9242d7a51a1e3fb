using System.Diagnostics;
using System.Globalization;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Egregore.Tools.Bench;

/// <summary>
/// The edit loop: the time from saving a file of the Football template until two Chromium pages show the change.
/// tools/bench/peers/edit.mjs makes the edits, and fails if one loses a row.
/// </summary>
public sealed class EditArea : IBenchArea
{
    private const int RuleEdits = 100;
    private const int PageEdits = 20;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    /// <inheritdoc/>
    public string Name => "edit";

    /// <inheritdoc/>
    public AreaHelp Help => new("from saving a file until two pages show it", "Node, Chromium, packages", Seconds: 400);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var folder = Directory.CreateTempSubdirectory("egregore-bench-");
        try
        {
            var templates = PublishedSamples.FindTemplates(context);
            await ZipFile.ExtractToDirectoryAsync(templates, folder.FullName, cancellation).ConfigureAwait(false);
            var game = Path.Combine(folder.FullName, "content", "football");
            await using var dev = ChildProcess.Start(
                "dotnet",
                ["run", "--", "dev", "--url", "http://127.0.0.1:0", "--quiet"],
                game,
                ("RestoreAdditionalProjectSources", Path.GetDirectoryName(templates)!),
                ("NUGET_PACKAGES", Path.Combine(folder.FullName, "packages")),
                ("MSBUILDDISABLENODEREUSE", "1")
            );
            var url = await dev.ReadAsync("http", WaitTimeout, cancellation).ConfigureAwait(false);
            var watching = await dev.ReadAsync("Watching", WaitTimeout, cancellation).ConfigureAwait(false);
            await using var maker = ChildProcess.Start("node", ["edit.mjs", url, game], context.PeersDirectory);
            await maker.ReadAsync("playing", WaitTimeout, cancellation).ConfigureAwait(false);
            using var server = Process.GetProcessById(int.Parse(watching.Split(' ')[^1], CultureInfo.InvariantCulture));

            var pages = await EditAsync("page", context.Scaled(PageEdits)).ConfigureAwait(false);
            yield return Measure.Alone(
                "edit.page_s",
                "s",
                Figure.Of(pages.Select(edit => edit.ShownS)),
                $"both pages play again, with .NET, after {Figure.Of(pages.Select(edit => edit.RunsS)).Middle:0.00} s"
            );
            var rules = await EditAsync("rule", context.Scaled(RuleEdits)).ConfigureAwait(false);
            yield return Measure.Alone(
                "edit.rule_s",
                "s",
                Figure.Of(rules.Select(edit => edit.RunsS)),
                "until both pages run the rule themselves; they show the server's result of it after "
                    + $"{Figure.Of(rules.Select(edit => edit.ShownS)).Middle:0.00} s. {rules.Count} edits lost no row, "
                    + $"and a kick-off fell into {rules.Count(edit => !edit.HasContinued)} of them"
            );
            var quarters = rules
                .Chunk((rules.Count + 3) / 4)
                .Select(some => some.Max(edit => edit.Megabytes))
                .ToArray();
            yield return Measure.Alone(
                "edit.memory_mb",
                "MB",
                quarters[^1],
                $"the server's peak in each quarter of the edits: {string.Join(", ", quarters)}"
            );

            async Task<List<Edit>> EditAsync(string kind, int count)
            {
                List<Edit> edits = [];
                while (edits.Count < count)
                {
                    await maker.WriteAsync(kind).ConfigureAwait(false);
                    var line = await maker.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
                    server.Refresh();
                    var edit = JsonSerializer.Deserialize<Edit>(line, JsonSerializerOptions.Web)!;
                    edits.Add(edit with { Megabytes = server.WorkingSet64 / 1_000_000 });
                }

                return edits;
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private sealed record Edit(double ShownS, double RunsS, bool HasContinued, long Megabytes);
}
