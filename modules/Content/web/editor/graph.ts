import { button, h } from '../dom';
import { jumpsOf, type YarnNode } from '../formats/yarn';

const [WIDTH, HEIGHT, COLUMN, ROW] = [88, 36, 96, 76];

/** Draws nodes as buttons and jumps as arrows, in layers by distance from the first node. */
export function drawGraph(nodes: YarnNode[], select: (index: number) => void): HTMLElement {
  const edges = nodes.map((node) =>
    jumpsOf(node)
      .map((target) => nodes.findIndex(({ title }) => title === target))
      .filter((index) => index >= 0),
  );
  const layers = layersOf(edges);
  const columns = Math.max(...layers.map((layer) => layer.length));
  const positions: [number, number][] = [];
  layers.forEach((layer, y) =>
    layer.forEach((node, x) => (positions[node] = [(x + (columns - layer.length + 1) / 2) * COLUMN, y * ROW + 24])),
  );
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  edges.forEach((targets, from) =>
    targets.forEach((to) => {
      const [[x0, y0], [x1, y1]] = [positions[from]!, positions[to]!];
      const path = svg.appendChild(document.createElementNS(svg.namespaceURI, 'path'));
      // Arrows that do not lead down end at the bottom of their target.
      const [x, y, side] = y1 > y0 ? [x1, y1, -1] : [x1 + WIDTH / 3, y1 + HEIGHT, 1];
      path.setAttribute(
        'd',
        `M${x0} ${y0 + HEIGHT} C${x0} ${y0 + HEIGHT + 24} ${x} ${y + 28 * side} ${x} ${y} ` +
          `m-4 ${7 * side} L${x} ${y} l4 ${7 * side}`,
      );
    }),
  );
  const buttons = nodes.map(({ title }, i) => {
    const node = button(title, () => select(i), { title });
    const [x, y] = positions[i]!;
    node.style.cssText = `left: ${x - WIDTH / 2}px; top: ${y}px; width: ${WIDTH}px; height: ${HEIGHT}px`;
    return node;
  });
  const graph = h('div', { className: 'graph', role: 'group', ariaLabel: 'Nodes' }, svg, ...buttons);
  graph.style.cssText = `width: ${columns * COLUMN}px; height: ${layers.length * ROW + 12}px`;
  return graph;
}

/** Breadth-first layers. Unreachable nodes come last. */
export function layersOf(edges: number[][]): number[][] {
  const unseen = new Set(edges.keys());
  const layers: number[][] = [];
  for (let next = [0]; unseen.size > 0;) {
    const layer = (next.some((node) => unseen.has(node)) ? next : [...unseen]).filter((node) => unseen.delete(node));
    layers.push(layer);
    next = layer.flatMap((node) => edges[node]!);
  }
  return layers;
}
