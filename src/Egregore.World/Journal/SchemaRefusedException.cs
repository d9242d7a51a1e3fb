using System.ComponentModel;

namespace Egregore.World;

/// <summary>This version of the game cannot take over the stored rows. Nothing was changed.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SchemaRefusedException : Exception
{
    public SchemaRefusedException(string message)
        : base(message) { }

    public SchemaRefusedException(string message, Exception innerException)
        : base(message, innerException) { }
}
