using System.ComponentModel;
using System.Reflection;
using Egregore.Modules;

namespace Egregore.Internal;

/// <summary>A number in a motion's state or input.</summary>
/// <param name="Name">The field's name in the game's struct, or its path, such as <c>Move.X</c>.</param>
/// <param name="Type">The FlatBuffers type of a number, such as ubyte or float.</param>
/// <param name="Offset">The field's offset in bytes.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MotionField(string Name, string Type, int Offset)
{
    /// <summary>Whether it is an enum of flags, each of which is a button of its own.</summary>
    public bool IsFlags { get; init; }

    /// <summary>How clients quantize it, in an input.</summary>
    public AnalogKind Analog { get; init; }

    /// <summary>Whether the game's struct has a <c>bool</c> for this ubyte.</summary>
    internal bool IsBool => Source?.FieldType == typeof(bool);

    /// <summary>Its type, if that is an enum without flags.</summary>
    internal Type? Choice => !IsFlags && Source?.FieldType is { IsEnum: true } type ? type : null;

    /// <summary>Null if the motion lists its fields by hand.</summary>
    internal FieldInfo? Source { get; init; }

    /// <summary>The name for exports and stored layouts, such as <c>MoveX</c>.</summary>
    internal string FlatName => string.Concat(Name.Split('.'));

    internal bool IsFloat => Type is "float" or "double";

    internal bool IsSigned => Type[0] != 'u';

    internal int SizeBytes =>
        Type switch
        {
            "byte" or "ubyte" => 1,
            "short" or "ushort" => 2,
            "int" or "uint" or "float" => 4,
            _ => 8,
        };
}
