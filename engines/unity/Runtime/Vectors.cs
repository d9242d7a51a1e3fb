using Egregore.Client;
using UnityEngine;
using Numerics = System.Numerics;

namespace Egregore.Unity
{
    /// <summary>Converts between a game's coordinates and Unity's.</summary>
    /// <remarks>
    /// In two dimensions, a game's y points down, and Unity's up. In three, a game is right-handed like glTF, and Unity
    /// left-handed, so x changes its sign, as it does when Unity imports the game's levels.
    /// </remarks>
    public static class Vectors
    {
        public static Vector2 ToUnity(this Numerics.Vector2 vector) => new Vector2(vector.X, -vector.Y);

        public static Vector3 ToUnity(this Numerics.Vector3 vector) => new Vector3(-vector.X, vector.Y, vector.Z);

        public static Quaternion ToUnity(this Numerics.Quaternion turn) =>
            new Quaternion(turn.X, -turn.Y, -turn.Z, turn.W);

        public static Vector3 ToUnity2D(this Position at) => at.XY.ToUnity();

        public static Vector3 ToUnity3D(this Position at) => ((Numerics.Vector3)at).ToUnity();

        public static Vector3 ToUnity2D(this GamePlayer player) => new Vector3((float)player.X, -(float)player.Y, 0);

        public static Vector3 ToUnity3D(this GamePlayer player) =>
            new Vector3(-(float)player.X, (float)player.Y, (float)player.Z);

        public static Numerics.Vector2 ToGame(this Vector2 vector) => new Numerics.Vector2(vector.x, -vector.y);

        public static Numerics.Vector3 ToGame(this Vector3 vector) =>
            new Numerics.Vector3(-vector.x, vector.y, vector.z);

        public static Numerics.Quaternion ToGame(this Quaternion turn) =>
            new Numerics.Quaternion(turn.x, -turn.y, -turn.z, turn.w);
    }
}
