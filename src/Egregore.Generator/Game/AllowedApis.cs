using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>The members of .NET that rules may use, because they give the same result on every host.</summary>
internal static class AllowedApis
{
    /// <summary>Functions whose result IEEE 754 defines exactly, or that .NET builds from those.</summary>
    private const string Exact =
        "Abs BigMul BitDecrement BitIncrement Ceiling Clamp CopySign DivRem Floor IEEERemainder ILogB "
        + "Max MaxMagnitude MaxNumber Min MinMagnitude MinNumber Round ScaleB Sign Sqrt Truncate";

    private const string Value = ".ctor op_* Equals CompareTo ToString TryFormat Parse TryParse Deconstruct";

    /// <summary>Lerp, Reflect and Transform are among the <see cref="Substitutions"/>.</summary>
    private const string Vector =
        Value
        + " X Y Z W this[] Zero One Unit* Create CopyTo AsVector* Abs Add Clamp Cross Distance* Divide Dot Length* Max "
        + "Min Multiply Negate Normalize Round SquareRoot Subtract Sum Truncate";

    private const string Date =
        Value
        + " Add* Compare Date Day* DaysInMonth Hour IsLeapYear MaxValue Millisecond Minute MinValue Month Second "
        + "Subtract Ticks TimeOfDay UnixEpoch Year";

    /// <summary>
    /// Groups of types or namespaces below <c>System</c>, and their members. A trailing * marks a prefix.
    /// </summary>
    private static readonly (string Owners, string Members)[] Groups =
    [
        ("Boolean Byte SByte Int16 UInt16 Int32 UInt32 Int64 UInt64 Int128 UInt128 Decimal Char Enum", "*"),
        ("Array ArraySegment Index Range Span ReadOnlySpan Memory ReadOnlyMemory MemoryExtensions Buffer", "*"),
        ("Object ValueType Nullable Tuple ValueTuple Lazy TimeSpan DateOnly TimeOnly BitConverter Convert", "*"),
        ("IComparable IDisposable IEquatable IFormattable FormattableString ICloneable EventArgs", "*"),
        ("Math MathF", Exact),
        ("Single Double", $"{Exact} {Value} Is* Create*"),
        ("Numerics.Vector2 Numerics.Vector3 Numerics.Vector4", Vector),
        (
            "Numerics.Quaternion",
            ".ctor X Y Z W Identity IsIdentity Zero Add Conjugate Dot Equals Length* Negate Normalize Subtract "
                + "ToString op_Addition op_Equality op_Inequality op_Subtraction op_UnaryNegation"
        ),
        ("Numerics.Matrix3x2", ".ctor M1* M2* M3* Identity Translation CreateScale CreateTranslation"),
        ("Numerics.BigInteger", $"{Value} Abs Compare DivRem Greatest* Is* Max Min ModPow One Pow Sign To* Zero"),
        ("Numerics.BitOperations Buffers.Binary Buffers.Text Buffers.SearchValues Buffers.ArrayBufferWriter", "*"),
        ("Numerics.INumber Numerics.INumberBase", "Abs Clamp Create* Is* Max Min One Sign Zero"),
        (
            "String",
            $"{Value} AsSpan Compare* Concat Contains CopyTo Create Empty EndsWith EnumerateRunes Format GetEnumerator "
                + "IndexOf* Insert IsNullOr* Join LastIndexOf* Length Pad* Remove Replace* Split StartsWith Substring "
                + "ToCharArray ToLower* ToUpper* Trim* this[]"
        ),
        ("StringComparer", "Ordinal* Compare Equals"),
        ("Text.StringBuilder Text.Encoding Text.UTF8Encoding Text.Ascii Text.Rune Text.StringRuneEnumerator", "*"),
        ("Text.RegularExpressions Text.Json Text.Json.Nodes Text.Encodings.Web Net.WebUtility", "*"),
        ("Globalization.CultureInfo", "InvariantCulture"),
        ("Globalization.CharUnicodeInfo", "*"),
        ("DateTime", Date),
        ("DateTimeOffset", $"{Date} FromUnixTime* ToUnixTime* ToOffset Offset DateTime UtcDateTime UtcTicks"),
        ("Guid", $"{Value} Empty ToByteArray TryWriteBytes"),
        ("Uri", "EscapeDataString UnescapeDataString"),
        ("Random", ".ctor GetItems Next* Shuffle"),
        ("Collections.Generic Collections.ObjectModel Collections.BitArray", "*"),
        ("Collections.IEnumerable Collections.IEnumerator Collections.ICollection Collections.IList", "*"),
        (
            "Collections.Immutable.ImmutableArray Collections.Immutable.ImmutableList "
                + "Collections.Immutable.IImmutableList Collections.Immutable.ImmutableQueue "
                + "Collections.Immutable.ImmutableStack Collections.Immutable.ImmutableSortedDictionary "
                + "Collections.Immutable.ImmutableSortedSet",
            "*"
        ),
        ("Collections.Frozen Collections.Immutable.ImmutableDictionary Collections.Immutable.ImmutableHashSet", "*"),
        (
            "Linq.Enumerable Linq.ImmutableArrayExtensions",
            "Aggregate* All Any Append AsEnumerable Average Cast Chunk Concat Contains Count* DefaultIfEmpty Distinct* "
                + "ElementAt* Empty Except* First* Group* Index Intersect* Join Last* LeftJoin LongCount Max* Min* "
                + "OfType Order* Prepend Range Repeat Reverse RightJoin Select* Sequence* Single* Skip* Sum Take* "
                + "ThenBy* To* TryGetNonEnumeratedCount Union* Where Zip"
        ),
        ("Linq.IGrouping Linq.ILookup", "*"),
        ("IO.MemoryStream IO.BinaryReader IO.BinaryWriter IO.StringReader IO.StreamReader IO.TextReader", "*"),
        ("IO.Stream", "CopyTo Dispose Length Position Read ReadByte ReadExactly Seek Write WriteByte"),
        ("Security.Cryptography.SHA256 Security.Cryptography.SHA512 Security.Cryptography.HMACSHA256", "HashData"),
        ("Runtime.InteropServices.MemoryMarshal", "AsBytes Cast Read TryRead TryWrite Write"),
        ("Runtime.InteropServices.CollectionsMarshal Runtime.InteropServices.ImmutableCollectionsMarshal", "*"),
        ("Runtime.CompilerServices.DefaultInterpolatedStringHandler", "*"),
        ("Type Reflection.MemberInfo", "Assembly Name op_*"),
        ("Reflection.Assembly", "GetExecutingAssembly GetManifestResourceStream"),
        ("Diagnostics.Debug", "Append* Assert Fail WriteLine .ctor"),
        ("GC", "KeepAlive SuppressFinalize"),
        ("Threading.Interlocked Threading.Lock Threading.Volatile", "*"),
    ];

    private static readonly Dictionary<string, string[]> Members = Groups
        .SelectMany(group => group.Owners.Split(' ').Select(owner => (Owner: "System." + owner, group.Members)))
        .ToDictionary(one => one.Owner, one => one.Members.Split(' '));

    /// <summary>Whether rules may use a member of another assembly.</summary>
    public static bool Contains(ISymbol member)
    {
        var type = member.ContainingType;
        if (
            IsEngineOrModule(member.ContainingAssembly)
            || member is IFieldSymbol { IsConst: true }
            || type.TypeKind == TypeKind.Delegate
            || IsException(type)
            // The operators of generic mathematics, such as IAdditionOperators.
            || (type.TypeKind == TypeKind.Interface && member.Name.StartsWith("op_", StringComparison.Ordinal))
        )
        {
            return true;
        }
        return (
                Members.TryGetValue(OwnerOf(member), out var names)
                || Members.TryGetValue(type.ContainingNamespace.ToDisplayString(), out names)
            )
            && names.Any(name =>
                name[name.Length - 1] == '*'
                    ? string.CompareOrdinal(member.Name, 0, name, 0, name.Length - 1) == 0
                    : member.Name == name
            );
    }

    /// <summary>The outermost type around a member, without type arguments, such as <c>System.Span</c>.</summary>
    public static string OwnerOf(ISymbol member)
    {
        var type = member.ContainingType;
        while (type.ContainingType is { } outer)
        {
            type = outer;
        }
        return $"{type.ContainingNamespace.ToDisplayString()}.{type.Name}";
    }

    /// <summary>A module's own build checks its rules.</summary>
    private static bool IsEngineOrModule(IAssemblySymbol assembly) =>
        assembly.Name.StartsWith("Egregore.", StringComparison.Ordinal)
        || assembly.Modules.Any(module => module.ReferencedAssemblies.Any(other => other.Name == "Egregore.Game"));

    private static bool IsException(INamedTypeSymbol? type) =>
        type is not null && (type.ToDisplayString() == "System.Exception" || IsException(type.BaseType));
}
