/**
 * Starts a module worker. A page on another origin than its server cannot start the server's script directly, so a
 * script of the page's own origin imports it.
 */
export function spawn(script: string, name: string): Worker {
  const url = new URL(script, import.meta.url);
  if (url.origin === location.origin) return new Worker(url, { type: 'module', name });
  const importer = URL.createObjectURL(new Blob([`import ${JSON.stringify(url.href)};`], { type: 'text/javascript' }));
  const worker = new Worker(importer, { type: 'module', name });
  URL.revokeObjectURL(importer);
  return worker;
}
