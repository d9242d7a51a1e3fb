using Egregore.Wire;

namespace Egregore.Content.Sharing;

public readonly partial record struct Member
{
    /// <summary>The same player.</summary>
    public static implicit operator PeerId(Member member) => new(member.High, member.Low);

    /// <summary>The same player.</summary>
    public static explicit operator Member(PeerId peer) => new(peer.High, peer.Low);
}
