#nullable enable

using System;

namespace Egregore
{
    /// <summary>A player's id. The default value is no player.</summary>
    public readonly struct PeerId : IEquatable<PeerId>
    {
        /// <summary>The first 8 of its 16 bytes.</summary>
        public readonly ulong High;

        /// <summary>The last 8 bytes.</summary>
        public readonly ulong Low;

        public PeerId(ulong high, ulong low) => (High, Low) = (high, low);

        public static bool operator ==(PeerId left, PeerId right) => left.Equals(right);

        public static bool operator !=(PeerId left, PeerId right) => !left.Equals(right);

        public bool Equals(PeerId other) => High == other.High && Low == other.Low;

        public override bool Equals(object? other) => other is PeerId id && Equals(id);

        public override int GetHashCode() => (High ^ Low).GetHashCode();

        /// <summary>32 lower-case hexadecimal digits, as on the server.</summary>
        public override string ToString() => $"{High:x16}{Low:x16}";
    }
}
