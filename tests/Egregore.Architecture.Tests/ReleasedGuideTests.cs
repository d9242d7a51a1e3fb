using System.IO.Compression;
using Egregore.Released;

namespace Egregore.Architecture.Tests;

/// <summary>The programs in a release's pages keep working, with only the edits that the changelog gives.</summary>
public sealed class ReleasedGuideTests
{
    private const string Release = "0.1.0";

    private static readonly string Archive = Path.Combine(Repository.Root, "tests", "released", Release, "pages.zip");

    /// <summary>The guides whose blocks of statements are tests.</summary>
    private static readonly string[] Tested =
    [
        "3d",
        "accounts",
        "action-games",
        "controlled-rows",
        "dialogs",
        "hidden-information",
        "netcode",
        "payments",
        "physics",
        "rooms",
        "server-side",
        "shared-tables",
        "structure",
        "tasks",
    ];

    public static TheoryData<string> Pages()
    {
        using var archive = ZipFile.OpenRead(Archive);
        return [.. archive.Entries.Where(entry => entry.Length > 0).Select(entry => entry.FullName)];
    }

    [Theory]
    [Trait("Suite", "Full")]
    [MemberData(nameof(Pages))]
    public async Task The_code_of_a_released_page_compiles_and_its_tests_pass(string page)
    {
        using var archive = ZipFile.OpenRead(Archive);
        using var file = new StreamReader(archive.GetEntry(page)!.Open());
        var text = ChangelogEdits.Since(Release, Repository.Root).Apply(await file.ReadToEndAsync());

        await DocumentedCodeTests.AssertCompilesAsync(page, text);
        if (Tested.Any(guide => page == $"docs/guides/{guide}.md"))
            await DocumentedCodeTests.RunTestsAsync(page, text);
    }

    [Fact]
    public void Only_the_edits_of_later_releases_are_made_and_the_oldest_first()
    {
        const string Changelog = """
            # Changelog
            ## Unreleased
            ```diff
            - b.Second($1);
            + b.Third($1);
            ```
            ## 0.2.0
            - Write this instead:
              ```diff
              - var b = a;
              - b.First($1);
              + b.Second($1);
              ```
            ## 0.1.0
            ```diff
            - Kept
            + Lost
            ```
            """;

        var edited = new ChangelogEdits(Changelog, "0.1.0").Apply("Kept {\n    var b = a;\n    b.First($1);\n}");

        Assert.Equal("Kept {\n    b.Third($1);\n}", edited);
    }
}
