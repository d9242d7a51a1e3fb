namespace Egregore.Generator.Schema;

/// <summary>A scalar type of FlatBuffers and what it is in C#.</summary>
internal sealed class Scalar(string name, string alias, string csharp, int size, bool signed, bool real)
{
    public static readonly Scalar[] All =
    [
        new("bool", "bool", "bool", 1, false, false),
        new("byte", "int8", "sbyte", 1, true, false),
        new("ubyte", "uint8", "byte", 1, false, false),
        new("short", "int16", "short", 2, true, false),
        new("ushort", "uint16", "ushort", 2, false, false),
        new("int", "int32", "int", 4, true, false),
        new("uint", "uint32", "uint", 4, false, false),
        new("float", "float32", "float", 4, true, true),
        new("long", "int64", "long", 8, true, false),
        new("ulong", "uint64", "ulong", 8, false, false),
        new("double", "float64", "double", 8, true, true),
    ];

    public string Name { get; } = name;

    public string CSharp { get; } = csharp;

    public int Size { get; } = size;

    public bool IsSigned { get; } = signed;

    public bool IsReal { get; } = real;

    public bool IsBool => Name == "bool";

    public static Scalar? Find(string name) => All.FirstOrDefault(s => s.Name == name || s.Matches(name));

    private bool Matches(string name) => alias == name;
}

internal abstract class Declaration
{
    public string Name { get; set; } = "";

    public string Namespace { get; set; } = "";

    public SchemaPosition Position { get; set; }

    public List<string> Documentation { get; set; } = [];

    public Dictionary<string, SchemaAttribute> Attributes { get; set; } = [];

    public string FullName => Namespace.Length == 0 ? Name : Namespace + "." + Name;

    /// <summary>
    /// The name in schema hashes and in stored layouts. Journals outlive the names of the engine's projects, so it has
    /// the namespace under which a type was first stored.
    /// </summary>
    public string StoredName =>
        Namespace switch
        {
            "Egregore.Protocol" => "Egregore.Wire." + Name,
            "Egregore.Server.Core.Sessions" => "Egregore.Authority.Sessions." + Name,
            "Egregore.Server.Core.Zones" => "Egregore.Authority.Zones." + Name,
            _ => FullName,
        };

    /// <summary>The schema's namespace, except for the one type of the protocol that games use.</summary>
    public string CSharpNamespace => FullName == "Egregore.Protocol.PeerId" ? "Egregore" : Namespace;

    /// <summary>Whether its schema declares the attribute <c>public</c>, and it lacks that attribute.</summary>
    public bool IsInternal { get; set; }

    /// <summary>Whether only the engine uses it, although games refer to its assembly.</summary>
    public bool IsHidden => CSharpNamespace == "Egregore.Protocol";

    /// <summary>The name of the type in C#, assigned when the schema is resolved.</summary>
    public string TypeName { get; set; } = "";

    public string FullTypeName => InNamespace(TypeName);

    /// <summary>
    /// The type's name in generated code if the game's code, rather than the schema, declares it; otherwise null.
    /// </summary>
    public string? Declared { get; set; }

    /// <summary>Null unless a game's code declares it, and uses it within a row.</summary>
    public DeclaredForm? Form { get; set; }

    /// <summary>The type as written in generated code.</summary>
    public string CSharp => Declared ?? Write(TypeName);

    /// <summary>All types that the declaration becomes, with their namespace.</summary>
    public virtual IEnumerable<string> FullTypeNames => [FullTypeName];

    public string InNamespace(string name) => Namespace.Length == 0 ? name : CSharpNamespace + "." + name;

    protected string Write(string type) => "global::" + Identifiers.EscapeDotted(InNamespace(type));
}

internal sealed class SchemaAttribute(string? value, SchemaPosition position)
{
    public string? Value { get; } = value;

    public SchemaPosition Position { get; } = position;
}

internal sealed class EnumDeclaration : Declaration
{
    public string UnderlyingName { get; set; } = "";

    public Scalar Underlying { get; set; } = Scalar.All[2];

    public List<EnumValue> Values { get; } = [];

    public bool IsFlags => Attributes.ContainsKey("bit_flags");

    /// <summary>Whether a game's code declares it with <c>[Flags]</c>.</summary>
    public bool HasFlagsAttribute { get; set; }
}

internal sealed class EnumValue
{
    public string Name { get; set; } = "";

    /// <summary>The name in C#, assigned when the schema is resolved.</summary>
    public string CSharpName { get; set; } = "";

    /// <summary>The name as written in generated code.</summary>
    public string CSharp => Identifiers.Escape(CSharpName);

    public string? Text { get; set; }

    public decimal Value { get; set; }

    /// <summary>Earlier names that a game's code declares, separated by commas.</summary>
    public string RenamedFrom { get; set; } = "";

    public SchemaPosition Position { get; set; }

    public List<string> Documentation { get; set; } = [];
}

/// <summary>A union: a hidden <c>ubyte</c> enum with one value for each member table, and the member itself.</summary>
internal sealed class UnionDeclaration : Declaration
{
    public List<UnionMember> Members { get; } = [];

    /// <summary>The name of the enum in C#, assigned when the schema is resolved.</summary>
    public string TagsName { get; set; } = "";

    /// <summary>The enum as written in generated code.</summary>
    public string CSharpTags => Write(TagsName);

    public override IEnumerable<string> FullTypeNames => [FullTypeName, InNamespace(TagsName)];
}

internal sealed class UnionMember
{
    public string Name { get; set; } = "";

    /// <summary>The name in C#, assigned when the schema is resolved.</summary>
    public string CSharpName { get; set; } = "";

    /// <summary>The name as written in generated code when used on its own.</summary>
    public string CSharp => Identifiers.Escape(CSharpName);

    public TypeReference Type { get; set; } = new();

    public int Tag { get; set; }

    public string? TagText { get; set; }

    public SchemaPosition Position { get; set; }

    public TableDeclaration Table => (TableDeclaration)Type.Declaration!;
}

internal sealed class StructDeclaration : Declaration
{
    public List<Field> Fields { get; } = [];

    public int Size { get; set; }

    public int Alignment { get; set; }

    public bool HasPadding { get; set; }

    public bool IsLaidOut { get; set; }
}

internal sealed class TableDeclaration : Declaration
{
    /// <summary>The fields, ordered by id.</summary>
    public List<Field> Fields { get; set; } = [];

    /// <summary>The fields that are not deprecated.</summary>
    public List<Field> LiveFields => [.. Fields.Where(declared => !declared.IsDeprecated)];

    /// <summary>How many vtable slots the schema names.</summary>
    public int Slots { get; set; }

    /// <summary>The name of the reader in C#.</summary>
    public string ViewName => TypeName + "View";

    /// <summary>The reader as written in generated code.</summary>
    public string CSharpView => Write(ViewName);

    public override IEnumerable<string> FullTypeNames => [FullTypeName, InNamespace(ViewName)];
}

internal enum TypeKind
{
    Scalar,
    Enum,
    Struct,
    Table,
    Union,
    Text,
    Vector,
}

internal sealed class TypeReference
{
    public string Name { get; set; } = "";

    public SchemaPosition Position { get; set; }

    public TypeKind Kind { get; set; }

    public Scalar? Scalar { get; set; }

    public Declaration? Declaration { get; set; }

    /// <summary>The element type of a vector.</summary>
    public TypeReference? Element { get; set; }

    public bool IsBytes =>
        Kind == TypeKind.Vector && Element!.Kind == TypeKind.Scalar && Element.Scalar!.Name == "ubyte";

    /// <summary>Whether a table holds only an offset to it.</summary>
    public bool IsReference => Kind is TypeKind.Text or TypeKind.Table or TypeKind.Union or TypeKind.Vector;

    /// <summary>The class that reads and writes a game's nested table; null for any other type.</summary>
    public string? Codec =>
        Declaration is TableDeclaration { Form: not null } ? $"{DeclaredForm.Codecs}.{Name}_" : null;

    /// <summary>Its inline size in bytes: that of the scalar or struct, or else of an offset.</summary>
    public int InlineSize =>
        Kind switch
        {
            TypeKind.Scalar => Scalar!.Size,
            TypeKind.Enum => ((EnumDeclaration)Declaration!).Underlying.Size,
            TypeKind.Struct => ((StructDeclaration)Declaration!).Size,
            _ => 4,
        };

    public int Alignment => Kind == TypeKind.Struct ? ((StructDeclaration)Declaration!).Alignment : InlineSize;

    /// <summary>The value type's name in C#, for inline types.</summary>
    public string CSharp =>
        Kind switch
        {
            TypeKind.Scalar => Scalar!.CSharp,
            TypeKind.Text => "string",
            _ => Declaration!.CSharp,
        };

    /// <summary>The type as written in the schema, with full names.</summary>
    public string Text =>
        Kind switch
        {
            TypeKind.Scalar => Scalar!.Name,
            TypeKind.Text => "string",
            TypeKind.Vector => "[" + Element!.Text + "]",
            _ => Declaration!.StoredName,
        };
}

internal sealed class Field
{
    public string Name { get; set; } = "";

    /// <summary>The name of the C# property, assigned when the schema is resolved.</summary>
    public string Property { get; set; } = "";

    public TypeReference Type { get; set; } = new();

    public SchemaPosition Position { get; set; }

    public List<string> Documentation { get; set; } = [];

    public Dictionary<string, SchemaAttribute> Attributes { get; set; } = [];

    public string? DefaultText { get; set; }

    public SchemaPosition DefaultPosition { get; set; }

    /// <summary>The default as a C# expression; for scalars and enums.</summary>
    public string DefaultCSharp { get; set; } = "";

    public int Id { get; set; }

    /// <summary>Whether a game's code marks it as the key.</summary>
    public bool IsKey { get; set; }

    /// <summary>Earlier names that a game's code declares, separated by commas.</summary>
    public string RenamedFrom { get; set; } = "";

    /// <inheritdoc cref="MemberModel.Initial"/>
    public string Initial { get; set; } = "";

    /// <summary>Offset within a struct.</summary>
    public int Offset { get; set; }

    /// <summary>
    /// Whether an absent value is null, and so differs from a default or empty one.
    /// </summary>
    public bool IsOptional { get; set; }

    /// <summary>
    /// Whether it is a struct that is never null in C#. If a buffer lacks it, it has its default value.
    /// </summary>
    public bool IsValue { get; set; }

    /// <summary>Whether every buffer that is written has it.</summary>
    public bool IsAlwaysPresent => IsRequired || IsValue;

    /// <summary>
    /// A string with a default is always written, so only the rows that are older than the field lack it.
    /// </summary>
    public bool HasDefaultString => Type.Kind == TypeKind.Text && DefaultText is not null && !IsOptional;

    /// <summary>What a game's code declares; null for a field of a schema file.</summary>
    public MemberModel? Member { get; set; }

    /// <summary>Whether generated code converts it into a local variable before it writes it.</summary>
    public bool IsConverted =>
        Member is { Getter: not null } or { ToFlat: not "$0" } || (IsOptional && Type.IsReference);

    /// <summary>Code for its value in the table <c>value</c>.</summary>
    public string Getter => Member?.Getter ?? $"value.{Property}";

    /// <summary>Code for what is written of it.</summary>
    public string Written => IsConverted ? $"field{Id}" : Getter;

    public bool IsRequired => Attributes.ContainsKey("required");

    public bool IsDeprecated => Attributes.ContainsKey("deprecated");
}

/// <summary>One schema file, read and resolved.</summary>
internal sealed class SchemaFile
{
    public List<Declaration> Declarations { get; } = [];

    public TypeReference? Root { get; set; }

    public string RootNamespace { get; set; } = "";
}
