using System.Runtime.CompilerServices;
using Egregore.Server.Pages;

namespace Egregore.Cli.Export;

/// <summary>How a C compiler lays out a type on 64-bit systems, in bytes.</summary>
internal sealed record CLayout(int Size, int Alignment, int[] Offsets)
{
    public static readonly CLayout Pointer = OfScalar(8);

    public static CLayout OfScalar(int size) => new(size, size, []);

    public static CLayout Of(ApiType type) =>
        type switch
        {
            ScalarType or EnumType => OfScalar(RuntimeHelpers.SizeOf(type.Clr.TypeHandle)),
            OptionalType => Pointer,
            StructType record => OfStruct(record.Fields.Select(field => Of(field.Type))),
            PositionType => OfStruct(Enumerable.Repeat(OfScalar(sizeof(double)), 3)),
            // A string, a list or a player's id.
            _ => OfStruct([Pointer, Pointer]),
        };

    /// <summary>The header gives a struct without fields one unused byte.</summary>
    public static CLayout OfStruct(IEnumerable<CLayout> fields)
    {
        List<int> offsets = [];
        var end = 0;
        var alignment = 1;
        foreach (var field in fields)
        {
            offsets.Add(RoundUp(end, field.Alignment));
            end = offsets[^1] + field.Size;
            alignment = Math.Max(alignment, field.Alignment);
        }

        return new(Math.Max(1, RoundUp(end, alignment)), alignment, [.. offsets]);
    }

    private static int RoundUp(int offset, int alignment) => (offset + alignment - 1) / alignment * alignment;
}
