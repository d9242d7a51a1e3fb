using System.ComponentModel;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.Physics;

/// <summary>A marker or a body in a level's glTF file. Immutable.</summary>
/// <param name="id">Its node.</param>
/// <param name="body">Its pose and shape.</param>
/// <param name="texts">Its name, and then the keys and values of its custom properties in turn.</param>
public sealed class LevelObject(int id, RigidBody body, IReadOnlyList<string> texts)
{
    /// <summary>The index of its node, by which a page finds its model. It can change with each export.</summary>
    public int Id => id;

    /// <summary>Its name without the suffix: <c>Coin.001</c> for <c>Coin-marker.001</c>.</summary>
    public string Name => texts[0];

    /// <summary>Its origin; for a body and an area, the centre.</summary>
    public Position At => body.At;

    /// <summary>For one of <see cref="Level.Bodies"/>, the body for a row. A marker has only a pose.</summary>
    public RigidBody Body => body;

    /// <summary>A custom property as text; null if there is none. A Boolean is <c>true</c> or <c>false</c>.</summary>
    public string? Text(string property) => texts.Skip(1).Chunk(2).FirstOrDefault(pair => pair[0] == property)?[1];

    /// <summary>A custom property as a number; null if there is none, or if it is not a number.</summary>
    public double? Number(string property) =>
        double.TryParse(Text(property), NumberStyles.Float, CultureInfo.InvariantCulture, out var value) ? value : null;
}

/// <summary>
/// Reads the levels that a game's build has embedded, for the generated class <c>Levels</c>. The compiler ships with
/// this assembly, so the format has no version, and structs are raw.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LevelFile
{
    /// <summary>Loads a level from the assembly of a type.</summary>
    public static Level Load(Type owner, string name) => Read(owner.Assembly.GetManifestResourceStream, name);

    /// <summary>Reads a trusted level and its navmesh, if it has one, from resources that it opens by name.</summary>
    public static Level Read(Func<string, Stream?> open, string name)
    {
        using var reader = new BinaryReader(open($"levels/{name}")!);
        var (solids, meshes, areas) = (new List<RigidBody>(), new List<CollisionMesh>(), new List<Area>());
        var (bodies, markers, spawns) = (new List<LevelObject>(), new List<LevelObject>(), new List<Position>());
        while (reader.BaseStream.Position < reader.BaseStream.Length && reader.ReadString() is var kind)
        {
            if (kind == "mesh")
            {
                var (mesh, points) = (reader.ReadString(), reader.Structs<Vector3>(reader.Read7BitEncodedInt()));
                var faces = reader.Many(reader.Read7BitEncodedInt);
                meshes.Add(
                    faces is [] ? CollisionMesh.Hull(mesh, points) : CollisionMesh.Triangles(mesh, points, faces)
                );
                continue;
            }

            var body = reader.Structs<RigidBody>(1)[0];
            if (kind == "solid")
                solids.Add(body);
            else
                (kind == "body" ? bodies : markers).Add(new(reader.ReadInt32(), body, reader.Many(reader.ReadString)));
            if (kind == "spawn")
                spawns.Add(body.At);
            if (kind == "area")
                areas.Add(new(markers[^1].Name, body.Bounds.Min, body.Bounds.Max));
        }

        return new(solids, meshes)
        {
            Spawns = spawns,
            Areas = areas,
            Markers = markers,
            Bodies = bodies,
            Walkable = new(open($"server/levels/{name}")),
        };
    }

    private static T[] Structs<T>(this BinaryReader reader, int count)
        where T : unmanaged =>
        MemoryMarshal.Cast<byte, T>(reader.ReadBytes(count * Unsafe.SizeOf<T>()).AsSpan()).ToArray();

    internal static T[] Many<T>(this BinaryReader reader, Func<T> read) =>
        Array.ConvertAll(new byte[reader.Read7BitEncodedInt()], _ => read());
}
