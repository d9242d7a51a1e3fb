using System.Text;

namespace Egregore.Architecture.Tests;

/// <summary>
/// Draws the projects of <c>src</c>, each above those that it references, with all modules as one box. A reference that
/// follows from two others has no arrow.
/// </summary>
internal sealed class ProjectDiagram
{
    private const int Width = 680;
    private const int BoxWidth = 112;
    private const int BoxHeight = 30;
    private const int RowHeight = 58;
    private const int Margin = 16;

    /// <summary>Each box's column, chosen so that no arrow passes through a box. A new project needs one.</summary>
    private static readonly Dictionary<string, double> Columns = new()
    {
        ["Generator"] = 2,
        ["Weaver"] = 3,
        ["Protocol"] = 2,
        ["World"] = 2,
        ["Game"] = 2,
        ["Language"] = 4,
        ["WebRtc"] = 2.15,
        ["Tiled"] = 4,
        ["Effects"] = 3.08,
        ["Client.Core"] = 1.2,
        ["Server.Core"] = 3.3,
        ["Browser"] = 0,
        ["Client"] = 0.9,
        ["Testing"] = 2.1,
        ["Server"] = 3.05,
        ["Blazor"] = 0,
        ["Cli"] = 0.9,
        [EngineProjects.ModulesFolder] = 1.85,
        ["GlobalTool"] = 1.4,
    };

    private readonly Dictionary<string, string[]> _references = EngineProjects
        .Paths.Keys.GroupBy(BoxOf)
        .ToDictionary(
            box => box.Key,
            box => box.SelectMany(EngineProjects.References).Select(BoxOf).Except([box.Key]).ToArray()
        );

    private int Top => _references.Keys.Max(LevelOf);

    public string Draw()
    {
        Assert.All(_references.Keys, box => Assert.True(Columns.ContainsKey(box), $"Give {box} a column."));
        var height = (Top * RowHeight) + BoxHeight + (2 * Margin);
        var svg = new StringBuilder(
            $$"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{{Width}}" height="{{height}}"
              viewBox="0 0 {{Width}} {{height}}">
              <title>The projects and their references</title>
              <style>
                text { font: 14px system-ui, sans-serif; fill: #1f2933; text-anchor: middle }
                .box { fill: #f5f7fa; stroke: #7b8794; stroke-width: 1.5 }
                line { stroke: #7b8794; stroke-width: 1.5; marker-end: url(#tip) }
              </style>
              <marker id="tip" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="5" markerHeight="5" orient="auto">
                <path d="M0 0 8 4 0 8z" fill="#7b8794"/>
              </marker>
              <rect width="{{Width}}" height="{{height}}" rx="8" fill="#fff"/>

            """
        );
        foreach (var (box, references) in _references)
        {
            foreach (var used in references.Except(references.SelectMany(Below)))
            {
                svg.Append(
                    $"  <line x1=\"{X(box)}\" y1=\"{Y(box) + BoxHeight}\" x2=\"{X(used)}\" y2=\"{Y(used)}\"/>\n"
                );
            }
        }

        foreach (var box in _references.Keys)
        {
            svg.Append($"  <rect x=\"{X(box) - (BoxWidth / 2)}\" y=\"{Y(box)}\" width=\"{BoxWidth}\" ");
            svg.Append($"height=\"{BoxHeight}\" rx=\"6\" class=\"box\"/>\n");
            svg.Append($"  <text x=\"{X(box)}\" y=\"{Y(box) + 20}\">{box}</text>\n");
        }

        return svg.Append("</svg>\n").ToString();
    }

    private static string BoxOf(string project) =>
        EngineProjects.IsModule(project) ? EngineProjects.ModulesFolder : project["Egregore.".Length..];

    private static int X(string box) =>
        Margin + (BoxWidth / 2) + (int)(Columns[box] * (Width - BoxWidth - (2 * Margin)) / 4);

    private int Y(string box) => Margin + ((Top - LevelOf(box)) * RowHeight);

    private IEnumerable<string> Below(string box) =>
        _references[box].SelectMany(used => Below(used).Append(used)).Distinct();

    /// <summary>A library without references lies right below the lowest project that uses it.</summary>
    private int LevelOf(string box) =>
        _references[box].Length > 0
            ? DepthOf(box)
            : _references
                .Where(user => user.Value.Contains(box))
                .Select(user => DepthOf(user.Key) - 1)
                .DefaultIfEmpty()
                .Min();

    private int DepthOf(string box) => _references[box].Select(used => DepthOf(used) + 1).DefaultIfEmpty().Max();
}
