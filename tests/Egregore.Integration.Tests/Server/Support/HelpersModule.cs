using System.Text.Json;
using Egregore.Helpers;
using Egregore.Modules;
using Egregore.Server.Core.Telemetry;

// Adds the helpers module to every game in this assembly, as the package does.
[assembly: ServerModule(typeof(HelpersServer))]

namespace Egregore.Server.Tests.Support;

internal static class HelpersModule
{
    public static WorkReport Work(this WorldReport report) =>
        report.Modules["helpers"].Deserialize<WorkReport>(JsonSerializerOptions.Web)!;
}
