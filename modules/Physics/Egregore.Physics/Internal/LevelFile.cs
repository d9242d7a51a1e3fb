using System.ComponentModel;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.Physics.Internal;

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
