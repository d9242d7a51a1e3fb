namespace Egregore.Tiled;

/// <summary>
/// Bounds the time and the memory for one map. Each tile of each layer costs 1, and so does each byte of a file, each
/// character of a property, and each test of a tile against a shape's edge. Spend before you allocate.
/// </summary>
internal sealed class Budget(int total)
{
    private double _spent;

    /// <exception cref="TiledException">The budget is used up.</exception>
    public void Spend(double cost, Element place)
    {
        if ((_spent += cost) > total)
        {
            throw place.Error(
                $"The map is too large: its files, layers and objects amount to more than {total:N0} tiles. "
                    + "Split it, or remove layers."
            );
        }
    }
}
