// A kernel in AssemblyScript: bytes in, bytes out. `dotnet build` compiles it, and Heatmap.cs is its C# side.
// This one blurs a grid of bytes. Input: u16 width, u16 steps, and a byte for each cell. Output: the cells.

const MALFORMED: i64 = -1;

export function run(input: i32, length: i32): i64 {
  if (length < 5) return MALFORMED;
  const width = i32(load<u16>(input));
  const steps = i32(load<u16>(input, 2));
  const cells = length - 4;
  if (width == 0 || cells % width != 0) return MALFORMED;

  let from = input + 4;
  let to = alloc(cells);
  for (let step = 0; step < steps; step++) {
    for (let cell = 0; cell < cells; cell++) {
      const x = cell % width;
      let sum = i32(load<u8>(from + (x > 0 ? cell - 1 : cell)));
      sum += load<u8>(from + (x + 1 < width ? cell + 1 : cell));
      sum += load<u8>(from + (cell >= width ? cell - width : cell));
      sum += load<u8>(from + (cell + width < cells ? cell + width : cell));
      store<u8>(to + cell, (sum + load<u8>(from + cell) + 2) / 5);
    }
    const done = to;
    to = from;
    from = done;
  }
  return (i64(from) << 32) | i64(cells);
}

let next: usize = 0;

// Returns zeroed memory, also for the input. Each task has a new instance, so nothing is ever freed. Use this instead
// of `new` and arrays: they need a start function, which a kernel must not have.
export function alloc(bytes: i32): i32 {
  if (next == 0) next = __heap_base;
  const at = (next + 15) & ~15;
  next = at + usize(bytes);
  const missing = ((i64(next) + 0xffff) >> 16) - i64(memory.size());
  if (missing > 0 && memory.grow(i32(missing)) < 0) unreachable();
  return i32(at);
}
