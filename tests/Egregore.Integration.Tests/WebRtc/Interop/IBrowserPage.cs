namespace Egregore.WebRtc.Tests.Interop;

/// <summary>A page of a browser.</summary>
internal interface IBrowserPage : IAsyncDisposable
{
    /// <summary>Calls a function of JavaScript that takes a string and promises one.</summary>
    Task<string> CallAsync(string function, string argument);
}
