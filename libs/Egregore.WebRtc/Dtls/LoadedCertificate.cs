using System.Runtime.ConstrainedExecution;

namespace Egregore.WebRtc.Dtls;

/// <summary>
/// A certificate and its key, parsed by OpenSSL. Connections share it, because parsing costs half a handshake.
/// </summary>
internal sealed unsafe class LoadedCertificate : CriticalFinalizerObject
{
    private readonly nint _certificate;
    private readonly nint _key;

    /// <exception cref="RtcException">OpenSSL rejects them.</exception>
    public LoadedCertificate(RtcCertificate certificate)
    {
        OpenSsl.Require();
        fixed (
            byte* der = certificate.Der,
                keyDer = certificate.PrivateKeyDer
        )
        {
            // OpenSSL advances the pointers.
            byte* from = der,
                fromKey = keyDer;
            _certificate = OpenSsl.d2i_X509(0, &from, certificate.Der.Length);
            _key = OpenSsl.d2i_PrivateKey(OpenSsl.KeyEc, 0, &fromKey, certificate.PrivateKeyDer.Length);
        }

        if (_certificate == 0 || _key == 0)
            throw new RtcException(RtcErrorKind.System, RejectedPrefix + OpenSsl.PopError());
    }

    ~LoadedCertificate()
    {
        if (_certificate != 0)
            OpenSsl.X509_free(_certificate);
        if (_key != 0)
            OpenSsl.EVP_PKEY_free(_key);
    }

    private static string RejectedPrefix => "OpenSSL rejects the certificate: ";

    /// <summary>Makes a session present the certificate. The session holds its own references.</summary>
    /// <exception cref="RtcException">The key is not the certificate's.</exception>
    public void Use(nint ssl)
    {
        var isAccepted =
            OpenSsl.SSL_use_certificate(ssl, _certificate) == 1 && OpenSsl.SSL_use_PrivateKey(ssl, _key) == 1;
        GC.KeepAlive(this);
        if (!isAccepted)
            throw new RtcException(RtcErrorKind.System, RejectedPrefix + OpenSsl.PopError());
    }
}
