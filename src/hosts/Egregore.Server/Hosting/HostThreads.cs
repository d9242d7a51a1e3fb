namespace Egregore.Server.Hosting;

/// <summary>The threads of a <see cref="TruthHost"/>, which it may share with others.</summary>
/// <param name="Truth">Runs truth.</param>
/// <param name="Journal">Waits for the disk.</param>
internal sealed record HostThreads(TurnThread Truth, TurnThread Journal) : IDisposable
{
    /// <summary>Two for one host alone.</summary>
    public static HostThreads New() => new(new TurnThread("truth"), new TurnThread("journal"));

    public void Dispose()
    {
        Truth.Dispose();
        Journal.Dispose();
    }
}
