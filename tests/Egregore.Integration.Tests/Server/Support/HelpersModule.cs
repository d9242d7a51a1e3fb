using System.Text.Json;
using Egregore.Authority.Telemetry;
using Egregore.Helpers;
using Egregore.Modules;

// As the package does it: every game in this assembly has helpers.
[assembly: ServerModule(typeof(HelpersServer))]

namespace Egregore.Server.Tests.Support;

internal static class HelpersModule
{
    public static WorkReport Work(this WorldReport report) =>
        report.Modules["helpers"].Deserialize<WorkReport>(JsonSerializerOptions.Web)!;
}
