using Egregore.Tools.Scenarios.Npcs;

namespace Egregore.Tools.Scenarios.Tests;

/// <summary>A short version of <c>egregore simulate npcs</c>.</summary>
public sealed class NpcsTests
{
    [Fact]
    public void No_npc_is_duplicated_lost_or_stuck_on_hosts_that_join_leave_and_lie()
    {
        var settings = new NpcsSettings
        {
            Npcs = 120,
            Hosts = 8,
            Seconds = 60,
            Liars = 0.5,
            StaySeconds = 8,
        };
        var report = NpcsReport.Sum([NpcsRun.Run(settings)], settings);
        Assert.True(report is { Passed: true, HostsLost: > 0, LiesCaught: > 0, RefusedCalls: > 0 }, report.ToString());
    }
}
