using System.ComponentModel;

namespace Egregore.Modules;

/// <summary>
/// Makes clients quantize a plain field of a built-in motion's input. Games use <see cref="Stick"/> and
/// <see cref="Aim"/> instead.
/// </summary>
[AttributeUsage(AttributeTargets.Field)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AnalogAttribute(AnalogKind kind) : Attribute
{
    /// <summary>What the field holds.</summary>
    public AnalogKind Kind => kind;
}

/// <summary>How clients quantize a field of an input.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AnalogKind
{
    /// <summary>It is sent as it is.</summary>
    None,

    /// <summary>An <c>sbyte</c>: a stick with one axis.</summary>
    Axis,

    /// <summary>An <c>sbyte</c>, which forms a <see cref="Egregore.Stick"/> with the next one.</summary>
    Stick,

    /// <summary>An angle of 8 or 16 bits, in 256 steps for a turn.</summary>
    Aim,

    /// <summary>An angle of 16 bits, in 2,048 steps for a turn, as a first-person view needs.</summary>
    Look,

    /// <summary>An <c>sbyte</c>, which forms a <see cref="Egregore.FineStick"/> with the next one.</summary>
    FineStick,
}
