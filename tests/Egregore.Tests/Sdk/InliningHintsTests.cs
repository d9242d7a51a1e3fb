using System.Reflection;
using System.Runtime.Loader;
using Egregore.Server.Pages;

namespace Egregore.Tests;

public sealed class InliningHintsTests
{
    [Fact]
    public void Only_the_players_copy_inlines_small_methods_and_no_loop()
    {
        var file = BrowserAssembly.Collect(typeof(Football).Assembly, static _ => true)[0];

        Assert.True(IsInlined(file.Optimized, "Movement", "RadiusOf"));
        Assert.False(IsInlined(file.Optimized, "Collisions", "Separate"));
        Assert.False(IsInlined(file, "Movement", "RadiusOf"));
    }

    private static bool IsInlined(BrowserAssembly file, string type, string method) =>
        new AssemblyLoadContext(name: null)
            .LoadFromStream(new MemoryStream(file.Bytes))
            .GetType(type)!
            .GetMethod(method)!
            .MethodImplementationFlags.HasFlag(MethodImplAttributes.AggressiveInlining);
}
