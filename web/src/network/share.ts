import type { Traffic } from '../../npm/api';

/** Bytes that have one cause. */
export interface Share {
  kind: Traffic['kind'];
  name: string;
  bytes: number;
  /** Rows, events, calls or messages. */
  count: number;
  /** For a table: how many of the bytes each field has taken. */
  fields?: Map<string, number>;
}
