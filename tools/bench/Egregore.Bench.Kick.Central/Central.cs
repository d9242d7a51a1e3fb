public sealed partial class Football
{
    /// <summary>Only the server simulates the match.</summary>
    public Football() => IsReplicated = true;
}
