namespace Egregore.Voxels;

public static partial class VoxelMovement
{
    // A body is the box [x - w, x + w) [y, y + h) [z - w, z + w). A move along an axis looks at each layer of voxels
    // that its leading face enters, in order, so that it cannot tunnel at any speed. Voxels that it overlaps already
    // do not stop it, so it can leave one that was placed onto it.
    private ref partial struct Body<TVoxels>
    {
        private const int Shift = MoveState.BlockShift;

        public bool Grounded() =>
            _vy <= 0 && (((_y & (MoveState.BlockUnits - 1)) == 0 && Layer(1, (_y - 1) >> Shift)) || Free(1, -1) == 0);

        public bool Swimming() =>
            At(_x >> Shift, (_y + (_limits.Height / 2)) >> Shift, _z >> Shift) == VoxelClass.Liquid;

        private bool FeetInLiquid() => At(_x >> Shift, _y >> Shift, _z >> Shift) == VoxelClass.Liquid;

        /// <summary>Moves along x (0) or z (2), and returns whether something has stopped it.</summary>
        private bool MoveAlong(int axis, ref int centre, int by)
        {
            var free = Free(axis, by);
            var to = Math.Clamp(centre + free, -_limits.BorderUnits, _limits.BorderUnits);
            var layer = Sweep(axis, Low(centre), High(centre), Low(to), High(to), out var blocked);
            centre =
                !blocked ? to
                : by > 0 ? (layer << Shift) - _limits.HalfWidth
                : ((layer + 1) << Shift) + _limits.HalfWidth;
            return blocked || free != by;
        }

        private bool MoveY(int by)
        {
            var free = Free(1, by);
            var to = Math.Clamp(_y + free, -_limits.HeightUnitsMax, _limits.HeightUnitsMax);
            var layer = Sweep(1, _y, Top(), to, to + _limits.Height - 1, out var blocked);
            _y =
                !blocked ? to
                : by > 0 ? (layer << Shift) - _limits.Height
                : (layer + 1) << Shift;
            return blocked || free != by;
        }

        /// <summary>How far obstacles let it move along an axis.</summary>
        private readonly int Free(int axis, int by) => _step.Sweep(BoxAt(_x, _y, _z, _limits), axis, by);

        /// <summary>The first solid layer that the leading face enters on its way.</summary>
        private int Sweep(int axis, int low, int high, int lowTo, int highTo, out bool blocked)
        {
            blocked = true;
            for (var layer = (high >> Shift) + 1; layer <= highTo >> Shift; layer++)
            {
                if (Layer(axis, layer))
                    return layer;
            }
            for (var layer = (low >> Shift) - 1; layer >= lowTo >> Shift; layer--)
            {
                if (Layer(axis, layer))
                    return layer;
            }
            blocked = false;
            return 0;
        }

        /// <summary>Whether any voxel of a layer across an axis would stop the body.</summary>
        private bool Layer(int axis, int layer) =>
            axis switch
            {
                0 => AnySolid(layer, layer, _y >> Shift, Top() >> Shift, Low(_z) >> Shift, High(_z) >> Shift),
                1 => AnySolid(Low(_x) >> Shift, High(_x) >> Shift, layer, layer, Low(_z) >> Shift, High(_z) >> Shift),
                _ => AnySolid(Low(_x) >> Shift, High(_x) >> Shift, _y >> Shift, Top() >> Shift, layer, layer),
            };

        private bool AnySolid(int x0, int x1, int y0, int y1, int z0, int z1)
        {
            for (var x = x0; x <= x1; x++)
            {
                for (var z = z0; z <= z1; z++)
                {
                    for (var y = y0; y <= y1; y++)
                    {
                        if ((At(x, y, z) & VoxelClass.Solid) != 0)
                            return true;
                    }
                }
            }
            return false;
        }

        /// <summary>Unknown includes the Solid bit, so it also stops the body.</summary>
        private readonly VoxelClass At(int x, int y, int z) => _voxels.At(x, y, z);

        private readonly int Low(int middle) => middle - _limits.HalfWidth;

        private readonly int High(int middle) => middle + _limits.HalfWidth - 1;

        private readonly int Top() => _y + _limits.Height - 1;
    }
}
