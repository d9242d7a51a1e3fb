namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Builds a journey of tests/engines/unity with an exported package and the stand-in for Unity, in the ways in which
/// Unity builds a player.
/// </summary>
/// <param name="games">Runs the builds.</param>
/// <param name="package">The export.</param>
/// <param name="game">The game's name, which is also a symbol for the compiler.</param>
/// <param name="journey">The start of its file's name.</param>
internal sealed class UnityPlayer(ExportedGames games, string package, string game, string journey)
{
    private const string MonoLibraries = "/usr/lib/mono/4.5";

    /// <summary>Without a JIT, Mono cannot make more of these than it was compiled with.</summary>
    private const string Trampolines =
        "ntrampolines=40000,nrgctx-trampolines=40000,nimt-trampolines=4000,ngsharedvt-trampolines=4000";

    private static readonly string Sources = ExportedGames.Source("tests/engines/unity");

    /// <summary>What the package needs of Mono's own, and what those need.</summary>
    private static readonly string[] OfMono =
    [
        .. "mscorlib System System.Core System.Net.Http System.Numerics".Split(),
        .. "System.Configuration System.Xml System.Security Mono.Security Facades/netstandard".Split(),
    ];

    /// <summary>Compiles it for Unity's version of C# and its API level, and returns the program's path.</summary>
    /// <param name="scripts">Further files, with wildcards and separated by semicolons.</param>
    public async Task<string> BuildAsync(string scripts = "")
    {
        var folder = await WriteProjectAsync(
            "mono",
            "Microsoft.NET.Sdk",
            $"{Sources}/Mono/*.cs;{package}/Editor/*.cs;{scripts}",
            "<TargetFramework>netstandard2.1</TargetFramework><LangVersion>9</LangVersion>"
        );
        await games.RunAsync("dotnet", "build", folder, "-o", $"{folder}/bin");
        return $"{folder}/bin/Player.dll";
    }

    /// <summary>
    /// Stands in for IL2CPP: removes all that neither the scripts nor link.xml keep, and compiles the rest ahead of
    /// time. Returns the program's path. Mono must find its own libraries beside it.
    /// </summary>
    public async Task<string> BuildAheadOfTimeAsync()
    {
        var built = Path.GetDirectoryName(await BuildAsync())!;
        var folder = games.PathOf($"{game} ahead of time");
        var linker = Directory
            .GetFiles(
                Path.Combine(Maker.SdkPackages, "microsoft.net.illink.tasks"),
                "illink.dll",
                SearchOption.AllDirectories
            )
            .Where(path =>
                path.Contains($"/{Environment.Version.Major}.", StringComparison.Ordinal)
                && path.Contains("/tools/net/", StringComparison.Ordinal)
            )
            .Max()!;
        var trimmed = Directory
            .GetFiles(built, "*.dll")
            .SelectMany(path => (string[])["--action", "link", Path.GetFileNameWithoutExtension(path)]);
        await games.RunAsync(
            "dotnet",
            [
                linker,
                .. "--action skip --trim-mode skip --notrimwarn --nowarn IL2033 -a Player all".Split(),
                .. trimmed,
                .. (string[])["-x", $"{package}/link.xml", "-out", folder],
                .. (string[])["-d", built, "-d", MonoLibraries, "-d", $"{MonoLibraries}/Facades"],
            ]
        );
        foreach (var name in OfMono)
            File.Copy($"{MonoLibraries}/{name}.dll", $"{folder}/{Path.GetFileName(name)}.dll");
        foreach (var assembly in Directory.GetFiles(folder, "*.dll"))
        {
            using var compiler = games.Start(
                "env",
                [$"MONO_PATH={folder}", "mono", "-O=-float32,gsharedvt", $"--aot=full,{Trampolines}", assembly]
            );
            await compiler.EndsAsync();
        }

        return $"{folder}/Player.dll";
    }

    /// <summary>
    /// Lets Emscripten link the package's plugins into .NET's runtime, and returns the page's folder.
    /// </summary>
    public async Task<string> BuildWebGLAsync()
    {
        // .NET's runtime cannot open the library by the name that Unity gives it.
        var start = $"{package}/Runtime/WebGLStart.cs";
        var imports = await File.ReadAllTextAsync(start);
        await File.WriteAllTextAsync(start, imports.Replace("__Internal", "Plugins", StringComparison.Ordinal));
        var plugins = $"{package}/Plugins/WebGL/Egregore";
        var folder = await WriteProjectAsync(
            "webgl",
            "Microsoft.NET.Sdk.WebAssembly",
            $"{Sources}/WebGL/*.cs",
            $"""
            <TargetFramework>net11.0</TargetFramework>
            <AllowUnsafeBlocks>true</AllowUnsafeBlocks>
            <DefineConstants>$(DefineConstants);UNITY_WEBGL</DefineConstants>
            <WasmBuildNative>true</WasmBuildNative>
            <WasmFingerprintAssets>false</WasmFingerprintAssets>
            <_WasmFrameworkCopyToOutputDirectory>PreserveNewest</_WasmFrameworkCopyToOutputDirectory>
            <DisableBuildCompression>true</DisableBuildCompression>
            <EmccExtraLDFlags>--js-library "{plugins}.jslib" --pre-js "{plugins}.jspre"</EmccExtraLDFlags>
            <NoWarn>CA1416;IL2026;IL2070;IL2075;SYSLIB0050</NoWarn>
            """
        );
        await games.RunAsync(ExportedGames.Source("build/wasm-sdk"), "build", folder, "-c", "Release");
        var page = $"{folder}/bin/Release/net11.0/wwwroot";
        File.Copy($"{Sources}/WebGL/index.html", $"{page}/index.html");
        return page;
    }

    private async Task<string> WriteProjectAsync(string kind, string sdk, string scripts, string settings)
    {
        var folder = Directory.CreateDirectory(games.PathOf($"{game}-{journey}-{kind}")).FullName;
        await File.WriteAllTextAsync(
            $"{folder}/Player.csproj",
            $"""
            <Project Sdk="{sdk}">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <UseAppHost>false</UseAppHost>
                <DefineConstants>{game}</DefineConstants>
                {settings}
              </PropertyGroup>
              <ItemGroup>
                <Compile Include="{Sources}/Engine/*.cs;{Sources}/{journey}Journey.cs" />
                <Compile Include="{package}/Runtime/*.cs;{scripts}" />
                <NativeFileReference Include="{Sources}/WebGL/*.c" />
                <Reference Include="{package}/Plugins/*.dll" />
              </ItemGroup>
            </Project>
            """
        );
        return folder;
    }
}
