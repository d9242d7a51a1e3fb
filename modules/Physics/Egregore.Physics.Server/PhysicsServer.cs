using System.IO.Compression;
using Egregore.Kernels;
using Egregore.Kernels.Physics;
using Egregore.Server;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Primitives;

namespace Egregore.Physics.Server;

/// <summary>The server part of <see cref="PhysicsModule"/>. Each world reports a <see cref="PhysicsInfo"/>.</summary>
public sealed class PhysicsServer : ServerModule
{
    /// <inheritdoc/>
    public override IFileProvider Pages => new CompositeFileProvider(base.Pages, new KernelFiles());

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services.AddSingleton<IPhysicsService, PhysicsService>();

    /// <summary>The kernel for browsers, and its compressed form.</summary>
    private sealed class KernelFiles : IFileProvider
    {
        private const string Path = "/modules/physics/physics.wasm";

        // The best quality would keep the first player waiting for ten seconds.
        private const int BrotliQuality = 7;
        private const int BrotliWindow = 22;

        private static readonly Lazy<KernelFile> Plain = new(() =>
            new(KernelModules.Get(PhysicsTask.KernelName).ToArray())
        );
        private static readonly Lazy<KernelFile> Compressed = new(() =>
        {
            var bytes = new byte[Plain.Value.Length];
            BrotliEncoder.TryCompress(Plain.Value.Bytes, bytes, out var length, BrotliQuality, BrotliWindow);
            return new(bytes[..length]);
        });

        public IFileInfo GetFileInfo(string subpath) =>
            subpath switch
            {
                Path => Plain.Value,
                Path + ".br" => Compressed.Value,
                _ => new NotFoundFileInfo(subpath),
            };

        public IDirectoryContents GetDirectoryContents(string subpath) => NotFoundDirectoryContents.Singleton;

        public IChangeToken Watch(string filter) => NullChangeToken.Singleton;
    }

    private sealed record KernelFile(byte[] Bytes) : IFileInfo
    {
        public bool Exists => true;

        public bool IsDirectory => false;

        /// <summary>
        /// Only the entity tag uses it, so it must differ between kernels, but need not be a real time.
        /// </summary>
        public DateTimeOffset LastModified =>
            DateTimeOffset.FromUnixTimeSeconds(Convert.ToUInt32(RapierIslands.Hash.ToString()[..8], 16));

        public long Length => Bytes.Length;

        public string Name => PhysicsTask.KernelName;

        public string? PhysicalPath => null;

        public Stream CreateReadStream() => new MemoryStream(Bytes, writable: false);
    }
}
