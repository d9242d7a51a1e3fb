namespace Egregore.Content;

/// <summary>
/// Collects what a validator finds. The studio shows each problem at its field while the player edits.
/// </summary>
[Modules.DeterministicContext("A validator")]
public sealed class ContentCheck
{
    private const int ProblemsMax = 16;

    internal ContentCheck(ContentOptions options) => Options = options;

    internal ContentOptions Options { get; }

    /// <summary>The level of an asset of a standard kind, 1 to 20.</summary>
    internal int Level { get; set; }

    internal List<Sharing.Problem> Problems { get; } = [];

    internal List<Sharing.Budget> Budgets { get; } = [];

    /// <summary>Null if the asset is valid.</summary>
    internal string? FirstMessage => Problems.FirstOrDefault()?.Message;

    /// <summary>Rejects the asset unless a condition holds, and returns the condition.</summary>
    /// <param name="condition">What must be true.</param>
    /// <param name="message">A sentence that says what to change.</param>
    /// <param name="field">
    /// The field to point to, such as <c>nameof(Weapon.Damage)</c> or <c>"Waves.2.Count"</c>.
    /// </param>
    public bool Require(bool condition, string message, string field = "") => Report(condition ? null : message, field);

    /// <summary>The same for a tile of a grid.</summary>
    /// <param name="condition">What must be true.</param>
    /// <param name="message">A sentence that says what to change.</param>
    /// <param name="field">The grid.</param>
    /// <param name="x">The tile's column, from 0.</param>
    /// <param name="y">The tile's row, from 0.</param>
    public bool Require(bool condition, string message, string field, int x, int y) =>
        condition || Report(message, $"{field}.{x}.{y}");

    /// <summary>Rejects the asset if it spends more than a budget. The studio draws a meter.</summary>
    /// <param name="label">What is spent, such as <c>Power</c>.</param>
    /// <param name="used">What the asset spends.</param>
    /// <param name="max">What it may spend.</param>
    public void Budget(string label, int used, int max)
    {
        Budgets.Add(
            new()
            {
                Label = label,
                Used = used,
                Max = max,
            }
        );
        Require(used <= max, $"{label} is {used}; it must be at most {max}.");
    }

    /// <summary>Adds a problem unless it is null, and returns whether it is.</summary>
    internal bool Report(string? problem, string field = "")
    {
        if (problem is not null && Problems.Count < ProblemsMax)
        {
            var path = string.Join('.', field.Split('.').Select(FieldPaths.CamelCase));
            Problems.Add(new() { Message = problem, Path = path });
        }
        return problem is null;
    }
}
