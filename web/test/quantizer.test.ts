import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { FixedField } from '../src/client/description';
import { quantizer } from '../src/thin/quantizer';

const input: FixedField[] = [
  { name: 'MoveX', type: 'byte', offset: 0, analog: 2 },
  { name: 'Aim', type: 'ushort', offset: 2, analog: 3 },
  { name: 'Look', type: 'ushort', offset: 4, analog: 4 },
  { name: 'Axis', type: 'byte', offset: 6, analog: 1 },
  { name: 'Turn', type: 'ubyte', offset: 7, analog: 3 },
];

function parse(text: string): Uint8Array {
  const [x = 0, y = 0, aim = 0, look = 0, ...rest] = text.split(' ').map(Number);
  return Uint8Array.of(x, y, aim, aim >> 8, look, look >> 8, ...rest);
}

it('quantizes as .NET does in AnalogInputTests', () => {
  const quantize = quantizer({ input, inputBytes: 10, state: [], stateBytes: 0 });
  const lines = readFileSync(new URL('golden/quantizer.txt', import.meta.url), 'utf8')
    .trim()
    .split('\n');
  for (const line of lines.slice(1)) {
    const [sample, sent] = line.split(' > ').map(parse);
    expect(quantize(sample!), line).toEqual(sent);
  }
});
