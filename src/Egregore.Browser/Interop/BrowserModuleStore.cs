using Egregore.Client.Core;

namespace Egregore.Browser.Interop;

/// <summary>The saved state of client modules, in the browser's storage for this player.</summary>
internal sealed class BrowserModuleStore(IBrowser browser)
{
    public void Save(string module, ReadOnlyMemory<byte> state) => browser.Save(KeyOf(module), state.ToArray());

    /// <summary>Gives a client module the state that it has last saved.</summary>
    public async Task RestoreAsync(ClientCore core, string module, Func<long> nowMs)
    {
        if (await browser.LoadAsync(KeyOf(module)) is { } state)
            core.Modules.Restore(module, state, nowMs());
    }

    private static string KeyOf(string module) => "part/" + module;
}
