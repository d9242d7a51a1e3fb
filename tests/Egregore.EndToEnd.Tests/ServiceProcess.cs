using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Egregore.EndToEnd.Tests;

/// <summary>A third-party server (nginx, coturn) on a loopback port, with its own folder.</summary>
internal sealed class ServiceProcess : IDisposable
{
    private readonly Process _process;
    private readonly string _folder;
    private readonly System.Collections.Concurrent.ConcurrentQueue<string> _errors = new();

    private ServiceProcess(Process process, string folder, int port)
    {
        _process = process;
        _folder = folder;
        Port = port;
    }

    public int Port { get; }

    /// <summary>Starts it and waits until it listens.</summary>
    /// <param name="program">The program's path.</param>
    /// <param name="arguments">Builds the arguments from the folder and the port.</param>
    public static async Task<ServiceProcess> StartAsync(string program, Func<string, int, string> arguments)
    {
        var folder = Directory.CreateTempSubdirectory("egregore-service-").FullName;
        var port = FreePort();
        var start = new ProcessStartInfo(program, arguments(folder, port))
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var service = new ServiceProcess(Process.Start(start)!, folder, port);
        service._process.OutputDataReceived += (_, _) => { };
        service._process.ErrorDataReceived += (_, line) => service._errors.Enqueue(line.Data ?? "");
        service._process.BeginOutputReadLine();
        service._process.BeginErrorReadLine();
        var until = DateTime.UtcNow + Patience.Time;
        while (true)
        {
            try
            {
                using var probe = new TcpClient();
                await probe.ConnectAsync(IPAddress.Loopback, port);
                return service;
            }
            catch (SocketException)
            {
                if (DateTime.UtcNow >= until || service._process.HasExited)
                {
                    service.Dispose();
                    Assert.Fail($"{program} does not listen on port {port}:\n{string.Join('\n', service._errors)}");
                }

                await Task.Delay(50);
            }
        }
    }

    /// <summary>Waits until it has written a text to its standard error.</summary>
    public async Task WaitForOutputAsync(string text)
    {
        using var timeout = new CancellationTokenSource(Patience.Time);
        while (!_errors.Any(line => line.Contains(text, StringComparison.Ordinal)))
        {
            Assert.False(timeout.IsCancellationRequested, $"it did not print {text}:\n{string.Join('\n', _errors)}");
            await Task.Delay(50);
        }
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }

        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
