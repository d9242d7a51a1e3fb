namespace Egregore
{
    /// <summary>A point in the game's units. The game rounds it to 1/256 unit. Z is 0 in a 2D game.</summary>
    public readonly struct Position
    {
        public readonly double X;
        public readonly double Y;
        public readonly double Z;

        private Position(double x, double y, double z) => (X, Y, Z) = (x, y, z);

        /// <summary>The position at these coordinates.</summary>
        public static Position At(double x, double y, double z = 0) => new Position(x, y, z);
    }
}
