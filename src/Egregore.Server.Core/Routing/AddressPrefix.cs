namespace Egregore.Server.Core.Routing;

/// <summary>
/// A network that has a quota of its own. An IPv4 address is one network. An IPv6 address belongs to three, since a
/// host has a /64, a household a /56, and anybody can get a /48. Wider networks get somewhat larger quotas.
/// </summary>
/// <remarks>
/// Addresses travel through the server as strings. <see cref="FormatIPv6"/> gives them a fixed width, so a network is a
/// prefix of the string, and nothing is allocated.
/// </remarks>
internal readonly struct AddressPrefix : IEquatable<AddressPrefix>
{
    /// <summary>The characters of a formatted IPv6 address that name its /48.</summary>
    public const int Length48 = 14;

    private const int Length64 = 21;
    private const int Length56 = 17;

    private readonly string _address;
    private readonly int _length;

    /// <summary>The narrowest network of an address.</summary>
    public AddressPrefix(string address)
        : this(address, address.Length) { }

    private AddressPrefix(string address, int length) => (_address, _length) = (address, length);

    /// <summary>This network's quota, as a multiple of one host's.</summary>
    public double Weight =>
        _length == _address.Length ? 1
        : _length == Length56 ? 1.5
        : 2;

    private ReadOnlySpan<char> Text => _address.AsSpan(0, _length);

    /// <summary>Writes the first 64 bits of an IPv6 address, as in <c>2001:0db8:0000:0100::</c>.</summary>
    public static string FormatIPv6(ulong network) =>
        $"{network >> 48:x4}:{(ushort)(network >> 32):x4}:{(ushort)(network >> 16):x4}:{(ushort)network:x4}::";

    /// <summary>The networks that an address belongs to, the narrowest first.</summary>
    public static Enumerator Of(string address) => new(address);

    /// <summary>
    /// The widest network of an address. Shares that are too small to divide further are counted per this network only.
    /// </summary>
    public static AddressPrefix SiteOf(string address) => new(address, IsIPv6(address) ? Length48 : address.Length);

    /// <summary>Whether an address lies in this network.</summary>
    public bool Contains(string address) =>
        address.Length == _address.Length && address.AsSpan().StartsWith(Text, StringComparison.Ordinal);

    public bool Equals(AddressPrefix other) => _length == other._length && Contains(other._address);

    public override bool Equals(object? obj) => obj is AddressPrefix other && Equals(other);

    public override int GetHashCode() => string.GetHashCode(Text);

    /// <summary>The text with which the addresses of this network begin; for IPv4, the whole address.</summary>
    public override string ToString() => _address[.._length];

    private static bool IsIPv6(string address) => address is { Length: Length64 } and [.., ':', ':'];

    public struct Enumerator(string address)
    {
        private int _index = -1;

        public readonly AddressPrefix Current =>
            new(
                address,
                _index == 0 ? address.Length
                    : _index == 1 ? Length56
                    : Length48
            );

        public readonly Enumerator GetEnumerator() => this;

        public bool MoveNext() => ++_index < (IsIPv6(address) ? 3 : 1);
    }
}
