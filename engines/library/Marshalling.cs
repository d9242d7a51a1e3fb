namespace Egregore.Interop;

/// <summary>Converts between managed types and C structs. The export generates the game's part.</summary>
internal static partial class Marshalling
{
    public static byte Write(bool value) => value ? (byte)1 : (byte)0;

    public static CPeer Write(PeerId id) => new CPeer { High = id.High, Low = id.Low };

    public static CPosition Write(Position at) =>
        new CPosition
        {
            X = at.X,
            Y = at.Y,
            Z = at.Z,
        };

    public static PeerId Read(CPeer id) => new PeerId(id.High, id.Low);

    public static Position Read(CPosition at) => Position.At(at.X, at.Y, at.Z);
}
