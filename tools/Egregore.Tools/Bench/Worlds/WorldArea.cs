using System.Runtime.CompilerServices;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>A part of <see cref="WorldArea"/> that can run alone.</summary>
public enum WorldPart
{
    /// <summary>The bytes of Orchard with .NET and on Colyseus, and its position errors.</summary>
    Rpg,

    /// <summary>The same for thin clients.</summary>
    Thin,

    /// <summary>The bytes of the strategy game with fog of war.</summary>
    Rts,

    /// <summary>What direct links cost and save.</summary>
    Mesh,

    /// <summary>CoinRush with controlled rows, against its packed bodies. It needs no root.</summary>
    Rows,
}

/// <summary>The traffic of replicated worlds: an online RPG, and a strategy game with fog of war.</summary>
public sealed class WorldArea : IBenchArea
{
    private const string Unit = "bytes/s";

    /// <inheritdoc/>
    public string Name => "world";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "the traffic of an RPG and a strategy game, against Colyseus",
            "Linux, root, ip, Node, built pages",
            Seconds: 420
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        if (context.Parts<WorldPart>() is not [WorldPart.Rows])
            await LossyLink.RequireAsync(cancellation).ConfigureAwait(false);
        var (rpg, rts) = (new WorldSetup(IsRts: false, context.IsQuick ? 10 : 100), new WorldSetup(IsRts: true, 2));
        foreach (var part in context.Parts<WorldPart>())
        {
            switch (part)
            {
                case WorldPart.Rpg:
                    foreach (var measure in await CompareAsync(rpg, context, cancellation).ConfigureAwait(false))
                        yield return measure;
                    break;
                case WorldPart.Rows:
                    foreach (var measure in RowCost.Compare(context))
                        yield return measure;
                    break;
                case WorldPart.Thin:
                    yield return await BytesAsync("world.rpg_thin_bytes", rpg with { IsThin = true })
                        .ConfigureAwait(false);
                    break;
                case WorldPart.Rts:
                    yield return await BytesAsync("world.rts_bytes", rts).ConfigureAwait(false);
                    yield return await BytesAsync("world.rts_thin_bytes", rts with { IsThin = true })
                        .ConfigureAwait(false);
                    break;
                default:
                    var linked = rpg with { HasLinks = true };
                    var idle = await (linked with { IsIdle = true })
                        .MeasureAsync(context, cancellation)
                        .ConfigureAwait(false);
                    yield return Measure.Alone(
                        "world.idle_mesh_bytes",
                        Unit,
                        idle.MeshBytes / rpg.Players,
                        "what each player sends to its peers while all stand in the village; the server sends "
                            + idle.Describe(rpg.Players)
                    );
                    yield return await BytesAsync("world.rpg_linked_bytes", linked).ConfigureAwait(false);
                    break;
            }
        }

        async Task<Measure> BytesAsync(string name, WorldSetup setup)
        {
            var traffic = await setup.MeasureAsync(context, cancellation).ConfigureAwait(false);
            var mesh = setup.HasLinks
                ? $"; each player sends its peers {traffic.MeshBytes / setup.Players:0} bytes"
                : "";
            return Measure.Alone(name, Unit, traffic.Bytes / setup.Players, traffic.Describe(setup.Players) + mesh);
        }
    }

    private static async Task<Measure[]> CompareAsync(
        WorldSetup rpg,
        BenchContext context,
        CancellationToken cancellation
    )
    {
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var ours = await rpg.MeasureAsync(context, cancellation).ConfigureAwait(false);
        var recording = Path.GetTempFileName();
        try
        {
            List<double> errors;
            await using (var writer = File.CreateText(recording))
                errors = [.. Rehearsal.Run(rpg.Players, (10 * context.Repeats) + 5, writer).Order()];
            var theirs = await (rpg with { Recording = recording })
                .MeasureAsync(context, cancellation)
                .ConfigureAwait(false);
            return
            [
                Measure.LessIsBetter(
                    "world.rpg_bytes",
                    Unit,
                    ours.Bytes / rpg.Players,
                    NodePeers.Named(context, "@colyseus/core"),
                    theirs.Bytes / rpg.Players,
                    $"{ours.Describe(rpg.Players)}. Colyseus replays only the heroes and monsters, with a StateView: "
                        + theirs.Describe(rpg.Players)
                ),
                Measure.Alone(
                    "world.rpg_error",
                    "tiles",
                    errors.Average(),
                    "the mean distance between a drawn player or monster and its position on the server; "
                        + $"{errors[errors.Count * 99 / 100]:0.00} at the 99th percentile"
                ),
            ];
        }
        finally
        {
            File.Delete(recording);
        }
    }
}
