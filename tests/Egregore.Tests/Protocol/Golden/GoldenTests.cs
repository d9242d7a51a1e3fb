using System.Globalization;
using System.Reflection;
using Egregore.Photos.Server;
using Egregore.Wire.Tests.Everything;
using Egregore.Wire.Tests.Everything.Inner;

namespace Egregore.Protocol.Tests.Golden;

/// <summary>
/// Bytes and ids that may never change: another version of the program is at the other end of the link.
/// </summary>
public sealed class GoldenTests
{
    private static readonly PeerId Alice = new(0x0123456789abcdef, 0xfedcba9876543210);

    [Fact]
    public void A_motion()
    {
        var buffer = new byte[64];
        var length = EnvelopeCodec.Write(
            buffer,
            Kind.Motion,
            0x01020304,
            Enumerable.Range(1, 24).Select(i => (byte)i).ToArray()
        );
        Assert.Equal(
            "04030201" // sequence
                + "1A00" // kind 26, ttl
                + "0000" // no optional fields
                + "0102030405060708090A0B0C0D0E0F101112131415161718",
            Convert.ToHexString(buffer.AsSpan(0, length))
        );
    }

    [Fact]
    public void An_envelope_with_everything()
    {
        var buffer = new byte[EnvelopeCodec.SizeMax(1)];
        var length = EnvelopeCodec.Write(
            buffer,
            Kind.Gossip,
            7,
            [0xAA],
            3,
            Alice,
            new PeerId(1, 2),
            0x1122334455667788,
            new byte[64]
        );
        Assert.Equal(
            "0700000018030F00" // sequence, kind, ttl, all four optional fields
                + "EFCDAB89674523011032547698BADCFE" // sender
                + "01000000000000000200000000000000" // target
                + "8877665544332211" // time
                + new string('0', 128) // signature
                + "AA",
            Convert.ToHexString(buffer.AsSpan(0, length))
        );
    }

    [Fact]
    public void A_batch()
    {
        var buffer = new byte[20];
        var writer = new BatchWriter(buffer);
        Assert.True(writer.TryAdd([1, 2, 3]));
        Assert.True(writer.TryAdd([4]));
        Assert.False(writer.TryAdd([1, 2, 3, 4, 5]));
        Assert.False(writer.TryAdd([]));
        Assert.Equal("03000000" + "010203" + "01000000" + "04", Convert.ToHexString(writer.Written));
        Assert.Equal(2, writer.Count);
    }

    [Fact]
    public void A_table_with_children()
    {
        var shelf = new Shelf
        {
            Id = 9,
            Cartons = [new Carton { Name = "player", Parcels = [new Parcel { Bytes = new byte[] { 1, 2 } }] }],
        };
        Assert.Equal(
            "0C000000"
                + "0800"
                + "1000"
                + "0400"
                + "0C00"
                + "08000000"
                + "0900000000000000"
                + "04000000" // Shelf
                + "01000000"
                + "0C000000" // cartons: one, 12 bytes later
                + "0800"
                + "0C00"
                + "0400"
                + "0800"
                + "08000000"
                + "08000000"
                + "10000000" // Carton
                + "06000000"
                + "706C617965720000" // "player"
                + "01000000"
                + "0C000000"
                + "0000"
                + "0600"
                + "0800"
                + "0400"
                + "06000000"
                + "04000000"
                + "02000000"
                + "0102", // Parcel
            Convert.ToHexString(shelf.ToArray())
        );
    }

    [Fact]
    public void Schema_hashes_do_not_depend_on_machine_or_build()
    {
        Assert.Equal(0x82ca368a511f2747UL, Leaf.Schema.Hash);
        Assert.NotEqual(Leaf.Schema.Hash, Dog.Schema.Hash);
        Assert.Equal(new FieldSchema(1, "weight", "uint", "7", false, false), Leaf.Schema.Fields[1]);
        Assert.Equal(new FieldSchema(15, "old", "int", "", false, true), Scalars.Schema.Fields[15]);
    }

    /// <summary>
    /// wire-ids.txt lists every enum value and field of the schema. Lines may be added, but never changed or removed,
    /// except when a new protocol version drops a message: its kind becomes reserved, and its tables go.
    /// </summary>
    [Fact]
    public void Ids_are_only_ever_appended()
    {
        var golden = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Golden", "wire-ids.txt"));
        string[] now = [.. Enums().Concat(Structs()).Concat(Tables())];
        Assert.Empty(golden.Except(now));
        Assert.True(
            now.Except(golden).ToArray() is { Length: 0 },
            "New ids, add them to Golden/wire-ids.txt:\n" + string.Join('\n', now.Except(golden))
        );
    }

    private static IEnumerable<string> Enums() =>
        from type in typeof(Hello).Assembly.GetTypes().Concat([typeof(PhotoEnd), typeof(SceneryKind)])
        where type.IsEnum && type != typeof(VerifyError)
        orderby type.Name
        from value in type.GetEnumValues().Cast<object>()
        select $"enum {type.Name} {Convert.ToInt64(value, CultureInfo.InvariantCulture)} {value}";

    private static IEnumerable<string> Structs() =>
        from type in typeof(Hello).Assembly.GetTypes()
        where type.IsExplicitLayout && type.Namespace is "Egregore" or "Egregore.Protocol"
        orderby type.Name
        from field in type.GetFields(BindingFlags.NonPublic | BindingFlags.Instance)
        select $"struct {type.Name} "
            + $"{field.GetCustomAttribute<System.Runtime.InteropServices.FieldOffsetAttribute>()!.Value} "
            + $"{field.Name} {field.FieldType.Name}";

    private static IEnumerable<string> Tables() =>
        from type in Hostile
            .Corpus.TypesOf(typeof(Hello))
            .Concat([
                typeof(PhotoRequest),
                typeof(PhotoTile),
                typeof(PhotoState),
                typeof(SceneryRequest),
                typeof(SceneryPart),
            ])
        let schema = (TableSchema)type.GetProperty("Schema")!.GetValue(null)!
        from field in schema.Fields
        let required = field.Required ? "required" : ""
        select $"table {type.Name} {field.Id} {field.Name} {field.Type} {field.Default}{required}".TrimEnd();
}
