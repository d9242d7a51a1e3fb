using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

namespace Egregore.Browser.Interop;

/// <summary>The browser, as .NET's own runtime for WebAssembly imports it.</summary>
[SupportedOSPlatform("browser")]
internal sealed class JsImports : IBrowser
{
    /// <summary>The name under which the functions that C# imports are registered.</summary>
    public const string Module = "egregore";

    public async Task<byte[]> SignAsync(byte[] bytes)
    {
        try
        {
            return Convert.FromBase64String(await Crypto.SignAsync(bytes));
        }
        catch (Exception e) when (e is FormatException or JSException)
        {
            return [];
        }
    }

    public async Task<bool> VerifyAsync(byte[] publicKey, byte[] signature, byte[] bytes)
    {
        try
        {
            return await Crypto.VerifyAsync(publicKey, signature, bytes);
        }
        catch (JSException)
        {
            return false;
        }
    }

    public int Offer(string peer, uint connection) => Rtc.Offer(peer, connection);

    public int Signal(string peer, uint connection, int type, string data, string mid) =>
        Rtc.Signal(peer, connection, type, data, mid);

    public void SendToLinks(Span<byte> packed) => Rtc.Send(packed);

    public void CloseLink(int index) => Rtc.Close(index);

    public int DrainLinks(Span<byte> destination) => Rtc.Drain(destination);

    public int LoadKernel(byte[] kernel) => Kernels.Load(kernel);

    public byte[]? RunKernel(int kernel, byte[] input, int fuelMax, int outputBytesMax) =>
        Kernels.Run(kernel, input, fuelMax, outputBytesMax);

    public async Task<byte[]?> LoadAsync(string key) => await Store.LoadAsync(key) > 0 ? Store.Take(key) : null;

    public void Save(string key, byte[] bytes) => _ = Store.SaveAsync(key, bytes);
}
