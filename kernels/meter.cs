#:project ../src/libs/Egregore.Wasm/Egregore.Wasm.csproj
#:property PublishAot=false

// Meters compiled kernels: [--any-nan] IN OUT [IN OUT ...]. The options are part of what every kernel's hash names
// (docs/guides/kernels.md); the tests hold the files against them.
//
//   --any-nan   Leaves NaNs as the processor computes them: for a kernel whose answer is the same with any.
using Egregore.Wasm.Metering;

var any = args is ["--any-nan", ..];
var options = new MeterOptions { CallDepthMax = 256, CanonicalizeNaN = !any };
for (var i = any ? 1 : 0; i + 1 < args.Length; i += 2)
    File.WriteAllBytes(args[i + 1], Meter.Instrument(File.ReadAllBytes(args[i]), options));
