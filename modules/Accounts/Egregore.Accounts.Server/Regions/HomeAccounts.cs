using System.Diagnostics.CodeAnalysis;
using Egregore.Accounts.Server.Storage;
using Egregore.Server.Core.Identity;
using Egregore.Server.Regions;
using Microsoft.Extensions.Caching.Memory;

namespace Egregore.Accounts.Server.Regions;

/// <summary>
/// In a distant region: looks devices up in the home region. While that does not answer, a device that has played here
/// keeps its account, unless a change to it is known. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The cache owns nothing, and lookups may outlast the server.")]
internal sealed class HomeAccounts(HomeRegion home, TimeProvider time) : AccountDirectory
{
    private const int DevicesMax = 50_000;

    /// <summary>How long a known device waits for home. An outage takes longer than this to be noticed.</summary>
    private static readonly TimeSpan KnownDeviceWait = TimeSpan.FromSeconds(2);

    private readonly MemoryCache _answers = new(new MemoryCacheOptions { SizeLimit = DevicesMax });

    /// <summary>Null if home does not answer, and nothing current is known about the device.</summary>
    public async Task<DeviceAccount?> FindAsync(PeerId device)
    {
        var asking = AskAsync(device);
        Task waiting = Recall(device) is null ? asking : asking.WaitAsync(KnownDeviceWait, time);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (asking.IsCompleted ? await asking : null) ?? Recall(device);
    }

    protected override void Read(PeerId device, Action<Login?> done) => _ = ReadAsync(device, done);

    private async Task ReadAsync(PeerId device, Action<Login?> done)
    {
        DeviceAccount? found = null;
        try
        {
            // Never send on the caller's thread, which may be a world's thread.
            found = await Task.Run(() => FindAsync(device));
        }
        finally
        {
            done(found is null ? null : AccountStore.LoginOf(device, found.Account, found.Name));
        }
    }

    private DeviceAccount? Recall(PeerId device) =>
        _answers.Get<Answer>(device) is var (known, version) && !HasChanged(known.Account?.Player ?? device, version)
            ? known
            : null;

    private async Task<DeviceAccount?> AskAsync(PeerId device)
    {
        var version = Version;
        try
        {
            var found = await home.AskAsync<DeviceAccount>("accounts/find", new FindRequest(device.ToString()));
            _answers.Set(device, new Answer(found, version), new MemoryCacheEntryOptions { Size = 1 });
            return found;
        }
        catch (TimeoutException)
        {
            // The server logs an outage of the home region.
            return null;
        }
    }

    private sealed record Answer(DeviceAccount Found, long Version);
}
