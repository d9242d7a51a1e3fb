using System.Runtime.InteropServices;
using Egregore.Server.Nodes;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// Moves worlds off this node: when it drains, and when a node has joined that has fewer. To move a world, it stops it
/// and looks it up, which starts it wherever <see cref="WorldPlacement"/> says.
/// </summary>
internal sealed class WorldMover : IDisposable
{
    /// <summary>A node gets worlds from the others at this age, so one that crashes at once disturbs nobody.</summary>
    public const int SpreadFromSeconds = 10;

    /// <summary>A node whose matches alone exceed its share gives up after this time.</summary>
    private const int SpreadUntilSeconds = 300;

    private const int MovesPerSecond = 4;
    private const int LinuxSigusr1 = 10;

    private readonly NodeRoster _roster;
    private readonly WorldDirectory _directory;
    private readonly HostedWorlds _worlds;
    private readonly INodes _nodes;
    private readonly SiloAddress _here;
    private readonly PosixSignalRegistration? _signal;
    private volatile bool _isSignalled;
    private HashSet<SiloAddress> _silos = [];

    // From when a node joins until this one has only its share, or a node leaves.
    private bool _isSpreading;

    public WorldMover(
        NodeRoster roster,
        WorldDirectory directory,
        HostedWorlds worlds,
        INodes nodes,
        ILocalSiloDetails here
    )
    {
        _roster = roster;
        _directory = directory;
        _worlds = worlds;
        _nodes = nodes;
        _here = here.SiloAddress;
        if (OperatingSystem.IsLinux())
        {
            _signal = PosixSignalRegistration.Create((PosixSignal)LinuxSigusr1, signal =>
                signal.Cancel = _isSignalled = true
            );
        }
    }

    /// <summary>Call it once a second.</summary>
    public async Task MoveAsync(CancellationToken cancel)
    {
        if (_isSignalled && !_roster.IsDraining)
            await _roster.DrainAsync([_nodes.Here]);
        var serving = (await _roster.RefreshAsync()).Where(node => !node.IsDraining).ToList();
        var silos = serving.Select(node => node.Silo).ToHashSet();
        // After a failover, only the failed node's worlds move.
        _isSpreading = !silos.IsSubsetOf(_silos) || (_isSpreading && silos.SetEquals(_silos));
        _silos = silos;
        if (_roster.IsDraining)
        {
            await _worlds.DrainAsync();
            _worlds.ExitWhenEmpty();
        }
        // During a deploy, a world would move between versions.
        else if (
            _isSpreading
            && serving.DistinctBy(node => node.Build).Count() == 1
            && serving.Min(node => node.AgeSeconds) is > SpreadFromSeconds and < SpreadUntilSeconds
        )
        {
            var counts = await _directory.CountAsync();
            var share = (int)Math.Ceiling(serving.Average(node => counts.GetValueOrDefault(node.Silo)));
            var excess = counts.GetValueOrDefault(_here) - share;
            _isSpreading = excess > 0;
            foreach (var world in _worlds.Movable().Take(Math.Min(excess, MovesPerSecond)))
            {
                await Task.Run(() => _worlds.Stop(world), cancel);
                await _nodes.FindAsync(world, cancel);
            }
        }
    }

    public void Dispose() => _signal?.Dispose();
}
