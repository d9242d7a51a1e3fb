namespace Egregore.WebRtc.Tests.Interop;

/// <summary>A browser page.</summary>
internal interface IBrowserPage : IAsyncDisposable
{
    /// <summary>Calls a JavaScript function that takes a string and returns a promise of a string.</summary>
    Task<string> CallAsync(string function, string argument);
}
