namespace Egregore.Browser.Interop;

/// <summary>
/// What a client needs of a browser: WebCrypto, RTCPeerConnection, WebAssembly and storage. <see cref="JsImports"/>
/// reaches it from .NET's own runtime, and the classes that it calls document the members.
/// </summary>
internal interface IBrowser
{
    /// <summary>Returns 64 bytes; none if the key cannot sign.</summary>
    Task<byte[]> SignAsync(byte[] bytes);

    /// <summary>A signature that cannot be verified counts as invalid.</summary>
    Task<bool> VerifyAsync(byte[] publicKey, byte[] signature, byte[] bytes);

    int Offer(string peer, uint connection);

    int Signal(string peer, uint connection, int type, string data, string mid);

    void SendToLinks(Span<byte> packed);

    void CloseLink(int index);

    int DrainLinks(Span<byte> destination);

    int LoadKernel(byte[] kernel);

    byte[]? RunKernel(int kernel, byte[] input, int fuelMax, int outputBytesMax);

    /// <summary>Returns what is stored for this player; null if there is nothing.</summary>
    Task<byte[]?> LoadAsync(string key);

    void Save(string key, byte[] bytes);
}
