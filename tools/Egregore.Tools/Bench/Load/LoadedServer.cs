using System.Net;
using System.Net.Security;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Load;

/// <summary>A server's process on a core of its own, with a folder and a certificate.</summary>
[SupportedOSPlatform("linux")]
internal sealed class LoadedServer : IAsyncDisposable
{
    public const int Core = 0;
    public const int ClientsCore = 1;

    // What browsers choose on a processor with AES instructions, and what DTLS and the floor use.
    private static readonly CipherSuitesPolicy Cipher = new([TlsCipherSuite.TLS_AES_128_GCM_SHA256]);

    private readonly Func<string, string[]> _command;
    private readonly string _data;
    private readonly byte[] _certificate;
    private HttpClient? _http;
    private ChildProcess? _process;

    /// <param name="context">The run.</param>
    /// <param name="command">Makes the server's command line from its folder.</param>
    public LoadedServer(BenchContext context, Func<string, string[]> command)
    {
        _command = command;
        // The temporary folder may be in memory, where nothing is durable.
        _data = Path.Combine(Path.GetDirectoryName(context.PeersDirectory)!, "obj", $"load-{Guid.NewGuid():n}");
        Directory.CreateDirectory(_data);
        _certificate = WriteCertificate(CertificateIn(_data));
    }

    public ChildProcess Process => _process!;

    public HttpClient Http => _http!;

    public int Port { get; private set; }

    public string Folder => _data;

    /// <summary>The PEM file with the certificate and its key.</summary>
    public static string CertificateIn(string folder) => Path.Combine(folder, "server.pem");

    /// <summary>Starts the process. If it is running, this first kills it with SIGKILL.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        await KillAsync();
        _process = StartOn(Core, _command(_data));
        var listening = await _process.ReadAsync("listening", NetProgram.WaitTimeout, cancellation);
        Port = int.Parse(listening.Split(' ')[1], provider: null);
        _http = new HttpClient(new SocketsHttpHandler { SslOptions = ClientOptions() })
        {
            BaseAddress = new Uri($"https://127.0.0.1:{Port}"),
        };
    }

    /// <summary>Starts a program that trusts the certificate.</summary>
    public ChildProcess StartOn(int core, string[] command) =>
        ChildProcess.Start(
            "taskset",
            ["--cpu-list", $"{core}", .. command],
            directory: null,
            ("SSL_CERT_FILE", CertificateIn(_data)),
            ("NODE_EXTRA_CA_CERTS", CertificateIn(_data))
        );

    public SslClientAuthenticationOptions ClientOptions() =>
        new()
        {
            TargetHost = "127.0.0.1",
            CipherSuitesPolicy = Cipher,
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                _certificate.AsSpan().SequenceEqual(certificate?.GetRawCertData()),
        };

    public Task<ServerReport> ReportAsync(CancellationToken cancellation) =>
        NetProgram.QueryAsync<ServerReport>(Process, cancellation);

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        Directory.Delete(_data, recursive: true);
    }

    private static byte[] WriteCertificate(string path)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=bench", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = DateTimeOffset.UtcNow;
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllLines(path, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        return certificate.RawData;
    }

    private async Task KillAsync()
    {
        _http?.Dispose();
        if (_process is not null)
            await _process.DisposeAsync();
        _process = null;
    }
}
