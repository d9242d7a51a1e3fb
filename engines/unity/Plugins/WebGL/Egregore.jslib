// Gives GameClient the browser's WebSockets, HTTP, storage, cryptography, WebRTC and WebAssembly. Egregore.jspre has
// these as EgregoreWebGL; this file only moves the bytes of a call and of its result.
mergeInto(LibraryManager.library, {
  $egregoreResult: { bytes: null },

  EgregoreCall__deps: ["$egregoreResult"],
  EgregoreCall: function (call, length) {
    // Addresses beyond 2 GB arrive as negative numbers.
    egregoreResult.bytes = EgregoreWebGL.call(
      HEAPU8.subarray(call >>> 0, (call >>> 0) + length),
    );
    return egregoreResult.bytes.length;
  },

  EgregoreRead__deps: ["$egregoreResult"],
  EgregoreRead: function (destination) {
    HEAPU8.set(egregoreResult.bytes, destination >>> 0);
  },
});
