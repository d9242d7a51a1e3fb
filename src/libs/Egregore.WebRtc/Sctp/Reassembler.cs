namespace Egregore.WebRtc.Sctp;

/// <summary>
/// A growing buffer in which a fragmented message is put together. Rented while in use, given back when the message is
/// delivered.
/// </summary>
internal sealed class Reassembler
{
    private byte[] _buffer = [];
    private int _lastLength;

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Message => _buffer.AsSpan(0, Length);

    public void Append(ReadOnlySpan<byte> fragment)
    {
        if (Length + fragment.Length > _buffer.Length)
        {
            var larger = SharedArrays<byte>.Rent(
                Math.Max(Math.Max(4_096, _lastLength), Math.Max(Length + fragment.Length, _buffer.Length * 2))
            );
            _buffer.AsSpan(0, Length).CopyTo(larger);
            if (_buffer.Length > 0)
                SharedArrays<byte>.Return(_buffer);
            _buffer = larger;
        }
        fragment.CopyTo(_buffer.AsSpan(Length));
        Length += fragment.Length;
    }

    public void Reset()
    {
        _lastLength = Length;
        Length = 0;
        if (_buffer.Length == 0)
            return;
        SharedArrays<byte>.Return(_buffer);
        _buffer = [];
    }
}
