using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("browser")]

namespace Egregore.Browser.Interop;

/// <summary>The name under which the page registers what C# imports (web/src/runtime/boot.ts).</summary>
public static class Edge
{
    public const string Module = "egregore";
}
