// Splits a Yarn file into nodes for the graph editor. The module parses and validates their statements.

export interface YarnNode {
  title: string;
  body: string;
}

const JUMP = /<<\s*(jump|detour)\s+([^\s>{]+)\s*>>/g;

/** The inverse of `joinNodes`. It loses no text, whatever the player has typed into a node. */
export function splitNodes(text: string): YarnNode[] {
  const [, ...parts] = text.replace(/\n===\s*$/, '').split(/(?:^|\n===\n+)title: (.*)\n---(?=\n|$)/);
  const nodes = parts.flatMap((title, i) => (i % 2 ? [] : { title, body: parts[i + 1]!.slice(1) }));
  return nodes.length > 0 ? nodes : [{ title: 'Start', body: text }];
}

export function joinNodes(nodes: YarnNode[]): string {
  return nodes.map(({ title, body }) => `title: ${title}\n---\n${body}\n===\n`).join('');
}

/** Imports a file without its headers other than titles. Throws if it is malformed or too long. */
export function readYarn(bytes: Uint8Array, lengthMax: number): string {
  const text = new TextDecoder().decode(bytes);
  if (/[\0\ufffd]/.test(text)) throw new Error('The file is not UTF-8 text.');
  const nodes: YarnNode[] = [];
  let title = '';
  let body: string[] | null = null;
  for (const [i, raw] of text.split(/\r?\n/).entries()) {
    const line = raw.trim();
    if (body && line === '===') {
      nodes.push({ title, body: body.join('\n') });
      [title, body] = ['', null];
    } else if (body) body.push(raw);
    else if (line.startsWith('title:')) title = line.slice('title:'.length).trim();
    else if (line === '---' && title) body = [];
    else if (!/^($|\/\/|#|\w+:)/.test(line))
      throw new Error(`Line ${i + 1}: a node starts with “title: Name” and a line of “---”.`);
  }
  if (title) throw new Error('The last node does not end with a line of “===”.');
  if (nodes.length === 0) throw new Error('The file has no Yarn nodes.');
  const yarn = joinNodes(nodes);
  if (yarn.length > lengthMax) throw new Error(`The dialog has ${yarn.length} characters; the limit is ${lengthMax}.`);
  return yarn;
}

export function jumpsOf({ body }: YarnNode): string[] {
  return [...new Set(Array.from(body.matchAll(JUMP), ([, , title]) => title!))];
}

/** Appends an option. A final jump or stop would make it unreachable, so that becomes an option too. */
export function withOption(body: string, target: string): string {
  const before = body.trimEnd().replace(/(^|\n)(<<(?:jump .*|stop)>>)$/, '$1-> Go on.\n    $2');
  return `${before}\n-> Tell me about ${target}.\n    <<jump ${target}>>`;
}

/** Renames a node and the jumps to it. Returns false if jumps could not refer to the title unambiguously. */
export function renameNode(nodes: YarnNode[], index: number, title: string): boolean {
  if (!/^[^\s>]+$/.test(title) || nodes.some((node, i) => i !== index && node.title === title)) return false;
  for (const node of nodes)
    node.body = node.body.replace(JUMP, (jump, verb, target) =>
      target === nodes[index]!.title ? `<<${verb} ${title}>>` : jump,
    );
  nodes[index]!.title = title;
  return true;
}

/** Finds the node, and the range of its body, that a message names as "Line N" or "node X". */
export function locate(nodes: YarnNode[], message: string): { node: number; start: number; end: number } | null {
  let line = Number(/\bline (\d+)/i.exec(message)?.[1]);
  for (const [node, { body }] of nodes.entries()) {
    const lines = body.split('\n');
    // A node has two lines before its body, and one after it.
    line -= 3;
    if (line <= lines.length) {
      const start = lines.slice(0, Math.max(line, 0)).reduce((sum, text) => sum + text.length + 1, 0);
      return { node, start, end: start + (lines[line]?.length ?? 0) };
    }
    line -= lines.length;
  }
  for (const [, name] of message.matchAll(/\b(?:nodes? (?:called |titled )?|jumps to )(\w+)/gi)) {
    const named = nodes.findIndex(({ title }) => title === name);
    const node = named >= 0 ? named : nodes.findIndex((from) => jumpsOf(from).includes(name!));
    if (node >= 0) return { node, start: 0, end: 0 };
  }
  return null;
}
