using System.Text;
using System.Text.Json;
using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.Server.Pages;
using Egregore.Server.Rooms;
using Egregore.Server.Takeovers;

namespace Egregore.Server.Operations;

/// <summary>A player's session in a running world.</summary>
internal sealed record PlayerLocation(string Player, string Room);

/// <summary>The reports of a world's modules.</summary>
/// <param name="Reports">By the modules' names.</param>
/// <param name="Panels">The modules that draw their report with <c>/modules/NAME/panel.js</c>.</param>
/// <param name="Players">The world's sessions.</param>
/// <param name="TimeMs">The server's clock.</param>
internal sealed record ModuleReports(
    IReadOnlyDictionary<string, JsonElement> Reports,
    IReadOnlyList<string> Panels,
    int Players,
    long TimeMs
);

/// <summary>Answers the console's requests about the worlds that run on this node. Thread-safe.</summary>
public sealed class NodeAgent
{
    private readonly string _build;
    private readonly PageFiles _pages;
    private readonly MainWorld _main;
    private readonly GameRooms _rooms;
    private readonly RecentLogs _logs;
    private readonly WorldInspector _inspector;
    private readonly SanctionStore _sanctions;
    private readonly AuthorityServices _shared;
    private readonly NodeDrain _drain;
    private readonly Succession? _succession;
    private readonly string? _here;

    internal NodeAgent(
        GameFiles files,
        PageFiles pages,
        MainWorld main,
        GameRooms rooms,
        RecentLogs logs,
        WorldInspector inspector,
        SanctionStore sanctions,
        AuthorityServices shared,
        NodeDrain drain,
        Succession? succession,
        INodes? nodes
    )
    {
        _build = files.Build;
        _pages = pages;
        _main = main;
        _rooms = rooms;
        _logs = logs;
        _inspector = inspector;
        _sanctions = sanctions;
        _shared = shared;
        _drain = drain;
        _succession = succession;
        _here = nodes?.Here;
    }

    private string Url => _here ?? (_drain.IsDraining && _succession is { } own ? Succession.NameOf(own.Port) : "");

    /// <summary>The other end of <see cref="INodes.AskAllAsync"/>.</summary>
    /// <exception cref="TimeoutException">A world is stuck or overloaded.</exception>
    public async Task<byte[]> AnswerAsync(byte[] request) =>
        await AnswerAsync(JsonSerializer.Deserialize<NodeRequest>(request)!) is { } answer
            ? JsonSerializer.SerializeToUtf8Bytes(answer)
            : [];

    internal NodeLoad Load()
    {
        var worlds = Worlds(null);
        var loads = Array.ConvertAll(worlds, world => world.Parts.Meter.Load);
        return new NodeLoad(
            Url,
            WorldLoad.Sum(loads),
            worlds.Count(world => world.Settings.RoomName != HostedWorlds.Main),
            loads.Select(load => load.CpuPercent).DefaultIfEmpty().Max(),
            _shared.Relays.Percent,
            Environment.WorkingSet,
            _logs.Errors
        )
        {
            Version = _build,
            State = _drain.IsDraining ? "draining" : "up",
        };
    }

    internal async Task<object?> AnswerAsync(NodeRequest request)
    {
        var (worlds, reputation) = (Worlds(request.Room), _shared.Reputation);
        return (request.Operation, worlds.FirstOrDefault()) switch
        {
            (NodeOperation.Load, _) => Load(),
            (NodeOperation.Rooms, _) => Array.ConvertAll(worlds, Summarize),
            (NodeOperation.Log, _) => _logs.LinesOf(request.Room!),
            (NodeOperation.Incidents, _) => reputation.Incidents.ToArray(),
            (NodeOperation.Evidence, _) => reputation.EvidenceOf(request.Number, request.Player),
            (NodeOperation.Locate, _) => Locate(worlds, request.Players),
            (NodeOperation.Kick, _) => await KickAsync(worlds, request.Player!, request.Text),
            (NodeOperation.RefreshSanctions, _) => await RefreshSanctionsAsync(),
            (NodeOperation.AcceptLoss, _) => AcceptLoss(request.Room!),
            (_, null) => null,
            (NodeOperation.Announce, _) => Announce(worlds, request.Text),
            (NodeOperation.Room, var world) => await _inspector.DescribeAsync(world, Summarize(world), request.Player),
            (NodeOperation.Rows, var world) => await WorldInspector.RowsAsync(world, request.Text, request.Player),
            (NodeOperation.Modules, var world) => await ReportModulesAsync(world),
            (NodeOperation.Replay, var world) => await world.ReadAsync(_ =>
                world.Parts.Motion.Rollback?.ReadReplay() ?? []
            ),
            _ => null,
        };
    }

    private bool AcceptLoss(string world)
    {
        _shared.AcceptedLosses.Add(world, _shared.Time.NowMs());
        return true;
    }

    private static PlayerLocation[] Locate(WorldAuthority[] worlds, string[] players) =>
        [
            .. from id in players
            let player = PeerId.TryParse(id, out var parsed) ? parsed : default
            from world in worlds
            where world.Sessions.Find(player) is not null
            select new PlayerLocation(id, world.Settings.RoomName),
        ];

    private static async Task<PlayerLocation[]> KickAsync(WorldAuthority[] worlds, string id, string reason)
    {
        _ = PeerId.TryParse(id, out var player);
        return await Task.WhenAll(
            worlds
                .Where(world => world.Sessions.Find(player) is not null)
                .Select(world =>
                    world.ReadAsync(_ =>
                    {
                        world.Parts.Kicks.Add(player, reason);
                        return new PlayerLocation(id, world.Settings.RoomName);
                    })
                )
        );
    }

    /// <summary>Returns the number of recipients. Any thread may send, so a stuck world delays nobody.</summary>
    private static int Announce(WorldAuthority[] worlds, string text)
    {
        var (payload, recipients) = (Encoding.UTF8.GetBytes(text), 0);
        foreach (var session in worlds.SelectMany(world => world.Sessions.All))
        {
            recipients += session.Send(Kind.Announcement, payload) ? 1 : 0;
            session.Flush();
        }

        return recipients;
    }

    /// <summary>One world if it runs here, or all of them.</summary>
    private WorldAuthority[] Worlds(string? room) =>
        room is null ? [.. new[] { _main.World }.OfType<WorldAuthority>(), .. _rooms.Worlds()]
        : (room == HostedWorlds.Main ? _main.World : _rooms.FindWorld(room)) is { } world ? [world]
        : [];

    private RoomSummary Summarize(WorldAuthority world) =>
        new(
            world.Settings.RoomName,
            Url,
            world.Parts.Meter.Load,
            _logs.ErrorsOf(world.Settings.RoomName),
            world.Parts.Suspects.Recent(world.NowMs).Length
        );

    private async Task<object?> RefreshSanctionsAsync()
    {
        await _sanctions.RefreshAsync();
        return null;
    }

    private async Task<ModuleReports> ReportModulesAsync(WorldAuthority world)
    {
        var reports = world.Parts.Statistics is { } statistics
            ? (await statistics.FullReportAsync().WaitAsync(TimeSpan.FromMilliseconds(WorldHealth.StuckMs))).Modules
            : await world.ReadAsync(_ => world.Parts.Modules.Reports([], 0, world.NowMs));
        return new ModuleReports(reports, [.. reports.Keys.Where(_pages.HasPanel)], world.Sessions.Count, world.NowMs);
    }
}
