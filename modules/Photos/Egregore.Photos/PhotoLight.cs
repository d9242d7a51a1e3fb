using System.Numerics;

namespace Egregore.Photos;

/// <summary>
/// The sun and the sky, in linear light: 1 makes a white wall as bright as a screen can show.
/// </summary>
/// <param name="Sun">Unit vector to the sun.</param>
/// <param name="SunLight">Light of the sun.</param>
/// <param name="Zenith">Light of the sky overhead.</param>
/// <param name="Horizon">Light of the sky at the horizon, and of the haze far away.</param>
/// <param name="SunSize">The tangent of the sun's angular radius, 0 to 0.5.</param>
public readonly record struct PhotoLight(Vector3 Sun, Vector3 SunLight, Vector3 Zenith, Vector3 Horizon, float SunSize);
