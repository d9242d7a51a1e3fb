export interface Graphics {
  webgl2: boolean;
  /** Whether the browser uses software rendering, which calls for the cheapest settings. */
  software: boolean;
}

let probed: Graphics | undefined;

/** Queries a temporary context, only once: with software rendering, creating one takes up to 200 ms. */
export function probeGraphics(): Graphics {
  if (probed) return probed;
  const context = document.createElement('canvas').getContext('webgl2');
  const info = context?.getExtension('WEBGL_debug_renderer_info');
  const name = context && info ? String(context.getParameter(info.UNMASKED_RENDERER_WEBGL)) : '';
  context?.getExtension('WEBGL_lose_context')?.loseContext();
  probed = { webgl2: context !== null, software: /swiftshader|llvmpipe|software|basic render/i.test(name) };
  return probed;
}
