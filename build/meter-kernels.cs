#:project ../modules/Helpers/Egregore.Sandbox/Egregore.Sandbox.csproj
#:property PublishAot=false

// Meters compiled kernels: [--any-nan] IN OUT [IN OUT ...]. Changing the options changes every kernel's hash.
// The tests compare the committed files with the result of these options.
//
//   --any-nan   Does not canonicalize NaNs. Use it for a kernel whose output does not depend on their bits.
using Egregore.Sandbox.Wasm;

var any = args is ["--any-nan", ..];
var options = new MeterOptions { CallDepthMax = 256, CanonicalizeNaN = !any };
for (var i = any ? 1 : 0; i + 1 < args.Length; i += 2)
    File.WriteAllBytes(args[i + 1], Meter.Instrument(File.ReadAllBytes(args[i]), options));
