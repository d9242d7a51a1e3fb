namespace Egregore.Kernels.Work;

/// <summary>How strictly a result is verified.</summary>
public enum VerificationClass : byte
{
    /// <summary>For loot and fights: the result is reported only when it is verified.</summary>
    Critical = 0,

    /// <summary>For bodies and light: reported at once, sampled, and rolled back within a second if wrong.</summary>
    Simulated = 1,

    /// <summary>For images: reported at once, and sampled. The server never computes it instead of a helper.</summary>
    Cosmetic = 2,
}
