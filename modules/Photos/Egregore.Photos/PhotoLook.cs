namespace Egregore.Photos;

/// <summary>What a kind of block does to light.</summary>
public enum PhotoForm : byte
{
    /// <summary>Air.</summary>
    Open = 0,

    /// <summary>Opaque.</summary>
    Solid = 1,

    /// <summary>Transparent and tinted, as water and glass are.</summary>
    Clear = 2,
}

/// <summary>How a kind of block looks in an image. Colours are linear, from 0 to 255.</summary>
/// <param name="Form">What it does to light.</param>
/// <param name="Red">The reflected or transmitted light.</param>
/// <param name="Green">The reflected or transmitted light.</param>
/// <param name="Blue">The reflected or transmitted light.</param>
public readonly record struct PhotoLook(PhotoForm Form, byte Red, byte Green, byte Blue)
{
    /// <summary>The colour of the top; null: that of the sides.</summary>
    public (byte Red, byte Green, byte Blue)? Top { get; init; }

    /// <summary>The light that it emits, in 1/16.</summary>
    public (byte Red, byte Green, byte Blue) Glow { get; init; }

    /// <summary>
    /// Its specular reflectance at normal incidence, in 1/256. With 0, it reflects nothing at any angle.
    /// </summary>
    public byte Gloss { get; init; }

    /// <summary>The strength of the noise on its surface, in 1/256.</summary>
    public byte Grain { get; init; }

    /// <summary>Its lamp light in the chunks of <see cref="SceneryModule"/>, 0 to 15.</summary>
    public byte Lamp { get; init; }

    /// <summary>Whether, in those chunks, sky light loses a level as it falls through the block, as in water.</summary>
    public bool DimsSky { get; init; }
}
