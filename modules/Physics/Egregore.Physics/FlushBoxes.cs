using System.Numerics;
using Egregore.Physics.Internal;

namespace Egregore.Physics;

/// <summary>Joins upright boxes that share a whole face, because a sliding body would trip on the seam.</summary>
internal static class FlushBoxes
{
    // Positions and sizes are rounded to this, so faces that were flush in an editor can be so far apart.
    private const double Tolerance = 1.5 / Position.RawPerUnit;

    /// <summary>Joins boxes into rows, rows into floors, and floors into blocks, of at most some length.</summary>
    public static void Join(List<Solid> solids, double sideMax)
    {
        foreach (var axis in (Vec[])[Vec.Axis(0), Vec.Axis(2), Vec.Axis(1)])
        {
            List<Solid> open = [];
            foreach (var box in solids.FindAll(FillsBounds).OrderBy(box => box.Bounds.Min.Dot(axis)))
            {
                open.RemoveAll(row => (box.Bounds.Min - row.Bounds.Max).Dot(axis) > Tolerance);
                var row = open.Find(row => Continues(row, box, axis));
                if (row is null || (box.Bounds.Max - row.Bounds.Min).Dot(axis) > sideMax)
                {
                    open.Add(box);
                    continue;
                }

                solids.Remove(box);
                row.Bounds = row.Bounds.With(box.Bounds);
                row.Shape.Rotation = Quaternion.Identity;
                row.Shape.At = ((row.Bounds.Min + row.Bounds.Max) * 0.5).ToFloats();
                row.Shape.Half = ((row.Bounds.Max - row.Bounds.Min) * 0.5).ToFloats();
            }
        }
    }

    private static bool FillsBounds(Solid solid)
    {
        var (size, half) = (solid.Bounds.Max - solid.Bounds.Min, solid.Shape.Half);
        var isBox = solid.Mesh is null && (solid.Shape.Kind & (KernelBodyKinds.Ball | KernelBodyKinds.Capsule)) == 0;
        return isBox && size.X + size.Y + size.Z < (2 * (half.X + half.Y + half.Z)) + Tolerance;
    }

    private static bool Continues(Solid row, Solid box, Vec axis)
    {
        var offset = (row.Bounds.Min - box.Bounds.Min).Abs() + (row.Bounds.Max - box.Bounds.Max).Abs();
        return (offset - (axis * offset.Dot(axis))).Length < Tolerance
            && (row.Shape.Friction, row.Shape.Bounce, row.Shape.Groups)
                == (box.Shape.Friction, box.Shape.Bounce, box.Shape.Groups);
    }
}
