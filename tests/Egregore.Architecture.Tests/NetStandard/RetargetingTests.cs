using Egregore.Cli.Export;
using Egregore.Cli.Retargeting;
using Egregore.Server.Pages;
using Mono.Cecil;

namespace Egregore.Architecture.Tests;

/// <summary>
/// No compiler builds the client for .NET Standard, so this test notices when a change breaks it there.
/// </summary>
public sealed class RetargetingTests
{
    /// <summary>
    /// The arena has most modules. A class in api/netstandard.txt throws in Unity if it reaches the member that is
    /// missing, so only those belong there that Unity never runs. For any other, add a substitute to engines/polyfills.
    /// </summary>
    [Fact]
    public void The_client_and_the_modules_lack_only_what_Unity_never_runs()
    {
        var game = typeof(VoxelArena.VoxelArenaGame);
        using var retargeter = new Retargeter(
            UnityPackage.AssembliesOf(game),
            NetStandard.Polyfills,
            AppContext.BaseDirectory
        );
        var files = retargeter.Run();

        var users = retargeter
            .Gaps.Where(gap => gap is { IsMissing: true, User.Length: > 0 })
            .Select(gap => $"{gap.Assembly}: {gap.User.Split('.')[0]}\n");
        PublicApiTests.AssertPinned("netstandard", string.Concat(users.Distinct().Order(StringComparer.Ordinal)));
        Assert.DoesNotContain(retargeter.Gaps, gap => !BrowserAssembly.IsOfEngine(new(gap.Assembly)) && gap.IsMissing);
        Assert.All(files, file =>
        {
            using var module = ModuleDefinition.ReadModule(new MemoryStream(file.Value));
            var absent = module.AssemblyReferences.Where(one => !files.ContainsKey(one.Name + ".dll"));
            Assert.Equal(["netstandard"], absent.Select(one => one.Name).Distinct());
            var methods = module.GetTypes().SelectMany(type => type.Methods);
            Assert.DoesNotContain(methods, method => method.Body is { Instructions.Count: 0 });
        });
    }
}
