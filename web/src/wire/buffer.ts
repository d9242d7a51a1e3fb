import { Builder, ByteBuffer, type Encoding, type Offset } from 'flatbuffers';

/** A message is malformed; the text says where. */
export class WireError extends Error {}

/**
 * An untrusted message, for generated code to read. The flatbuffers library checks nothing, so this buffer throws a
 * {@link WireError} for any access out of bounds. It also bounds the total size of vectors and strings, because a small
 * message with overlapping vectors could otherwise fill the memory.
 */
export class ReceivedBuffer extends ByteBuffer {
  private left = 2 * this.capacity();

  override readUint8(at: number): number {
    return super.readUint8(this.inside(at, 1));
  }

  override readUint16(at: number): number {
    return super.readUint16(this.inside(at, 2));
  }

  override readInt32(at: number): number {
    return super.readInt32(this.inside(at, 4));
  }

  /** Generated code asks for the length before it takes a vector. */
  override __vector_len(at: Offset): number {
    const length = this.readUint32(at + this.readInt32(at));
    this.inside(this.__vector(at), length);
    this.left -= length;
    if (this.left < 0) throw new WireError('vectors lie over one another');
    return length;
  }

  override __string(at: Offset, encoding?: Encoding): string | Uint8Array {
    this.__vector_len(at);
    return super.__string(at, encoding);
  }

  private inside(at: number, length: number): number {
    if (at < 0 || at + length > this.capacity())
      throw new WireError(`${length} bytes at ${at} do not lie in the buffer of ${this.capacity()} bytes`);
    return at;
  }
}

/** Serializes the table that `write` builds into a new buffer. */
export function writeBuffer(write: (builder: Builder) => Offset, sizeBytes = 256): Uint8Array<ArrayBuffer> {
  const builder = new Builder(sizeBytes);
  builder.finish(write(builder));
  return builder.asUint8Array().slice();
}

/** A vector of bytes; an empty one is left out. */
export const writeBytes = (builder: Builder, bytes?: Uint8Array): Offset =>
  bytes?.byteLength ? builder.createByteVector(bytes) : 0;

/** Returns a copy, so that the result does not keep the whole message alive. */
export const copyBytes = (bytes: Uint8Array | null): Uint8Array<ArrayBuffer> => new Uint8Array(bytes ?? []);
